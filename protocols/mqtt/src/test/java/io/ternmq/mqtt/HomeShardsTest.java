package io.ternmq.mqtt;

import static io.ternmq.mqtt.PacketClient.CONNACK;
import static io.ternmq.mqtt.PacketClient.PUBCOMP;
import static io.ternmq.mqtt.PacketClient.PUBREC;
import static io.ternmq.mqtt.PacketClient.PUBREL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.mqtt.PacketClient.Packet;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.TopicPut;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What MQTT clients publish is spread over three shards, whose leaders change, lag and lose requests. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class HomeShardsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SHARDS = 3;
    private static final int HOUR_S = 3_600;

    private final List<MqttFixture> shards = new ArrayList<>();
    private MqttFixture server;
    private FixturePeer second;
    private FixturePeer third;

    /** What happens between a lost response and the client's next attempt. */
    enum Failover {
        NONE,
        SESSIONS,
        HOME,
        BOTH
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        var one = new MqttFixture(folder.resolve("1"));
        var two = new MqttFixture(folder.resolve("2"));
        one.stopServing();
        two.stopServing();
        second = new FixturePeer(1, one);
        third = new FixturePeer(2, two);
        server = new MqttFixture(
                folder.resolve("0"), MqttConnectionLimits.DEFAULT, SessionLimits.DEFAULT, List.of(second, third));
        shards.addAll(List.of(server, one, two));
    }

    @AfterEach
    void stop() {
        shards.forEach(MqttFixture::close);
    }

    private static String nameIn(int shard, String topic) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> topic + "/" + i)
                .filter(name -> Partitioner.hashedShard(name, SHARDS) == shard)
                .findFirst()
                .orElseThrow();
    }

    private void fail(Failover failover) {
        if (failover == Failover.HOME || failover == Failover.BOTH) {
            shards.get(1).restart();
        }
        if (failover == Failover.SESSIONS || failover == Failover.BOTH) {
            server.restart();
        }
    }

    private PacketClient connected() throws IOException {
        PacketClient client = new PacketClient(server.port()).connect("c", false, 0, HOUR_S);
        assertThat(client.next().type()).isEqualTo(CONNACK);
        return client;
    }

    private static void until(TestClient client, int count) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(client.received).hasSizeGreaterThanOrEqualTo(count));
    }

    private static void retain(TestClient client, String name, String body) throws Exception {
        client.client.publish(name, body.getBytes(UTF_8), 1, true);
    }

    private static List<String> rows(MqttFixture shard, String prefix) {
        return shard.rows(prefix);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void namesAreSpreadOverAllShardsAndEachStaysInOrder(boolean replicasLag) throws Exception {
        try (var from = TestClient.connect(server.uri(), "from");
                var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("sensors/#", 2);
            if (replicasLag) {
                second.freezeReplica();
                third.freezeReplica();
            }
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                from.publish("sensors/" + i % 20, Integer.toString(i), i % 3);
                sent.add("sensors/" + i % 20 + "=" + i);
            }
            until(to, sent.size());
            Function<String, String> name = each -> each.substring(0, each.indexOf('='));
            assertThat(to.received.stream().collect(Collectors.groupingBy(name)))
                    .isEqualTo(sent.stream().collect(Collectors.groupingBy(name)));
            assertThat(shards).allMatch(shard -> shard.stored("sensors") >= 30);
        }
    }

    @Test
    void eachSparkplugNodeStaysInOrderAcrossItsTopics() throws Exception {
        try (var from = new WireClient(server.port(), 4);
                var to = new WireClient(server.port(), 4)) {
            to.connect(WireClient.CLEAN, 0, WireClient.NONE, "host").accepted().subscribed("spBv1.0/#", 0);
            from.connect(WireClient.CLEAN, 0, WireClient.NONE, "gateway").accepted();
            List<String> types = List.of("NBIRTH/%d", "DBIRTH/%d/pump", "DDATA/%d/valve", "NDATA/%d", "NDEATH/%d");
            List<String> sent = IntStream.range(0, 600)
                    .mapToObj(i -> "spBv1.0/plant/" + types.get(i % 5).formatted(i / 50))
                    .toList();
            sent.forEach(name -> from.publish(0, name, 0, WireClient.NONE, ""));
            from.flush();
            List<String> received = new ArrayList<>();
            while (received.size() < sent.size()) {
                received.add(to.take().topic());
            }
            Function<String, String> node = name -> name.split("/", -1)[3];
            assertThat(received.stream().collect(Collectors.groupingBy(node)))
                    .isEqualTo(sent.stream().collect(Collectors.groupingBy(node)));
            assertThat(shards).allMatch(shard -> shard.stored("spBv1%2E0") > 0);
        }
    }

    @Test
    void aDelayedRetainedMessageReachesItsShard() throws Exception {
        try (var client = TestClient.connect(server.uri(), "from")) {
            retain(client, "$delayed/5/" + nameIn(1, "state"), "later");
            server.clock.advance(6_000);
            client.publish(nameIn(0, "wakes-the-shard"), "", 1);
            await().atMost(PATIENCE)
                    .until(() -> rows(shards.get(1), "retained/").size() == 1);
        }
    }

    @Test
    void aTopicOfAnEarlierReleaseStaysInTheFirstShard() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from")) {
            from.publish(nameIn(0, "old"), "creates the topic", 1);
            Topic old = server.broker().catalog().topic("old");
            server.<Boolean>commit(outcome -> StateCommand.write(outcome, decision -> {
                decision.append(new TopicPut(old.config(), old.queueNos()));
                return true;
            }));
            from.publish(nameIn(1, "old"), "x", 1);
            from.publish(nameIn(1, "new"), "x", 1);
        }
        assertThat(server.stored("old")).isEqualTo(2);
        assertThat(shards.get(1).stored("old")).isEqualTo(-1);
        assertThat(shards.get(1).stored("new")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void aMessageWhoseResponseWasLostIsStoredOnce(Failover failover) throws Exception {
        String name = nameIn(1, "jobs");
        try (var client = connected()) {
            second.responsesToLose.set(1);
            client.publish(name, 7, false).untilClosed();
        }
        assertThat(shards.get(1).stored("jobs")).isEqualTo(1);
        fail(failover);
        try (var client = connected()) {
            assertThat(client.publish(name, 7, true).next()).isEqualTo(Packet.of(PUBREC, 7));
        }
        assertThat(shards.get(1).stored("jobs")).isEqualTo(1);

        fail(failover);
        try (var client = connected()) {
            assertThat(client.reply(PUBREL, 7).next()).isEqualTo(Packet.of(PUBCOMP, 7));
            assertThat(rows(shards.get(1), "received/")).isEmpty();
            assertThat(client.publish(name, 7, false).next()).isEqualTo(Packet.of(PUBREC, 7));
        }
        assertThat(shards.get(1).stored("jobs"))
                .as("a new message with the same id")
                .isEqualTo(2);
    }

    @Test
    void aRequestThatArrivesLateIsFencedAndIsNotOvertaken() throws Exception {
        String name = nameIn(1, "jobs");
        try (var client = connected()) {
            assertThat(client.publish(name, 1, false).next()).isEqualTo(Packet.of(PUBREC, 1));
            second.requestsToDelay.set(1);
            client.publish(name, 2, false).publish(name, 3, false).untilClosed();
        }
        assertThat(shards.get(1).stored("jobs")).as("3 does not overtake 2").isEqualTo(1);
        try (var client = connected()) {
            assertThat(client.publish(name, 2, true).next()).isEqualTo(Packet.of(PUBREC, 2));
            assertThat(client.reply(PUBREL, 2).next()).isEqualTo(Packet.of(PUBCOMP, 2));
            second.deliverLate();
            assertThat(client.publish(name, 3, true).next()).isEqualTo(Packet.of(PUBREC, 3));
        }
        assertThat(shards.get(1).stored("jobs")).isEqualTo(3);
    }

    @Test
    void aWriteThatABusyLinkRejectsIsNotOvertaken() throws Exception {
        String name = nameIn(1, "jobs");
        try (var client = connected()) {
            assertThat(client.publish(name, 1, false).next()).isEqualTo(Packet.of(PUBREC, 1));
            // Both writes wait while the link is opened again, and are then sent together.
            shards.get(1).restart();
            server.storeSlowly();
            var unusedPong = client.publish(name, 2, false)
                    .publish(name, 3, false)
                    .ping()
                    .next();
            second.requestsToReject.set(1);
            server.answerAll();
            client.untilClosed();
        }
        assertThat(shards.get(1).stored("jobs")).as("3 does not overtake 2").isEqualTo(1);
    }

    @Test
    void aLeaderChangeOfAnotherShardDisconnectsNoClient() throws Exception {
        String name = nameIn(1, "jobs");
        try (var client = connected()) {
            assertThat(client.publish(name, 1, false).next()).isEqualTo(Packet.of(PUBREC, 1));
            shards.get(1).restart();
            client.publish(name, 2, false).publish(name, 3, false);
            assertThat(List.of(client.next(), client.next()))
                    .containsExactly(Packet.of(PUBREC, 2), Packet.of(PUBREC, 3));
        }
        assertThat(shards.get(1).stored("jobs")).isEqualTo(3);
    }

    @Test
    void anUnreachableShardHoldsUpOnlyItsOwnNames() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from")) {
            retain(from, nameIn(1, "jobs"), "kept");
        }
        second.isUnreachable = true;
        server.restart();
        try (var client = connected();
                var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("jobs/#", 1);
            until(to, 1);
            assertThat(to.received).containsExactly(nameIn(1, "jobs") + "=kept");
            assertThat(client.publish(nameIn(2, "jobs"), 1, false).next()).isEqualTo(Packet.of(PUBREC, 1));
            client.publish(nameIn(1, "jobs"), 2, false);
            assertThatThrownBy(client::next)
                    .as("no response, so it is sent again")
                    .isInstanceOf(IOException.class);
        }
        second.isUnreachable = false;
        try (var client = connected()) {
            assertThat(client.publish(nameIn(1, "jobs"), 2, true).next()).isEqualTo(Packet.of(PUBREC, 2));
        }
    }

    @Test
    void anEndedSessionLeavesNoPacketIdsInAnyShard() throws Exception {
        try (var client = connected()) {
            for (int shard = 0; shard < SHARDS; shard++) {
                assertThat(client.publish(nameIn(shard, "jobs"), shard + 1, false)
                                .next()
                                .type())
                        .isEqualTo(PUBREC);
            }
        }
        assertThat(shards).allMatch(shard -> rows(shard, "received/").size() == 1);
        TestClient.connect(server.uri(), "c").close();
        await().atMost(PATIENCE)
                .until(() -> shards.stream()
                        .allMatch(shard -> rows(shard, "received/").isEmpty()));
    }

    @ParameterizedTest
    @EnumSource
    void aSubscriberGetsTheLatestRetainedMessageOfEachShardOnce(Failover failover) throws Exception {
        List<String> expected = new ArrayList<>();
        try (var from = TestClient.connect(server.uri(), "from");
                var keepsTailing = TestClient.connect(server.uri(), "keeps tailing")) {
            keepsTailing.client.subscribe("other", 0);
            for (int shard = 0; shard < SHARDS; shard++) {
                retain(from, nameIn(shard, "state/removed"), "old");
                retain(from, nameIn(shard, "state/removed"), "");
                retain(from, nameIn(shard, "state"), "old");
                retain(from, nameIn(shard, "state"), "new");
                expected.add(nameIn(shard, "state") + "=new");
            }
            fail(failover);
            if (failover == Failover.SESSIONS || failover == Failover.BOTH) {
                from.awaitConnectionLoss();
                keepsTailing.awaitConnectionLoss();
            }
            try (var to = TestClient.connect(server.uri(), "to")) {
                to.client.subscribe("state/#", 1);
                for (int shard = 0; shard < SHARDS; shard++) {
                    to.publish(nameIn(shard, "state"), "live", 1);
                    expected.add(nameIn(shard, "state") + "=live");
                }
                until(to, expected.size());
                assertThat(to.received).containsExactlyInAnyOrderElementsOf(expected);
            }
        }
        assertThat(shards).allMatch(shard -> rows(shard, "retained/").size() == 1);
    }

    @Test
    void aMessageWaitsUntilItsShardHasCopiedTheDeletionOfAnEarlierTopic() throws Exception {
        String name = nameIn(1, "jobs");
        MqttFixture home = shards.get(1);
        try (var client = connected()) {
            assertThat(client.publish(name, 1, false).next()).isEqualTo(Packet.of(PUBREC, 1));
            server.<Boolean>commit(outcome -> StateCommands.deleteTopic("jobs", outcome));
            client.publish(name, 2, false);
            await().atMost(PATIENCE).until(() -> Long.parseLong(home.row("epoch")) > 2);
            assertThat(home.stored("jobs")).as("only the deleted message").isEqualTo(1);

            String deletedAt =
                    Long.toString(server.broker().catalog().deletedTopics().positionOf("jobs"));
            home.<Boolean>commit(outcome -> StateCommands.deleteTopic("jobs", outcome));
            home.<String>commit(outcome ->
                    StateCommands.putSetting(new SettingKey("TERN_SHARDS", "topics-deleted"), deletedAt, outcome));
            assertThat(client.next()).isEqualTo(Packet.of(PUBREC, 2));
        }
        assertThat(home.stored("jobs")).as("only the new message").isEqualTo(1);
    }

    @Test
    void retainedMessagesOfADeletedTopicAreFreedInAllShards() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from")) {
            for (int shard = 0; shard < SHARDS; shard++) {
                retain(from, nameIn(shard, "state"), "old");
            }
        }
        server.<Boolean>commit(outcome -> StateCommands.deleteTopic("state", outcome));
        await().atMost(PATIENCE)
                .until(() -> shards.stream()
                        .allMatch(shard -> rows(shard, "retained/").isEmpty()));
    }
}
