package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.naming.Names;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.pubsub.TopicRules;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Offline sessions that have left the heap. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("soak")
class ParkedSessionsTest {
    private static final int HOUR_S = 3_600;

    @TempDir
    private Path folder;

    private MqttFixture server;

    @BeforeEach
    void start() {
        server = new MqttFixture(folder.resolve("0"), MqttConnectionLimits.DEFAULT, MqttFixture.ON_DISK);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private TestClient persistent(String id) throws MqttException {
        return TestClient.connect(server.uri(), id, TestClient.options(HOUR_S));
    }

    private void park(String id, String... filters) throws MqttException {
        try (var client = persistent(id)) {
            for (String filter : filters) {
                client.client.subscribe(filter, 1);
            }
        }
        server.awaitNoRows("session/");
    }

    private void publish(String... topics) throws MqttException {
        try (var from = TestClient.connect(server.uri(), "from")) {
            for (String topic : topics) {
                from.publish(topic, "", 1);
            }
        }
    }

    /** Returns the topics of what was queued for the client. */
    private List<String> resume(String id) throws MqttException {
        try (var client = persistent(id)) {
            client.client.subscribe("end/" + id, 1);
            client.publish("end/" + id, "", 1);
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> client.received.contains("end/" + id + "="));
            return client.received.stream()
                    .filter(each -> !each.startsWith("end/"))
                    .map(each -> each.replace("=", ""))
                    .toList();
        }
    }

    @Test
    void eachGetsItsOwnMessagesOnceAndInOrderAlsoFromNewTopicsAndAfterARestart() throws Exception {
        park("first", "all/#", "all/+", "first/set");
        publish("all/1", "first/set", "second/set");
        server.restart();
        park("second", "all/#", "+/set", "later/x");
        server.restart();
        publish("all/2", "later/x", "first/set", "first/other");

        assertThat(server.broker().catalog().topics())
                .noneMatch(topic -> topic.name().startsWith("TERN_MQTT_SESSION"));
        assertThat(resume("first")).containsExactly("all/1", "first/set", "all/2", "first/set");
        assertThat(resume("second")).containsExactly("all/2", "later/x", "first/set");
    }

    @Test
    void anExpiredSessionNoLongerHoldsItsTopicsWhileOthersStayOnDisk() throws Exception {
        park("stays", "kept/#");
        try (var client = TestClient.connect(server.uri(), "expires", TestClient.options(HOUR_S / 2))) {
            client.client.subscribe("#", 1);
        }
        server.awaitNoRows("session/");
        awaitHold("other", true);

        server.clock.advance(HOUR_S / 2 * 1_000L);

        awaitHold("other", false);
        assertThat(queued().includes("kept")).isTrue();
    }

    private void awaitHold(String topic, boolean isHeld) {
        await().until(() -> {
            server.clock.advance(2_000);
            return queued().includes(topic) == isHeld;
        });
    }

    private QueuedTopics queued() {
        return HomeRows.queuedTopics(server.broker().catalog().table());
    }

    @Test
    void referencesSurviveTheMovesThatAnotherTopicsRetentionCauses() throws Exception {
        var fill = new TopicConfig(
                "fill", 1, 1, Permission.READ | Permission.WRITE, false, Map.of("retention.time", "1s"));
        server.<Topic>commit(outcome -> StateCommands.putTopic(fill, outcome));
        park("first", "all/#");
        publish("all/1");
        park("second", "all/#");
        publish("all/2");
        server.deleteAll();
        publish("all/3");
        server.deleteAll();

        assertThat(resume("first")).containsExactly("all/1", "all/2", "all/3");
        assertThat(resume("second")).containsExactly("all/2", "all/3");
    }

    @Test
    void referencesSurviveAlsoIfTheMessageWasMovedBeforeItWasRouted() throws Exception {
        var fill = new TopicConfig(
                "fill", 1, 1, Permission.READ | Permission.WRITE, false, Map.of("retention.time", "1s"));
        server.<Topic>commit(outcome -> StateCommands.putTopic(fill, outcome));
        for (String topic : List.of("plain", "committed")) {
            server.<Topic>commit(outcome -> StateCommands.putTopic(TopicConfig.of(topic, 1), outcome));
        }
        park("device", "plain/#", "committed/#");
        server.stopServing();
        server.append("plain", 0, 0);
        server.append("committed", 0, SysFlag.TRANSACTION_COMMIT);
        server.deleteAllUnserved();
        server.deleteAllUnserved();
        server.startServing();
        publish("plain/later");
        server.deleteAll();
        server.deleteAll();
        server.restart();

        assertThat(resume("device"))
                .containsExactlyInAnyOrder("plain", "committed", "plain/later")
                .containsSubsequence("plain", "plain/later");
    }

    @Test
    void itGetsTheMessagesOfOtherShardsAndOfFirstLevelsWithoutATopic() throws Exception {
        server.close();
        try (var other = new MqttFixture(folder.resolve("1"))) {
            other.stopServing();
            server = new MqttFixture(
                    folder.resolve("0"),
                    MqttConnectionLimits.DEFAULT,
                    MqttFixture.ON_DISK,
                    List.of(new FixturePeer(1, other)));
            server.restart(MqttFixture.ON_DISK, new TopicRules(List.of(), 1));
            park("device", "own/#", "common/#");
            String[] topics = IntStream.range(0, 20)
                    .mapToObj(i -> (i < 10 ? "own/" : "common/") + i)
                    .toArray(String[]::new);
            publish(topics);
            assertThat(other.stored("own")).isPositive();
            assertThat(other.stored(Names.DEVICES_TOPIC)).isPositive();

            try (var device = persistent("device")) {
                assertThat(device.awaitReceived(20))
                        .containsExactlyInAnyOrderElementsOf(
                                Stream.of(topics).map(topic -> topic + "=").toList());
            }
            server.stopServing();
        }
    }

    @Test
    void unacknowledgedMessagesKeepTheirPacketIds() throws Exception {
        try (var client = new PacketClient(server.port()).connect("c", false, 0, HOUR_S);
                var from = TestClient.connect(server.uri(), "from")) {
            var unusedConnack = client.next();
            var unusedSuback = client.subscribe("jobs").next();
            for (int id = 1; id <= 3; id++) {
                from.publish("jobs", "", 2);
                assertThat(client.next()).isEqualTo(PacketClient.Packet.of(PacketClient.PUBLISH, id));
            }
            var unusedRelease = client.reply(PacketClient.PUBREC, 1).next();
            unusedRelease = client.reply(PacketClient.PUBCOMP, 1)
                    .reply(PacketClient.PUBREC, 2)
                    .next();
        }
        server.awaitNoRows("session/");
        publish("jobs");
        server.restart();

        try (var client = new PacketClient(server.port()).connect("c", false, 0, HOUR_S)) {
            var unusedConnack = client.next();
            assertThat(List.of(client.next(), client.next(), client.next()))
                    .containsExactly(
                            PacketClient.Packet.of(PacketClient.PUBREL, 2),
                            new PacketClient.Packet(PacketClient.PUBLISH, 3, true),
                            PacketClient.Packet.of(PacketClient.PUBLISH, 4));
        }
    }

    @Test
    void nothingIsLostOrRepeatedWhileItIsParkedAndResumedUnderTraffic() throws Exception {
        int count = 2_200;
        park("device", "load/#");
        List<Integer> received = new ArrayList<>();
        try (var from = TestClient.connect(server.uri(), "from")) {
            for (int i = 0; i < count / 2; i++) {
                from.publish("load/" + i % 7, Integer.toString(i), 1);
            }
            CompletableFuture<Void> publishing = CompletableFuture.runAsync(() -> {
                try {
                    for (int i = count / 2; i < count; i++) {
                        from.publish("load/" + i % 7, Integer.toString(i), 1);
                    }
                } catch (MqttException e) {
                    throw new AssertionError(e);
                }
            });
            Random random = new Random(34);
            while (received.size() < count) {
                try (var device = new PacketClient(server.port()).connect("device", false, 0, HOUR_S)) {
                    var unusedConnack = device.next();
                    for (int end = Math.min(
                                    count, received.size() + (received.isEmpty() ? count / 2 : 1 + random.nextInt(60)));
                            received.size() < end; ) {
                        PacketClient.Packet packet = device.next();
                        if (!packet.isRepeated() || packet.packetId() > received.size()) {
                            assertThat(packet.packetId()).isEqualTo(received.size() + 1);
                            received.add(Integer.parseInt(device.lastPayload()));
                        }
                        device.reply(PacketClient.PUBACK, packet.packetId());
                    }
                }
            }
            publishing.join();
        }
        assertThat(received).isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    @Test
    void aCleanStartOrTheExpiryEndsItAndTheLimitCountsIt() throws Exception {
        server.restart(new SessionLimits(HOUR_S, 10, 10, 1 << 20, 2, 10, 1 << 20, 0), TopicRules.DEFAULT);
        park("cleaned", "a");
        park("expiring", "a");
        assertThatThrownBy(() -> persistent("third"))
                .isInstanceOfSatisfying(
                        MqttException.class, e -> assertThat(e.getReasonCode()).isEqualTo(0x97));
        publish("a");

        TestClient.connect(server.uri(), "cleaned").close();
        server.restart();
        assertThat(resume("cleaned")).isEmpty();

        server.awaitNoRows("session/");
        server.clock.advance(HOUR_S * 1_000L);
        server.awaitNoRows("page/");
        assertThat(resume("expiring")).isEmpty();
    }

    @Test
    void messagesThatMatchManyFiltersOfOthersDoNotDisplaceItsOwn() throws Exception {
        server.restart(new SessionLimits(HOUR_S, 3, 1_000, 1 << 20, 10, 10, 1 << 20, 0), TopicRules.DEFAULT);
        park("quiet", "quiet");
        try (var busy = persistent("busy")) {
            busy.client.subscribe(IntStream.range(128, 256)
                    .mapToObj(i -> Integer.toBinaryString(i).replace("0", "+/").replace("1", "1/") + "x")
                    .map(filter -> new MqttSubscription(filter, 1))
                    .toArray(MqttSubscription[]::new));
        }
        server.awaitNoRows("session/");
        publish("quiet");
        for (int i = 0; i < 4; i++) {
            publish("1/".repeat(8) + "x");
        }

        assertThat(resume("quiet")).containsExactly("quiet");
    }

    @Test
    void administratorsListAndDeleteThem() throws Exception {
        for (String id : List.of("a", "c", "d")) {
            park(id, "x", "y");
        }
        publish("x", "y");
        MqttAdmin admin = server.admin();
        try (var connected = persistent("b")) {
            connected.client.subscribe("z", 1);
            List<String> listed = new ArrayList<>();
            for (String after = ""; after != null; ) {
                var page = admin.sessions(new MqttAdmin.SessionQuery("", "", null), new Page.Request(after, 1));
                page.items().forEach(each -> listed.add(each.clientId() + each.queuedMessages()));
                after = page.next();
            }
            assertThat(listed).containsExactly("a2", "b0", "c2", "d2");
        }
        admin.deleteSession("a");
        admin.deleteSubscription("c", "x");
        publish("x", "y");

        assertThat(resume("a")).isEmpty();
        assertThat(resume("c")).containsExactly("x", "y", "y");
    }

    @Test
    void aClientKeepsTenThousandSubscriptionsAcrossARestart() throws Exception {
        try (var client = persistent("home")) {
            for (int first = 0; first < 10_000; first += 250) {
                client.client.subscribe(IntStream.range(first, first + 250)
                        .mapToObj(i -> new MqttSubscription("value/" + i, 1))
                        .toArray(MqttSubscription[]::new));
            }
        }
        try (var client =
                new PacketClient(server.port()).connect("home", false, 0, HOUR_S)) { // Paho fails on this SUBACK.
            var unusedConnack = client.next();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(LimitRules.check(
                                    List.of(server.broker().memory().limits())))
                            .anyMatch(problem ->
                                    problem.detail().matches("limit nearly reached: subscriptions .* mostly by home")));
            var unusedSuback = client.subscribe("one/more").next();
            assertThat(client.lastPacket()).contains("mqtt.subscriptions-max").endsWith(Character.toString(0x97));
            assertThat(server.broker()
                            .memory()
                            .limits()
                            .get(LimitKind.MQTT_SUBSCRIPTIONS)
                            .hits())
                    .isOne();
        }
        try (var client = persistent("home")) {
            client.client.unsubscribe(
                    IntStream.range(5_000, 5_200).mapToObj(i -> "value/" + i).toArray(String[]::new));
            client.client.subscribe("one/more", 1);
        }
        server.restart();
        publish("value/0", "value/5100", "value/1000", "value/9999", "one/more");

        assertThat(resume("home")).containsExactly("value/0", "value/1000", "value/9999", "one/more");
    }
}
