package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The inter-node RPC over the real cluster port, and HTTP on top of it. */
class NodeRpcTest {
    private static final Duration LONGEST = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    private record Echo(String text) implements ShardRequest<List<String>> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<List<String>> callback) {
            callback.onSuccess(List.of(shard.identity().address(), text));
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    @Test
    void noCallAndNoHttpSendFailsWhileTheLeaderStops() throws Exception {
        List<Integer> ports = NodePorts.find(3);
        String nodes = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<ClusteredServer> servers = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> start(port, nodes), work -> new Thread(work).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        try {
            servers.forEach(server -> server.node().register(Echo.class));
            echoAboveRatisMessageLimit(servers);
            await().atMost(LONGEST)
                    .until(() -> servers.stream().filter(NodeRpcTest::follows).count() == 2);
            ClusteredServer leader = servers.stream()
                    .filter(server -> !follows(server))
                    .findFirst()
                    .orElseThrow();
            Node follower = servers.stream()
                    .filter(NodeRpcTest::follows)
                    .findFirst()
                    .orElseThrow()
                    .node();
            String first = leader.config().cluster().own().toString();
            assertThat(echo(follower, "before")).containsExactly(first, "before");

            ClusteredServer staying = servers.stream()
                    .filter(server -> server.node() == follower)
                    .findFirst()
                    .orElseThrow();
            var api = new HttpApi(staying.config().cluster().own().port() - 3, "");
            api.text("PUT", "topics/orders", "{\"partitions\": 1}");
            assertThat(follower.router().metadata().catalog().topic("orders")).isNotNull();
            assertThat(api.get("server").get("address").asText()).isNotEqualTo(first);

            int sent = 0;
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(leader::close);
            while (!stopped.isDone()) {
                assertThat(echo(follower, "during")).contains("during");
                api.text("POST", "topics/orders/messages", "{\"body\": \"m\"}");
                sent++;
            }
            assertThat(echo(follower, "after")).contains("after").doesNotContain(first);
            assertThat(api.get("topics/orders").findValue("messages").asInt()).isEqualTo(sent);
        } finally {
            servers.forEach(ClusteredServer::close);
        }
    }

    /** Retries a rejection: the nodes share one heap, and on a busy machine its collection can cost the leader. */
    private static void echoAboveRatisMessageLimit(List<ClusteredServer> servers) {
        String large = "x".repeat(20 * 1024 * 1024);
        await().atMost(LONGEST)
                .ignoreException(CompletionException.class)
                .until(() -> servers.stream()
                        .filter(NodeRpcTest::follows)
                        .limit(1)
                        .anyMatch(server -> echo(server.node(), large).get(1).equals(large)));
    }

    private static boolean follows(ClusteredServer server) {
        return server.node().router().metadata().state() == ShardHandle.State.REMOTE;
    }

    private static List<String> echo(Node node, String text) {
        return node.callAsync(node.router().metadata(), node.internalCaller(), new Echo(text))
                .join();
    }

    private ClusteredServer start(int port, String nodes) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "broker.port=" + port,
                    "grpc.enabled=false",
                    "http.port=" + (port - 3),
                    "mqtt.enabled=false",
                    "cluster.election-timeout=5s",
                    "cluster.nodes=" + nodes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
