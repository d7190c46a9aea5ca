package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs an installed NATS server with JetStream. It needs version 2.10 or later to fsync before it acknowledges.
 *
 * @param workDirectory for data and logs
 */
record Nats(Path workDirectory) {
    static final int PORT = 4_222;

    Server start(Flush flush) throws IOException, InterruptedException {
        Path data = Directories.recreate(workDirectory.resolve("nats-data"));
        Path configuration = Files.write(
                data.resolve("nats.conf"),
                List.of(
                        "listen: \"127.0.0.1:" + PORT + '"',
                        "jetstream {",
                        "  store_dir: \"" + data + '"',
                        flush == Flush.SYNC ? "  sync_interval: always" : "",
                        "}"));
        var server = new ServerProcesses(workDirectory.resolve("logs"));
        server.start("nats", List.of("nats-server", "-c", configuration.toString()), Map.of(), PORT);
        return server;
    }
}
