package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several shards in one server, without Raft. */
@SuppressWarnings("try") // servers and subscriptions only have to be open
class ServerShardsTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1", "broker-a-shard-2");

    @TempDir
    private Path folder;

    private int port;

    @BeforeEach
    void findPorts() throws IOException {
        port = NodePorts.find(1).get(0);
    }

    private ServerFixture start(int shards) {
        return ServerFixture.start(
                folder,
                "server.shards=" + shards,
                "broker.port=" + port,
                "grpc.port=" + (port - 1),
                "http.port=" + (port - 3));
    }

    @Test
    void messagesAreSpreadOverAllShardsAndSurviveARestart() throws Exception {
        var api = new HttpApi(port - 3, "");
        Set<String> brokers = new HashSet<>();
        try (var _ = start(3)) {
            api.text("PUT", "topics/orders", "{\"partitions\": 1}");
            for (int i = 0; i < 6; i++) {
                brokers.add(api.json("POST", "topics/orders/messages", "{\"body\": \"m" + i + "\"}")
                        .findValue("broker")
                        .asText());
            }
        }
        assertThat(brokers).containsExactlyInAnyOrderElementsOf(BROKERS);
        assertThat(folder.resolve("cluster")).doesNotExist();

        List<String> received = new CopyOnWriteArrayList<>();
        try (var fixture = start(3);
                TernMQ mq = PatientClient.open("tern://" + fixture.address());
                var _ = mq.consumer("billing")
                        .on("orders", message -> received.add(message.id()))
                        .start()) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> Set.copyOf(received).size() == 6);
        }
    }

    @Test
    void anIdIsStoredOnceAfterItsTopicHasGrownOntoAnAddedShard() throws Exception {
        var api = new HttpApi(port - 3, "");
        try (var fixture = start(1);
                TernMQ mq = PatientClient.open("tern://" + fixture.address())) {
            mq.admin().putTopic("orders", 1, Map.of("deduplication.window", "1h"));
            SendReceipt original = mq.send(Message.to("orders").id("a").body("m"));
            var _ = mq.admin().addShard(2);
            mq.admin().putTopic("orders", 2);

            var repeated = api.json(
                    "POST", "topics/orders/messages?broker=" + BROKERS.get(1), "{\"id\": \"a\", \"body\": \"m\"}");

            assertThat(repeated.get("broker").asText())
                    .isEqualTo(original.partition().broker());
            assertThat(api.get("topics/orders").get("messages").asInt()).isEqualTo(1);
        }
    }

    @Test
    @Tag("slow")
    void aCompactedTopicFromBeforeTheStoredShardCountKeepsItsKeysInTheFirstShard() throws Exception {
        var api = new HttpApi(port - 3, "");
        try (var _ = start(1)) {
            api.text("PUT", "topics/prices", "{\"partitions\": 1, \"compacted\": true}");
        }
        try (var cluster = ClusteredServer.start(ServerFixture.settings(
                folder,
                "broker.port=" + port,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.port=" + (port - 3),
                "cluster.nodes=127.0.0.1:" + port,
                "cluster.election-timeout=10s",
                "cluster.shards=2"))) {
            Clusters.awaitLeaders(List.of(cluster));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() ->
                            api.get("topics/prices?broker=" + BROKERS.get(1)).has("name"));
            for (int key = 0; key < 12; key++) {
                assertThat(api.json("POST", "topics/prices/messages?key=" + key, "{\"body\": \"m\"}")
                                .get("broker")
                                .asText())
                        .isEqualTo(BROKERS.get(0));
            }
        }
    }

    /** It takes ten seconds, the interval of the retention task. */
    @Test
    @Tag("slow")
    void compactionLeavesOneMessageForEachKeyInAllShardsTogether() throws Exception {
        var api = new HttpApi(port - 3, "");
        List<String> keys = IntStream.range(0, 12).mapToObj(key -> "key" + key).toList();
        try (var fixture = ServerFixture.start(
                        folder,
                        "server.shards=2",
                        "broker.port=" + port,
                        "grpc.enabled=false",
                        "http.port=" + (port - 3));
                TernMQ mq = PatientClient.open("tern://" + fixture.address())) {
            api.text("PUT", "topics/prices", "{\"partitions\": 2, \"compacted\": true}");
            for (String key : keys) {
                mq.send(Message.to("prices").key(key).body("first"));
                api.text("POST", "topics/prices/messages?key=" + key, "{\"body\": \"second\"}");
                mq.send(Message.to("prices").key(key).body("newest " + key));
            }
            api.text("PUT", "topics/prices", "{\"attributes\": {\"max.compaction.lag.ms\": \"1\"}}");

            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> {
                        var left = mq.admin()
                                .messages("prices")
                                .browse(MessageSelection.ALL)
                                .toList();
                        assertThat(left)
                                .extracting(message -> message.text())
                                .containsExactlyInAnyOrderElementsOf(keys.stream()
                                        .map(key -> "newest " + key)
                                        .toList());
                        assertThat(left)
                                .extracting(message -> message.partition().broker())
                                .containsOnly(BROKERS.get(0), BROKERS.get(1));
                    });
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3"})
    void theSettingAddsNoShard(int first, int second) {
        start(first).close();
        assertThatThrownBy(() -> start(second))
                .isInstanceOf(SettingException.class)
                .hasMessageStartingWith("server.shards: " + second + " (expected: " + first + ",");
        start(first).close();
    }

    @Test
    void aRestartTakesTheNumberOfShardsFromTheData() throws Exception {
        start(3).close();
        try (var _ = start(1)) {
            assertThat(new HttpApi(port - 3, "")
                            .send("GET", "topics?broker=" + BROKERS.get(2), "")
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void needsFixedPorts() {
        assertThatThrownBy(() -> ServerFixture.start(folder, "server.shards=2"))
                .hasMessage("broker.port: '0' (expected: a fixed port with several shards)");
    }

    @Test
    void aBusyPortOfALaterShardReleasesEverything() throws IOException {
        try (var taken = new ServerSocket(port + 10, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start(3)).hasMessageContaining(":" + taken.getLocalPort());
        }
        start(3).close();
    }
}
