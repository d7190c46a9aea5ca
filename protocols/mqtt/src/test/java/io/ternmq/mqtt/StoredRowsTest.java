package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.TopicRules;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.time.Duration;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that a client has stored keeps the server from restarting, or operators from changing it. */
@Tag("slow")
class StoredRowsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int HOUR_S = 3_600;

    private MqttFixture server;

    @BeforeEach
    void start(@TempDir Path folder) {
        server = new MqttFixture(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private TestClient persistent() throws MqttException {
        return TestClient.connect(server.uri(), "c", TestClient.options(HOUR_S));
    }

    private void publish(String body) throws MqttException {
        try (var from = TestClient.connect(server.uri(), "from")) {
            from.publish("jobs/1", body, 1);
        }
    }

    private void put(SettingKey key, String value) {
        server.<String>commit(outcome -> StateCommands.putSetting(key, value, outcome));
    }

    private SettingKey sessionKey() {
        return new SettingKey(LegacyKeys.MQTT, "session/c");
    }

    @Test
    void aLineBreakInAShareNameIsNotStored() throws Exception {
        try (var client = new PacketClient(server.port()).connect("c", false, 0, HOUR_S)) {
            var unusedConnack = client.next();
            var unusedSuback = client.subscribe("$share/a\nb/jobs").next();
        }

        assertThat(server.row("session/c")).doesNotContain("$share");
    }

    @Test
    void aSessionInWhichAnEarlierVersionStoredSuchANameKeepsItsOtherSubscriptions() throws Exception {
        try (var client = persistent()) {
            client.client.subscribe("jobs/#", 1);
        }
        put(sessionKey(), server.row("session/c") + "\nsub 1 false false 0 $share/a\nb/jobs");

        server.restart();
        publish("after");

        try (var client = persistent()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(client.received).containsExactly("jobs/1=after"));
        }
    }

    @Test
    void retainedMessagesLeaveRoomForOtherSettings() throws Exception {
        String filler = "x".repeat(60_000);
        StateType<String> rows = StateType.of(StateKind.GROUP_MEMBER, String.class);
        int count = LimitKind.TABLE_BYTES.max() / 100 * 92 / filler.length(); // the limit follows the heap
        for (int i = 0; i < count; i++) {
            Command command = StateCommands.put(rows.key("filler", "row-" + i), filler, Outcome.ignored());
            await().pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .until(() -> server.broker().shard().submit(command));
        }
        put(new SettingKey("test", "last"), "filler");

        try (var client = TestClient.connect(server.uri(), "from")) {
            client.client.publish("jobs/1", new byte[1], 1, true);
        }

        assertThat(server.rows("retained/")).isEmpty();
        assertThat(server.stored("jobs")).isZero();

        put(new SettingKey("test", "user"), "fits");
        assertThat(server.broker().catalog().settings()).containsValue("fits");
    }

    @Test
    void aRestartWhileATopicIsWriteOnlyRepeatsNoMessage() throws Exception {
        try (var client = persistent()) {
            client.client.subscribe("jobs/#", 1);
        }
        publish("first");
        await().atMost(PATIENCE)
                .until(() -> server.broker().catalog().topics().stream()
                        .anyMatch(topic -> !topic.name().equals("jobs")
                                && topic.name().startsWith("TERN_MQTT")
                                && server.stored(topic.name()) > 0));
        permit(Permission.WRITE);
        server.restart();
        permit(Permission.READ | Permission.WRITE);
        publish("second");

        try (var client = persistent()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(client.received).contains("jobs/1=second"));
            assertThat(client.received).containsExactly("jobs/1=first", "jobs/1=second");
        }
    }

    private void permit(int permission) {
        TopicConfig now = server.broker().catalog().topic("jobs").config();
        server.<Topic>commit(outcome -> StateCommands.putTopic(
                new TopicConfig(
                        "jobs", now.readQueues(), now.writeQueues(), permission, now.ordered(), now.attributes()),
                outcome));
    }

    @Test
    void theFiltersOfASessionAreLimitedInLength() throws Exception {
        server.restart(new SessionLimits(HOUR_S, 10, 10, 1_024, 10, 10, 1 << 20, 0), TopicRules.DEFAULT);
        try (var client = new WireClient(server.port(), 5)) {
            client.connect(0, 0, WireScene.LASTING, "c").accepted().subscribed("jobs/" + "x".repeat(1_019), 1);
            WireClient.Packet rejection = client.subscribe(WireClient.NONE, "y", 1);
            assertThat(rejection.code()).isEqualTo(0x97);
            assertThat(rejection.reason()).contains("mqtt.filters-length-max");
        }
    }
}
