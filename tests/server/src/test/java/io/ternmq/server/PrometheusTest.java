package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Debian's Prometheus looks at the metrics and scrapes them. Left out where it is not installed; {@code .ci/run} installs it. */
class PrometheusTest {
    private static final Path PROMETHEUS = Path.of("/usr/bin/prometheus");
    private static final Path PROMTOOL = Path.of("/usr/bin/promtool");

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void promtoolObjectsToNothingButTheMillisecondsOfRocketMQ() throws IOException, InterruptedException {
        assumeTrue(Files.exists(PROMTOOL), "promtool is not installed");
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            send(fixture.server().httpPorts().get(0), "/api/v1/topics/orders/messages", "hello");
            Path metrics = folder.resolve("metrics");
            Files.writeString(metrics, get(fixture.server().httpPorts().get(0), "/metrics"));
            Path objections = folder.resolve("objections");
            Process promtool = new ProcessBuilder(PROMTOOL.toString(), "check", "metrics")
                    .redirectInput(metrics.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(objections.toFile())
                    .start();
            assertThat(promtool.waitFor()).isIn(0, 3); // 3: it objects to something
            assertThat(Files.readAllLines(objections))
                    .allSatisfy(line -> assertThat(line).startsWith("rocketmq_").contains("milliseconds"));
        }
    }

    @Test
    void prometheusScrapesWhatWasSent() throws IOException, InterruptedException {
        assumeTrue(Files.exists(PROMETHEUS), "Prometheus is not installed");
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            int port = fixture.server().httpPorts().get(0);
            send(port, "/api/v1/topics/orders/messages", "hello");
            Path config = folder.resolve("prometheus.yml");
            Files.writeString(
                    config,
                    "scrape_configs:\n"
                            + "- job_name: tern\n"
                            + "  scrape_interval: 1s\n"
                            + "  static_configs:\n"
                            + "  - targets: ['127.0.0.1:"
                            + port + "']\n");
            int own = NodePorts.find(1).get(0);
            Process prometheus = new ProcessBuilder(List.of(
                            PROMETHEUS.toString(),
                            "--config.file=" + config,
                            "--enable-feature=native-histograms", // then it asks for protobuf first
                            "--storage.tsdb.path=" + folder.resolve("tsdb"),
                            "--web.listen-address=127.0.0.1:" + own))
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("log").toFile())
                    .start();
            try {
                await().atMost(Duration.ofMinutes(3))
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(get(own, "/api/v1/query?query=rocketmq_messages_in_total"))
                                .contains("\"topic\":\"orders\"", "\"node_type\":\"broker\"", "\"1\"]"));
            } finally {
                prometheus.destroy();
                prometheus.waitFor();
            }
        }
    }

    private String get(int port, String target) throws IOException, InterruptedException {
        return client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private void send(int port, String target, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(201);
    }
}
