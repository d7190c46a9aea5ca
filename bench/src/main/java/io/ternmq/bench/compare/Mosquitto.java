package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs an installed Mosquitto, without persistence.
 *
 * @param workDirectory for its configuration and output
 */
record Mosquitto(String program, Path workDirectory) {
    Server start() throws IOException, InterruptedException {
        Path configuration = Files.write(
                Files.createDirectories(workDirectory).resolve("mosquitto.conf"),
                List.of(
                        "listener " + Ports.MQTT + " 127.0.0.1",
                        "allow_anonymous true",
                        "persistence false",
                        "max_inflight_messages 1000",
                        "max_queued_messages 0",
                        "set_tcp_nodelay true",
                        "user " + System.getProperty("user.name"),
                        "log_type error"));
        ServerProcesses server = new ServerProcesses(workDirectory.resolve("logs"));
        server.start("mosquitto", List.of(program, "-c", configuration.toString()), Map.of(), Ports.MQTT);
        return server;
    }
}
