package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class KafkaConnectTest {
    private final String name = "connect-" + UUID.randomUUID();

    @Test
    void aDistributedWorkerKeepsItsConnectorsAndOffsetsOverARestart(@TempDir Path folder) throws Exception {
        Path source = Files.writeString(folder.resolve("source"), "one\ntwo\n");
        Path sink = Files.createFile(folder.resolve("sink"));
        URI rest = URI.create("http://127.0.0.1:" + ReservedPorts.take());
        // Connect creates its topics with its default partition counts and replication factors.
        Path settings = Files.writeString(
                folder.resolve("worker.properties"), """
            bootstrap.servers=%1$s
            group.id=%2$s
            config.storage.topic=%2$s-configs
            offset.storage.topic=%2$s-offsets
            status.storage.topic=%2$s-status
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            scheduled.rebalance.max.delay.ms=0
            listeners=%3$s
            plugin.discovery=service_load
            """.formatted(KafkaServers.address(), name, rest));
        Process worker = start(settings);
        try {
            create(rest, "Source", "topic", source);
            create(rest, "Sink", "topics", sink);
            Waiting.soon().untilAsserted(() -> assertThat(sink).hasContent("one\ntwo\n"));

            worker.destroy();
            Waiting.soon().until(worker.onExit()::isDone);
            Files.writeString(source, "three\n", StandardOpenOption.APPEND);
            worker = start(settings);

            Waiting.within(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(sink).hasContent("one\ntwo\nthree\n"));
        } finally {
            worker.destroyForcibly().onExit().join();
        }
    }

    private static Process start(Path settings) throws IOException {
        return ClientProcesses.startConnect(
                "cli.ConnectDistributed", Path.of("target", "connect.log"), settings.toString());
    }

    private void create(URI rest, String kind, String topicSetting, Path file) {
        String config = """
            {"connector.class": "FileStream%s", "%s": "%s", "file": "%s"}""".formatted(kind, topicSetting, name, file);
        HttpRequest request = HttpRequest.newBuilder(rest.resolve("/connectors/" + name + kind + "/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(config))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        // The worker rejects changes while it starts or rebalances.
        Waiting.within(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(() -> {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        });
    }
}
