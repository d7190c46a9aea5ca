package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.CONNACK;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireClient.USER_PROPERTY;
import static io.ternmq.mqtt.WireClient.WILL;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireScene.LASTING;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.mqtt.WireClient.Packet;
import io.ternmq.mqtt.WireClient.Props;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wills across restarts. A shard that stops is what both a crash and a lost leadership look like from here. */
@Tag("slow")
class StoredWillTest {
    private static final long GRACE_S = MqttConnectionLimits.DEFAULT.willGraceMs() / 1_000;

    private final String topic = scene.name() + "/state";

    private static WireScene scene;

    @BeforeAll
    static void start(@TempDir Path folder) {
        scene = new WireScene(folder);
    }

    @AfterEach
    void closeClients() throws IOException {
        scene.closeClients();
    }

    @AfterAll
    static void stop() throws IOException {
        scene.close();
    }

    private WireClient device(String clientId, long delayS) throws IOException {
        Props will = props(0x18, delayS, 0x03, "", 0x26, "a", "1\n&=", 0x26, "a", "2");
        return scene.socket(5)
                .connect(WILL | 0x28, 0, LASTING, clientId, will, topic, clientId)
                .accepted();
    }

    private static SettingKey key(String clientId) {
        return new SettingKey(LegacyKeys.MQTT, "will/" + clientId);
    }

    private static String row(String clientId) {
        return scene.server.row(key(clientId).key());
    }

    private void assertNoWillYet(WireClient watcher) throws IOException {
        scene.client(5).store(QOS_1, topic, "nothing before this");
        assertThat(watcher.take().payload()).isEqualTo("nothing before this");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAClientThatDoesNotReturnAfterARestartLeavesItsWill(boolean crashes) throws IOException {
        device("gone", 0);
        device("returns", 0);
        device("returns-clean", 0);
        device("left", 0).disconnect();
        until(() -> row("left").isEmpty());
        if (crashes) {
            scene.server.stopShard();
            scene.closeClients();
        }
        scene.server.restart();
        WireClient watcher = scene.client(5).subscribed(topic, 1);
        scene.advanceAndSweep(GRACE_S - 1);
        scene.session(5, "returns");
        scene.socket(4).connect(CLEAN, 0, NONE, "returns-clean").accepted();
        assertNoWillYet(watcher);

        scene.advance(2);
        Packet will = watcher.take();
        assertThat(will.payload() + " " + will.flags()).isEqualTo("gone " + QOS_1);
        assertThat(will.all(USER_PROPERTY)).containsExactly("a=1\n&=", "a=2");
        assertThat(will.property(0x03)).isEqualTo("");
        assertThat(scene.client(5).subscribed(topic, 0).take().payload())
                .as("retained")
                .isEqualTo("gone");
        until(() -> (row("gone") + row("returns") + row("returns-clean")).isEmpty());
        assertNoWillYet(watcher);
    }

    @Test
    void aWillWaitsUntilItsTopicIsWritableAgain() throws IOException {
        WireClient watcher = scene.client(5).subscribed(topic, 1);
        assertNoWillYet(watcher);
        WireClient device = device("patient", 0);
        scene.server.setWritable(TopicName.of(topic).topic(), false);
        device.drop();
        for (int sweep = 0; sweep < 3; sweep++) {
            scene.advanceAndSweep(3);
        }
        assertThat(row("patient")).isNotEmpty();

        scene.server.setWritable(TopicName.of(topic).topic(), true);
        scene.advanceAndSweep(3);

        assertThat(watcher.take().payload()).isEqualTo("patient");
        until(() -> row("patient").isEmpty());
    }

    @Test
    void aDelayRunsOnAcrossRestarts() throws IOException {
        WireClient early = device("early", 100);
        String connected = row("early");
        early.drop();
        until(() -> !row("early").equals(connected));
        device("interrupted", 100);
        scene.advance(50);
        scene.server.restart();
        until(() -> !row("interrupted").contains("dueMs=" + Long.MAX_VALUE));
        scene.advance(45);
        scene.server.restart();
        WireClient watcher = scene.client(5).subscribed(topic, 1);
        scene.advanceAndSweep(4);
        assertNoWillYet(watcher);
        scene.advance(2);
        assertThat(watcher.take().payload()).isEqualTo("early");
        scene.advanceAndSweep(47);
        assertNoWillYet(watcher);
        scene.advance(3);
        assertThat(watcher.take().payload()).isEqualTo("interrupted");
    }

    @Test
    void aTakeoverPublishesTheWillBeforeTheNewConnectionsMessages() throws IOException {
        device("twice", 0);
        scene.socket(5)
                .connect(0, 0, LASTING, "twice")
                .publish(QOS_1 | RETAIN, topic, 1, NONE, "online")
                .accepted()
                .expectSuccess(PUBACK, 1);
        assertThat(scene.client(5).subscribed(topic, 0).take().payload()).isEqualTo("online");
    }

    @Test
    void aMessageOrWillWhosePropertiesCannotBeStoredIsRejected() throws IOException {
        String text = "x".repeat(32_000);
        for (int retain : List.of(0, RETAIN)) {
            Packet rejection = scene.client(5)
                    .store(QOS_1 | retain, "$delayed/9999/" + topic, props(0x03, text.substring(300)), "m")
                    .publish(QOS_1 | retain, topic, 2, props(0x03, text), "m")
                    .expect(PUBACK);
            assertThat(rejection.code()).isEqualTo(0x83);
            assertThat(rejection.reason()).contains("mqtt.properties-size-max");
        }
        Packet rejection = scene.socket(5)
                .connect(WILL | 0x20, 0, LASTING, "large", props(0x03, text), topic, "m")
                .expect(CONNACK);
        assertThat(rejection.code()).isEqualTo(0x83);
        assertThat(rejection.reason()).contains("mqtt.properties-size-max");
    }

    @Test
    void aCorruptRowIsReportedAndStopsNothing() throws IOException {
        scene.server.<String>commit(outcome -> StateCommands.putSetting(key("corrupt"), "?", outcome));
        scene.server.restart();
        scene.client(5).ping();
        assertThat(scene.warnings).anyMatch(line -> line.contains("corrupt stored will"));
    }

    @Test
    void largeWillsLeaveRoomForSessionsAndSmallWills() throws IOException {
        String large = "x".repeat(65_000);
        List<WireClient> accepted = new ArrayList<>();
        Packet last;
        do {
            accepted.add(scene.socket(5).connect(CLEAN | WILL, 0, NONE, "large" + accepted.size(), NONE, topic, large));
            last = accepted.get(accepted.size() - 1).expect(CONNACK);
        } while (last.code() == 0 && accepted.size() < 200);
        assertThat(last.code()).isEqualTo(0x97);
        assertThat(last.reason()).contains("mqtt.wills-size-max");
        assertThat(scene.warnings).anyMatch(line -> line.contains("mqtt.wills-size-max"));

        WireClient small = device("small", 0);
        assertThat(row("small")).isNotEmpty();
        small.disconnect();
        accepted.set(
                0,
                scene.socket(5)
                        .connect(CLEAN | WILL, 0, NONE, "large0", NONE, topic, large)
                        .accepted());
        assertThat(row("large0")).as("a takeover replaces its own will").isNotEmpty();
        for (WireClient client : accepted.subList(0, accepted.size() - 1)) {
            client.disconnect();
        }
        scene.socket(5)
                .connect(CLEAN | WILL, 0, NONE, "next", NONE, topic, large)
                .accepted()
                .disconnect();
    }
}
