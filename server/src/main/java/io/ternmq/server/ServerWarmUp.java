package io.ternmq.server;

import io.ternmq.log.storage.OwnerOnly;
import io.ternmq.protocol.access.AccessMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts and stops a throwaway server on an empty directory and free loopback ports, so that all classes are loaded
 * before this node becomes leader. This cuts the clients' wait at failover from a second or more to about 100 ms.
 */
final class ServerWarmUp {
    private static final long SEGMENT_BYTES = 64 * 1024;

    /**
     * The settings that the throwaway server inherits: the protocols, which decide what classes are loaded, the
     * process-wide log level, and the disk reserve. All others have their defaults, so the warm-up has no side effects.
     */
    private static final List<Setting<?>> INHERITED = List.of(
            ServerSetting.GRPC_ENABLED,
            ServerSetting.HTTP_ENABLED,
            ServerSetting.MQTT_ENABLED,
            ServerSetting.LOGGING_LEVEL,
            ServerSetting.RESERVE_SIZE);

    private ServerWarmUp() {}

    static void run(ServerConfig serverConfig) throws IOException {
        Path directory = DataDirectory.cluster(Path.of(serverConfig.get(ServerSetting.DATA_DIR)))
                .resolve("rehearsal");
        delete(directory);
        OwnerOnly.createDirectories(directory);
        TernServer.start(settings(serverConfig, directory)).close();
        delete(directory);
    }

    static ServerConfig settings(ServerConfig real, Path directory) {
        return new ServerConfig(Map.of(), Map.of())
                .withValuesOf(real, INHERITED)
                .with(ServerSetting.DATA_DIR, directory.toString())
                .with(ServerSetting.ACCESS, AccessMode.OFF)
                .with(ServerSetting.NAME_SERVER_PORT, 0)
                .with(ServerSetting.BROKER_PORT, 0)
                .with(ServerSetting.GRPC_PORT, 0)
                .with(ServerSetting.HTTP_PORTS, new PortList(List.of(0), true))
                .with(ServerSetting.MQTT_PORTS, new PortList(List.of(0), true))
                .with(ServerSetting.SEGMENT_SIZE, SEGMENT_BYTES);
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
