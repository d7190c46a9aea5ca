package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class ReadinessTest {
    private static final int NODES = 3;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path folder;

    @Test
    void aRestartedNodeIsReadyOnlyWithWhatItMissed() throws Exception {
        List<Integer> ports = NodePorts.find(NODES);
        List<CompletableFuture<ClusteredServer>> nodes = new ArrayList<>();
        try {
            ports.forEach(port -> nodes.add(start(port, ports)));
            nodes.forEach(CompletableFuture::join);
            nodes.remove(2).join().close();
            byte[] body = new byte[256 * 1024];
            new Random(1).nextBytes(body);
            patiently().until(() -> status(ports.get(0), "PUT", "/api/v1/topics/orders", new byte[] {'{', '}'}) < 300);
            for (int i = 0; i < 100; i++) {
                patiently().until(() -> status(ports.get(0), "POST", "/api/v1/topics/orders/messages", body) < 300);
            }
            // The last send may not have reached the first node's replica yet.
            long missed = position(nodes.get(0).join());

            nodes.add(start(ports.get(2), ports));
            patiently().until(() -> status(ports.get(2), "GET", "/health/ready", new byte[0]) == 200);

            assertThat(position(nodes.get(2).join())).isGreaterThanOrEqualTo(missed);
            assertThat(nodes.get(2).join().isReady()).isTrue();
        } finally {
            nodes.forEach(node -> node.join().close());
        }
    }

    private static long position(ClusteredServer node) {
        return node.shard(0).position() + node.shard(1).position();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions();
    }

    private int status(int brokerPort, String method, String path, byte[] body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (brokerPort - 3) + path))
                .header("Content-Type", method.equals("PUT") ? "application/json" : "application/octet-stream")
                .timeout(Duration.ofSeconds(30))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private CompletableFuture<ClusteredServer> start(int port, List<Integer> all) {
        ServerConfig settings = ServerFixture.settings(
                folder.resolve("node-" + port),
                "broker.port=" + port,
                "http.port=" + (port - 3),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "cluster.shards=2",
                "cluster.election-timeout=3s",
                "cluster.nodes=" + all.stream().map(one -> "127.0.0.1:" + one).collect(Collectors.joining(",")));
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ClusteredServer.start(settings);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
    }
}
