package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CONNACK;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.PUBLISH;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.MqttAdmin.MqttSessionView;
import io.ternmq.admin.MqttAdmin.SessionQuery;
import io.ternmq.admin.Page;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.MqttSessionStore;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.GroupRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session holds its messages for as long as its client can return, and no longer. */
class SessionHoldsTest {
    private static final long HOUR_S = 3_600;
    private static final long DAY_S = 24 * HOUR_S;

    /** So little that a session on disk can look up only 128 references. */
    private static final long MEMORY_BYTES = 1_024;

    @TempDir
    private Path folder;

    private WireScene scene;

    private void start(boolean isOnDisk) {
        scene = new WireScene(
                folder,
                MqttConnectionLimits.DEFAULT,
                isOnDisk
                        ? new SessionLimits(
                                SessionLimits.NEVER, SessionLimits.UNLIMITED, 10, 1 << 20, 10, 10, MEMORY_BYTES, 0)
                        : SessionLimits.DEFAULT);
    }

    @AfterEach
    void stop() throws IOException {
        scene.close();
    }

    @Test
    void aSessionEndsOnlyWhenItsClientHasAskedForThat() throws IOException {
        start(false);
        scene.session(4, "old").subscribed("meters/#", 1).disconnect();
        scene.session(5, "brief").subscribed("meters/#", 1).disconnect();
        WireClient lasting = scene.socket(5).connect(0, 0, props(0x11, SessionLimits.NEVER), "lasting");
        assertThat(lasting.expect(CONNACK).property(0x11))
                .as("a lowered expiry")
                .isNull();
        lasting.disconnect();
        scene.client(4).store(QOS_1, "meters/7", "reading").disconnect();

        scene.advanceAndSweep(400 * DAY_S);

        until(() -> sessions(0).size() == 2);
        assertThat(sessions(0)).allMatch(session -> session.expiresAt() == null);
        assertThat(scene.session(4, "old").take().payload()).isEqualTo("reading");
    }

    @Test
    void aSessionOnDiskGetsMoreMessagesThanItCanLookUp() throws IOException {
        start(true);
        leave("early", "meters/#");
        publish("meters/before", 3);
        until(() -> scene.server.stored("TERN_MQTT_PARKED") == 3);
        leave("backend", "meters/#");
        leave("other", "alarms/#");
        publish("meters/7", 200);
        publish("alarms/7", 3);
        publish("meters/8", 1);
        until(() -> scene.server.stored("TERN_MQTT_PARKED") == 207);

        WireClient backend = scene.session(4, "backend");

        for (int i = 0; i < 200; i++) {
            assertThat(backend.expect(PUBLISH).payload()).isEqualTo("number " + i);
        }
        assertThat(backend.expect(PUBLISH).topic()).isEqualTo("meters/8");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHoldNamesTheOldestSessionAndMovesOnWithoutItAlsoAfterARestart(boolean isOnDisk) throws IOException {
        start(isOnDisk);
        scene.session(4, "older")
                .subscribed("meters/#", 1)
                .subscribed("meters/7", 1)
                .disconnect();
        publish("meters/7", 1);
        awaitReview(() -> held().includes("meters"));
        scene.advance(HOUR_S);
        long secondMs = scene.server.clock.time();
        WireClient newer = scene.session(4, "newer").subscribed("meters/#", 1);
        publish("meters/7", 1);
        var _ = newer.expect(PUBLISH);
        newer.disconnect();
        if (isOnDisk) {
            scene.server.awaitNoRows("session/");
        }
        scene.advance(HOUR_S);
        scene.server.restart();
        assertThat(QueuedTopics.held(scene.server.broker().catalog().table())
                        .clientIdOfTopic()
                        .apply("meters"))
                .isEqualTo("older");

        scene.server.admin().deleteSession("older");

        awaitReview(() -> held().holder("meters").clientId().equals("newer"));
        assertThat(held().sinceMsOf("meters")).isBetween(secondMs - 120_000, secondMs);
    }

    @Test
    void aMessageThatIsQueuedLongAfterItWasStoredIsHeld() throws IOException {
        start(false);
        publish("meters/before", 1);
        scene.session(4, "backend").subscribed("meters/#", 1).disconnect();
        scene.server.stopServing();
        scene.server.append("meters", 1, 0);
        long storedMs = scene.server.clock.time();
        scene.server.clock.advance(HOUR_S * 1_000);
        until(() -> scene.server.broker().timeMs() > storedMs);

        scene.server.startServing();

        awaitReview(() -> held().sinceMsOf("meters") <= storedMs);
    }

    @Test
    void anAbandonedSessionDoesNotKeepWhatOthersHaveAcknowledged() throws IOException {
        start(false);
        scene.session(4, "abandoned").subscribed("alarms/#", 1).disconnect();
        publish("alarms/7", 1);
        awaitReview(() -> held().includes("alarms"));
        WireClient busy = scene.session(4, "busy").subscribed("meters/#", 1);
        publish("meters/7", 41);
        for (int i = 0; i < 41; i++) {
            int packetId = busy.expect(PUBLISH).packetId();
            if (i < 40) {
                busy.reply(PUBACK, packetId);
            }
        }
        busy.disconnect();
        String queue = scene.server
                .broker()
                .catalog()
                .table()
                .get(MqttSessionStore.SESSION.key("busy"))
                .queue();

        scene.advance(30 * DAY_S);

        awaitReview(() -> scene.server.firstOffset(queue) == 40);
        assertThat(held().holder("TERN_MQTT_RETAINED").sinceMs()).isGreaterThan(MqttFixture.START_MS);
        assertThat(scene.session(4, "busy").take().payload()).isEqualTo("number 40");
    }

    @Test
    void aSharedSubscriptionEndsAfterItsLastSession() throws IOException {
        start(false);
        publish("jobs/before", 1);
        scene.session(4, "offline").subscribed("$share/kept/jobs/#", 1).disconnect();
        scene.client(4).subscribed("$share/ended/jobs/#", 1).disconnect();
        publish("jobs/1", 1);
        scene.server.restart();

        until(() -> {
            scene.server.clock.advance(60_000);
            return scene.server.broker().catalog().group("ended|jobs|%23") == null;
        });

        assertThat(scene.session(4, "offline").take().topic()).isEqualTo("jobs/1");
        WireClient again = scene.client(4).subscribed("$share/ended/jobs/#", 1);
        publish("jobs/2", 1);
        assertThat(again.take().topic()).isEqualTo("jobs/2");
    }

    @Test
    void anOfflineSharedSubscriptionHoldsATopicThatComesLaterAndOutlivesItsGroup() throws IOException {
        start(false);
        String group = "workers|jobs|%23";
        scene.session(4, "offline").subscribed("$share/workers/jobs/#", 1).disconnect();
        Callable<Boolean> holds = () -> {
            scene.server.clock.advance(10_000);
            return scene.server.broker().catalog().table().contains(GroupRows.SUBSCRIPTION.key(group, "jobs"));
        };
        until(holds);

        publish("jobs/dropped", 1);
        scene.server.<Boolean>commit(outcome -> StateCommands.deleteGroup(group, true, outcome));
        until(() -> {
            scene.server.clock.advance(10_000);
            return scene.server.broker().catalog().group(group) != null;
        });

        scene.server.<Boolean>commit(outcome -> StateCommands.deleteTopic("jobs", outcome));
        until(holds);
        publish("jobs/new", 1);
        assertThat(scene.session(4, "offline").take().topic()).isEqualTo("jobs/new");
    }

    @Test
    void aRestartGivesTheClientsOfASharedSubscriptionTimeToReturn() throws IOException {
        start(false);
        publish("jobs/before", 1);
        var _ = scene.client(4).subscribed("$share/workers/jobs/#", 1);
        scene.server.stopServing();
        scene.server.append("jobs", 1, 0);
        long stoppedMs = scene.server.clock.time();
        scene.server.clock.advance(DAY_S * 1_000);
        until(() -> scene.server.broker().timeMs() > stoppedMs);
        scene.server.startServing();

        scene.advanceAndSweep(120);

        assertThat(scene.client(4).subscribed("$share/workers/jobs/#", 1).take().topic())
                .isEqualTo("jobs");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionThatWasUsedAfterItsListingIsNotDeleted(boolean isOnDisk) throws IOException {
        start(isOnDisk);
        for (String clientId : List.of("gone", "returns")) {
            scene.session(4, clientId).subscribed("meters/#", 1).disconnect();
        }
        scene.advance(HOUR_S);
        scene.session(4, "recent").disconnect();
        scene.server.restart();
        List<MqttSessionView> unused = sessions(HOUR_S * 1_000);
        assertThat(unused).extracting(MqttSessionView::clientId).containsExactly("gone", "returns");
        Instant since = unused.getLast().offlineSince();

        WireClient returns = scene.session(4, "returns");
        assertThat(scene.server.admin().deleteUnusedSession("returns", since)).isFalse();
        returns.disconnect();
        assertThat(scene.server.admin().deleteUnusedSession("returns", since)).isFalse();
        until(() -> scene.server.admin().deleteUnusedSession("gone", since));

        assertThat(sessions(0)).extracting(MqttSessionView::clientId).containsExactly("recent", "returns");
    }

    private List<MqttSessionView> sessions(long offlineMs) {
        return Page.all(page -> scene.server.admin().sessions(new SessionQuery("", "", false, offlineMs), page));
    }

    private void leave(String clientId, String filter) throws IOException {
        scene.session(4, clientId).subscribed(filter, 1).disconnect();
        scene.server.awaitNoRows("session/");
    }

    private void publish(String topic, int count) throws IOException {
        WireClient publisher = scene.client(4);
        for (int i = 0; i < count; i++) {
            publisher.store(QOS_1, topic, "number " + i);
        }
        publisher.disconnect();
    }

    private QueuedTopics held() {
        return HomeRows.queuedTopics(scene.server.broker().catalog().table());
    }

    private void awaitReview(Callable<Boolean> condition) {
        until(() -> {
            scene.server.clock.advance(200);
            return condition.call();
        });
    }
}
