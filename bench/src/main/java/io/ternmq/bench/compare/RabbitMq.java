package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs an installed RabbitMQ, without plugins. Its quorum queues always fsync before they confirm.
 *
 * @param workDirectory for data and logs
 */
record RabbitMq(Path workDirectory) {
    static final int PORT = 5_672;
    private static final int EPMD_PORT = 4_369;

    Server start() throws IOException, InterruptedException {
        Path data = Directories.recreate(workDirectory.resolve("rabbitmq-data"));
        Path configuration = Files.write(
                data.resolve("rabbitmq.conf"),
                List.of("listeners.tcp.1 = 127.0.0.1:" + PORT, "distribution.listener.interface = 127.0.0.1"));
        Map<String, String> environment = Map.of(
                "HOME", data.toString(),
                "RABBITMQ_CONFIG_FILE", configuration.toString(),
                "RABBITMQ_ENABLED_PLUGINS_FILE", data.resolve("plugins").toString(),
                "RABBITMQ_MNESIA_BASE", data.toString(),
                "RABBITMQ_LOG_BASE", data.toString(),
                "RABBITMQ_NODENAME", "rabbit@localhost",
                "RUNNING_UNDER_SYSTEMD", "true"); // the script then becomes the server, whose CPU time is measured
        var server = new ServerProcesses(workDirectory.resolve("logs"));
        // RabbitMQ would start Erlang's port mapper as a daemon, which outlives the benchmark.
        server.start("epmd", List.of("epmd", "-address", "127.0.0.1"), Map.of(), EPMD_PORT);
        server.start("rabbitmq", List.of("rabbitmq-server"), environment, PORT);
        return server;
    }
}
