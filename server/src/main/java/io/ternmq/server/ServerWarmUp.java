package io.ternmq.server;

import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.WarmUpSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Starts and stops a throwaway server on an empty directory and free loopback ports, so that all classes are loaded
 * before this node becomes leader. This cuts the clients' wait at failover from a second or more to about 100 ms.
 * An AOT cache does the same, so a node that has one starts without the warm-up.
 */
final class ServerWarmUp {
    /** The rehearsal creates a log with its indexes. A node must start without it if they may not fit. */
    private static final long FREE_BYTES_MIN = 64L * 1024 * 1024;

    private ServerWarmUp() {}

    static void run(ServerConfig serverConfig) throws IOException {
        Path cluster = DataDirectory.cluster(Path.of(serverConfig.get(ServerSetting.DATA_DIR)));
        Path directory = cluster.resolve("rehearsal");
        delete(directory);
        OwnerOnly.createDirectories(cluster);
        if (!Boolean.getBoolean("tern.aot-cache") && cluster.toFile().getUsableSpace() >= FREE_BYTES_MIN) {
            OwnerOnly.createDirectories(directory);
            TernServer.startUnmonitored(WarmUpSettings.of(serverConfig, directory))
                    .close();
        }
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
