package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBLISH;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.props;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.retention.Purge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every message that a subscriber is owed and does not get is counted once, with its reason. */
class DiscardedMessagesTest {
    private static final String TOPIC = "orders";

    @TempDir
    private Path data;

    private WireScene scene;
    private WireClient publisher;

    private void start(SessionLimits limits) throws IOException {
        scene = new WireScene(data, MqttConnectionLimits.DEFAULT, limits);
        publisher = scene.client(5).store(QOS_1, TOPIC, "creates the topic");
    }

    @AfterEach
    void stop() throws IOException {
        scene.close();
    }

    @Test
    void queuedMessagesThatCannotBeSent() throws IOException {
        start(new SessionLimits(7 * 86_400L, 4, 10_000, 1 << 20, 1_000, 10_000, 1 << 20, Long.MAX_VALUE));
        scene.session(5, "worker").subscribed("#", 1).disconnect();
        publisher
                .store(QOS_1, TOPIC, "overflows")
                .store(QOS_1, TOPIC, props(0x02, 1L), "expires")
                .store(QOS_1, TOPIC, "x".repeat(200))
                .store(QOS_1, "deleted", "loses its topic")
                .store(QOS_1, TOPIC, "arrives");
        awaitRouting();
        scene.server.<Boolean>commit(outcome -> StateCommands.deleteTopic("deleted", outcome));
        scene.advance(2);

        WireClient worker = scene.socket(5)
                .connect(0, 0, props(0x11, 60L, 0x27, 100L), "worker")
                .accepted();

        assertThat(worker.take().payload()).isEqualTo("arrives");
        awaitDiscards(Map.of(
                DiscardReason.MQTT_QUEUE_FULL, 1L,
                DiscardReason.MQTT_MESSAGE_EXPIRED, 1L,
                DiscardReason.MQTT_TOO_LARGE, 1L,
                DiscardReason.TOPIC_DELETED, 1L));
    }

    @Test
    void queuedMessagesThatAPurgeHasDeleted() throws IOException {
        start(SessionLimits.DEFAULT);
        scene.session(5, "worker").subscribed(TOPIC, 1).disconnect();
        publisher.store(QOS_1, TOPIC, "1").store(QOS_1, TOPIC, "2");
        awaitRouting();
        scene.server.<Long>commit(outcome -> Purge.within(
                TOPIC, _ -> Long.MAX_VALUE, scene.server.broker().shard().queues(), outcome));
        publisher.store(QOS_1, TOPIC, "arrives");

        assertThat(scene.session(5, "worker").take().payload()).isEqualTo("arrives");
        awaitDiscards(Map.of(DiscardReason.MQTT_MESSAGE_DELETED, 2L));
    }

    @Test
    void theMessagesOfSessionsThatEndWithTheirConnection() throws IOException {
        start(SessionLimits.DEFAULT);
        WireClient plain = scene.client(5).subscribed(TOPIC, 1);
        WireClient persistent = scene.session(5, "worker").subscribed(TOPIC, 1);
        publisher.store(QOS_1, TOPIC, "unacknowledged");
        plain.expect(PUBLISH);
        persistent.expect(PUBLISH);

        plain.disconnect();
        persistent.disconnect(0, props(0x11, 0L));

        awaitDiscards(Map.of(DiscardReason.MQTT_DISCONNECTED, 1L, DiscardReason.MQTT_SESSION_EXPIRED, 1L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theQueuesOfSessionsThatAreReplacedDeletedOrExpired(boolean onDisk) throws IOException {
        start(onDisk ? MqttFixture.ON_DISK : SessionLimits.DEFAULT);
        for (String clientId : new String[] {"replaced", "deleted", "expired"}) {
            scene.session(5, clientId).subscribed(TOPIC, 1).disconnect();
        }
        if (onDisk) {
            scene.server.awaitNoRows("session/");
        }
        publisher.store(QOS_1, TOPIC, "1").store(QOS_1, TOPIC, "2");
        awaitRouting();

        scene.socket(5).connect(CLEAN, 0, NONE, "replaced").accepted();
        scene.server.admin().deleteSession("deleted");
        scene.advance(2 * 86_400);

        awaitDiscards(Map.of(DiscardReason.MQTT_SESSION_DELETED, 4L, DiscardReason.MQTT_SESSION_EXPIRED, 2L));
    }

    /** Messages are routed in order, each read after the references of the one before are stored. */
    private void awaitRouting() throws IOException {
        WireClient witness = scene.client(5).subscribed("barrier", 0);
        for (int i = 0; i < 2; i++) {
            publisher.store(0, "barrier", "");
            witness.take();
        }
    }

    private void awaitDiscards(Map<DiscardReason, Long> expected) {
        await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(scene.server.discards()).isEqualTo(expected));
    }
}
