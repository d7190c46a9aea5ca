package io.ternmq.server;

import io.ternmq.broker.account.AccessMode;
import io.ternmq.log.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts and stops a throwaway server on an empty directory and free loopback ports, so that all classes are loaded
 * before this node becomes leader. This cuts the clients' wait at failover from a second or more to about 100 ms.
 */
final class ServerWarmUp {
    private static final long SEGMENT_BYTES = 64 * 1024;

    private ServerWarmUp() {}

    static void run(ServerConfig serverConfig) throws IOException {
        Path directory = DataDirectory.cluster(Path.of(serverConfig.get(ServerSetting.DATA_DIR)))
                .resolve("rehearsal");
        delete(directory);
        OwnerOnly.createDirectories(directory);
        ServerConfig standalone = serverConfig
                .with(ServerSetting.DATA_DIR, directory.toString())
                .with(ServerSetting.HOST, "127.0.0.1")
                .with(ServerSetting.ADVERTISE, "127.0.0.1")
                .with(ServerSetting.ACCESS, AccessMode.OFF)
                // Keeps the throwaway server away from the real key file; otherwise each node could create a different
                // key in that file.
                .with(ServerSetting.ACCESS_KEY_FILE, "")
                .with(ServerSetting.NAME_SERVER_PORT, 0)
                .with(ServerSetting.BROKER_PORT, 0)
                .with(ServerSetting.GRPC_PORT, 0)
                .with(ServerSetting.HTTP_PORTS, new PortList(List.of(0), true))
                .with(ServerSetting.MQTT_PORTS, new PortList(List.of(0), true))
                .with(ServerSetting.REGISTRY_ADDRESS, "")
                .with(ServerSetting.SEGMENT_SIZE, SEGMENT_BYTES);
        TernServer.start(standalone).close();
        delete(directory);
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
