package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP sends to three nodes with three shards, while leaders move. */
@Tag("soak")
final class HttpLeaderChangeTest {
    private static final Duration LONGEST = Duration.ofMinutes(3);
    private static final int SENDERS_PER_NODE = 4;

    @TempDir
    private Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private volatile boolean isSending = true;

    @Test
    void eachAcknowledgedMessageIsStoredOnce() throws Exception {
        List<Integer> ports = NodePorts.find(3);
        String nodes = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<ClusteredServer> servers = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> start(port, nodes), threads))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        try {
            HttpApi api = new HttpApi(ports.get(1) - 3, "");
            await().atMost(LONGEST)
                    .ignoreExceptions()
                    .until(() -> !api.text("PUT", "topics/orders", "{\"partitions\": 2}")
                            .contains("missing"));
            List<Future<?>> senders = new ArrayList<>();
            for (int i = 0; i < 2 * SENDERS_PER_NODE; i++) {
                int port = ports.get(1 + i % 2) - 3;
                senders.add(threads.submit(() -> send(port)));
            }

            for (int node : new int[] {2, 1, 0}) {
                awaitMoreSends();
                await().atMost(LONGEST).until(() -> leadsFirstShard(api, servers.get(node), ports.get(node)));
            }
            awaitMoreSends();
            servers.get(0).close();
            awaitMoreSends();
            isSending = false;
            for (Future<?> sender : senders) {
                sender.get();
            }

            List<String> stored = takeAll(api);
            assertThat(new HashSet<>(stored)).hasSameSizeAs(stored).containsAll(acknowledged);
        } finally {
            isSending = false;
            servers.forEach(ClusteredServer::close);
            threads.shutdownNow();
        }
    }

    private static boolean leadsFirstShard(HttpApi api, ClusteredServer server, int port)
            throws IOException, InterruptedException {
        if (server.node().router().metadata().local() != null) {
            return true;
        }
        var _ = api.send("POST", "cluster/nodes/127.0.0.1:" + port + "/lead", "");
        return false;
    }

    private void awaitMoreSends() {
        int before = acknowledged.size();
        await().atMost(LONGEST).until(() -> acknowledged.size() >= before + 50);
    }

    /** A raw body on a kept connection takes the fast path. */
    private Void send(int port) throws IOException, InterruptedException {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/topics/orders/messages");
        while (isSending) {
            String body = "m" + numbers.incrementAndGet();
            HttpRequest request = HttpRequest.newBuilder(uri)
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            if (client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 201) {
                acknowledged.add(body);
            }
        }
        return null;
    }

    private static List<String> takeAll(HttpApi api) {
        List<String> bodies = new ArrayList<>();
        await().atMost(LONGEST).pollInterval(Duration.ofMillis(1)).until(() -> {
            JsonNode taken = api.json("POST", "groups/billing/take?topic=orders&count=32&lease=1h", "");
            bodies.addAll(taken.findValuesAsText("body"));
            return taken.get("items").isEmpty() && !taken.has("missing");
        });
        return bodies;
    }

    private ClusteredServer start(int port, String nodes) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "cluster.election-timeout=5s",
                    "cluster.balance-delay=1h",
                    "cluster.shards=3",
                    "cluster.nodes=" + nodes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
