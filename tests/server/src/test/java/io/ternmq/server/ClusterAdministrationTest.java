package io.ternmq.server;

import static io.ternmq.node.ShardHandle.State.LOCAL;
import static io.ternmq.node.ShardHandle.State.REMOTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.TernMQ;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.node.ShardHandle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** REST on two nodes that lead one shard each, so that every request crosses the network. */
@Tag("soak")
class ClusterAdministrationTest {
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final int HTTP_PORT_BELOW = 3;
    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1");

    @TempDir
    private Path folder;

    @Test
    void eachNodeAnswersForTheShardsOfBoth() throws Exception {
        List<Integer> ports = NodePorts.find(2).stream().sorted().toList();
        List<ClusteredServer> servers = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> start(port, ports), work -> new Thread(work).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        try {
            // After the first election each node may lead the other's shard, and they would swap during the checks.
            await("each shard led by its preferred leader")
                    .atMost(LONGEST)
                    .until(() -> states(servers.get(0)).equals(List.of(LOCAL, REMOTE))
                            && states(servers.get(1)).equals(List.of(REMOTE, LOCAL)));
            for (int port : ports) {
                for (int shardPort : List.of(port, port + ShardSpec.PORTS_APART)) {
                    check(new HttpApi(shardPort - HTTP_PORT_BELOW, ""), "orders-" + shardPort, ports);
                }
            }
            assertOneMemberPerClient(ports.get(0));
        } finally {
            servers.forEach(ClusteredServer::close);
        }
    }

    /** A client registers with the leader, and again through the follower that routes list as a second broker. */
    private static void assertOneMemberPerClient(int port) {
        var api = new HttpApi(port - HTTP_PORT_BELOW, "");
        try (TernMQ mq = PatientClient.open("tern://127.0.0.1:" + port)) {
            mq.admin().putTopic("jobs", 1);
            var _ = mq.consumer("workers").on("jobs", job -> {}).start();
            await().atMost(LONGEST).ignoreExceptions().untilAsserted(() -> {
                JsonNode members = api.get("groups/workers/members").get("items");
                assertThat(members).hasSize(1);
                assertThat(members.get(0).get("addresses")).hasSizeGreaterThan(BROKERS.size());
                assertThat(api.get("groups/workers").get("members").asInt()).isOne();
            });
        }
    }

    private static List<ShardHandle.State> states(ClusteredServer server) {
        return server.node().router().shards().stream().map(ShardHandle::state).toList();
    }

    private static void check(HttpApi api, String topic, List<Integer> ports) throws Exception {
        await().atMost(LONGEST)
                .ignoreExceptions()
                .until(() -> api.get("health").get("status").asText().equals("up"));
        assertThat(api.json("PUT", "topics/" + topic, "{\"partitions\": 2}").has("missing"))
                .isFalse();
        for (String broker : BROKERS) {
            api.json("POST", "topics/" + topic + "/messages?broker=" + broker, "{\"body\": \"of " + broker + "\"}");
        }
        JsonNode messages = api.get("topics/" + topic + "/messages");
        assertThat(messages.findValuesAsText("broker")).containsExactlyInAnyOrderElementsOf(BROKERS);
        for (JsonNode message : messages.get("items")) {
            assertThat(api.get("topics/" + topic + "/messages/"
                            + message.get("offsetId").asText()))
                    .isEqualTo(message);
        }

        JsonNode nodes = api.get("cluster/nodes");
        assertThat(nodes.findValuesAsText("address"))
                .containsExactlyInAnyOrderElementsOf(
                        ports.stream().map(port -> "127.0.0.1:" + port).toList());
        assertThat(nodes.findValues("leads")).allMatch(leads -> leads.size() == 1);
        assertThat(api.text("GET", "/metrics", "").lines().filter(line -> line.startsWith("process_uptime_seconds{")))
                .as("one for each node")
                .hasSize(2);

        api.json("PUT", "schedules/" + topic, "{\"every\": \"1h\", \"paused\": true, \"topic\": \"" + topic + "\"}");
        assertThat(api.get("schedules/" + topic).get("paused").asBoolean()).isTrue();
        assertThat(api.send("GET", "groups/unknown", "").statusCode()).isEqualTo(404);
        assertThat(api.json("DELETE", "topics/" + topic, "").get("messages").asInt())
                .isEqualTo(BROKERS.size());
        assertThat(api.get("audit?text=" + topic).findValuesAsText("action"))
                .containsExactly("topic delete", "schedule set", "topic set");
    }

    private ClusteredServer start(int port, List<Integer> ports) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "broker.port=" + port,
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "http.port=" + (port - HTTP_PORT_BELOW),
                    "cluster.election-timeout=5s",
                    "cluster.balance-delay=1s",
                    "cluster.shards=" + BROKERS.size(),
                    "cluster.nodes="
                            + ports.stream().map(one -> "127.0.0.1:" + one).collect(Collectors.joining(","))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
