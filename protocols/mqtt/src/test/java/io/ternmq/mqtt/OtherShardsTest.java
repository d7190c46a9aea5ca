package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What is sent to another shard of the cluster reaches MQTT clients of the first one. The other one has a server of its own here, to send to it. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class OtherShardsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long DAY_S = 86_400;
    private static final String GROUP = "workers|jobs|%23";
    private static final String NAME_IN_FIRST_SHARD = IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "jobs/here/" + i)
            .filter(name -> Partitioner.hashedShard(name, 2) == 0)
            .findFirst()
            .orElseThrow();

    @TempDir
    private Path folder;

    private FixturePeer peer;
    private MqttFixture other;
    private MqttFixture server;

    @BeforeEach
    void start() {
        other = new MqttFixture(folder.resolve("other"));
        peer = new FixturePeer(1, other);
        server = new MqttFixture(
                folder.resolve("first"), MqttConnectionLimits.DEFAULT, SessionLimits.DEFAULT, List.of(peer));
    }

    @AfterEach
    void stop() {
        server.close();
        other.close();
    }

    private static void until(TestClient client, int count) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(client.received).hasSizeGreaterThanOrEqualTo(count));
    }

    @Test
    void subscribersGetTheMessagesOfBothInTheirOrder() throws Exception {
        try (var there = TestClient.connect(other.uri(), "there");
                var here = TestClient.connect(server.uri(), "here");
                var to = TestClient.connect(server.uri(), "to")) {
            there.publish("sensors/1", "too early", 1);
            to.client.subscribe("sensors/#", 2);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                there.publish("sensors/1", "there " + i, i % 3);
                here.publish("sensors/2", "here " + i, 1);
                there.publish("others/1", "not wanted", 1);
                expected.add("sensors/1=there " + i);
            }
            until(to, 40);
            assertThat(to.received).hasSize(40);
            assertThat(to.received.stream().filter(each -> each.contains("there")))
                    .containsExactlyElementsOf(expected);
        }
    }

    @Test
    void persistentSessionGetsEachMessageOnceAcrossRestarts() throws Exception {
        try (var away = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            away.client.subscribe("idle/#", 2);
            away.client.subscribe("jobs/#", 2);
        }
        publish("1", "new/2");
        server.restart();
        publish("3");
        other.restart();
        publish("4");
        try (var here = TestClient.connect(server.uri(), "here")) {
            here.publish("idle/here", "here", 1);
        }
        peer.isRemote = true;
        server.restart();
        try (var back = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            until(back, 5);
            publish("5");
            until(back, 6);
            assertThat(back.received).containsOnlyOnce("idle/here=here");
            assertThat(back.received.stream().filter(each -> each.startsWith("jobs/")))
                    .containsExactly("jobs/1=1", "jobs/new/2=new/2", "jobs/3=3", "jobs/4=4", "jobs/5=5");
            await().atMost(PATIENCE).until(() -> server.finished("away") == 6);
        }
    }

    @Test
    void sharedSubscriptionsReceiveMessagesOfOtherShards() throws Exception {
        try (var first = TestClient.connect(server.uri(), "first")) {
            first.publish("jobs/0", "makes the topic, which the first shard always has", 1);
            first.client.subscribe("$share/workers/jobs/#", 1);
            publish("1");
            until(first, 1);
            first.flushAcknowledgements();
        }
        publish("2", "3");
        server.restart();
        try (var one = TestClient.connect(server.uri(), "one");
                var two = TestClient.connect(server.uri(), "two")) {
            one.client.subscribe("$share/workers/jobs/#", 1);
            two.client.subscribe("$share/workers/jobs/#", 1);
            publish("4", "5");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(Stream.of(one, two).flatMap(each -> each.received.stream()))
                            .containsExactlyInAnyOrder("jobs/2=2", "jobs/3=3", "jobs/4=4", "jobs/5=5"));
        }
    }

    /** Earlier releases copied messages to the retry topic, and stored how far they had read the other shard's log. */
    @Test
    void aGroupOfAnEarlierReleaseResumesAtItsStoredPosition() throws Exception {
        var position = new SettingKey(LegacyKeys.MQTT, "shared/1/" + GROUP);
        publish("copied earlier");
        String copiedTo = Long.toString(peer.position());
        publish("not copied yet");
        server.<GroupConfig>commit(outcome -> StateCommands.putGroup(GroupConfig.of(GROUP), outcome));
        server.<String>commit(outcome -> StateCommands.putSetting(position, copiedTo, outcome));
        server.restart();
        try (var member = TestClient.connect(server.uri(), "member")) {
            member.client.subscribe("$share/workers/jobs/#", 1);
            until(member, 1);
            publish("new");
            until(member, 2);
            assertThat(member.received).containsExactly("jobs/not copied yet=not copied yet", "jobs/new=new");
        }
        assertThat(server.row(position.key())).isEmpty();
        assertThat(server.stored("%RETRY%" + GROUP)).as("no copies").isLessThanOrEqualTo(0);
    }

    @Test
    void aNewGroupStartsAtItsSubscriptionThoughAShardIsUnreachable() throws Exception {
        publish("too early");
        peer.isUnreachable = true;
        try (var member = TestClient.connect(server.uri(), "member")) {
            member.client.subscribe("$share/workers/jobs/#", 1);
            publish("there");
            member.publish(NAME_IN_FIRST_SHARD, "here", 1);
            until(member, 1);
            peer.isUnreachable = false;
            until(member, 2);
            assertThat(member.received).containsExactly(NAME_IN_FIRST_SHARD + "=here", "jobs/there=there");
        }
    }

    @Test
    void aGroupWithoutMembersMissesNothingInAShardThatGetsTheTopicLater() throws Exception {
        var position = new SettingKey(LegacyKeys.MQTT, "shared/1/" + GROUP);
        try (var first = TestClient.connect(server.uri(), "first")) {
            first.publish(NAME_IN_FIRST_SHARD, "creates the topic", 1);
            first.client.subscribe("$share/workers/jobs/#", 1);
            await().atMost(PATIENCE).until(() -> server.row(position.key()).isEmpty());
        }
        publish("1");
        try (var next = TestClient.connect(server.uri(), "next")) {
            next.client.subscribe("$share/workers/jobs/#", 1);
            until(next, 1);
            assertThat(next.received).containsExactly("jobs/1=1");
        }
    }

    @Test
    void unacknowledgedMessageInAnotherShardGoesToTheNextMember() throws Exception {
        try (var hangs = TestClient.connect(server.uri(), "hangs")) {
            hangs.client.setManualAcks(true);
            hangs.client.subscribe("$share/workers/jobs/#", 1);
            publish("1", "2");
            until(hangs, 2);
        }
        try (var works = TestClient.connect(server.uri(), "works")) {
            works.client.subscribe("$share/workers/jobs/#", 1);
            until(works, 2);
            assertThat(works.received).containsExactlyInAnyOrder("jobs/1=1", "jobs/2=2");
        }
    }

    @Test
    void aGroupWithoutMembersMissesNothingOfATopicThatOnlyAnotherShardHas() throws Exception {
        try (var first = TestClient.connect(server.uri(), "first")) {
            first.client.subscribe("$share/workers/jobs/#", 1);
            await().atMost(PATIENCE).until(() -> server.rows("shared/1/").isEmpty());
        }
        server.restart();
        publish("1");
        try (var next = TestClient.connect(server.uri(), "next")) {
            next.client.subscribe("$share/workers/jobs/#", 1);
            until(next, 1);
            assertThat(next.received).containsExactly("jobs/1=1");
        }
    }

    @Test
    void aWriteOnlyTopicIsDeliveredOnceItIsReadableAndHoldsBackNoOther() throws Exception {
        permit(Permission.WRITE);
        try (var to = TestClient.connect(server.uri(), "to", TestClient.options(DAY_S));
                var there = TestClient.connect(other.uri(), "there")) {
            to.client.subscribe("#", 1);
            to.publish(NAME_IN_FIRST_SHARD, "here", 1);
            there.publish("jobs/1", "1", 1);
            there.publish("others/1", "passes", 1);
            until(to, 1);
            await().atMost(PATIENCE).until(() -> server.finished("to") == 1);
            assertThat(to.received).containsExactly("others/1=passes");
        }
        server.restart();
        permit(Permission.READ | Permission.WRITE);
        try (var back = TestClient.connect(server.uri(), "to", TestClient.options(DAY_S))) {
            until(back, 2);
            assertThat(back.received).containsExactlyInAnyOrder("jobs/1=1", NAME_IN_FIRST_SHARD + "=here");
        }
    }

    private void permit(int permission) {
        var config = new TopicConfig("jobs", 1, 1, permission, false, Map.of());
        for (MqttFixture shard : List.of(server, other)) {
            shard.<Topic>commit(outcome -> StateCommands.putTopic(config, outcome));
        }
    }

    private void publish(String... bodies) throws Exception {
        try (var there = TestClient.connect(other.uri(), "there")) {
            for (String body : bodies) {
                there.publish("jobs/" + body, body, 2);
            }
        }
    }
}
