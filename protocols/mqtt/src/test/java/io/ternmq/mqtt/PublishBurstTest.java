package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLOSED;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireClient.USER_PROPERTY;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that arrive together are stored and routed in batches, which no client may notice. */
@SuppressWarnings("NullAway.Init")
class PublishBurstTest {
    private static WireScene scene;

    private record Sent(String topic, int flags, String userProperty, String payload) {}

    @BeforeAll
    static void start(@TempDir Path folder) {
        scene = new WireScene(folder);
    }

    @AfterEach
    void nothingStaysCharged() throws IOException {
        scene.closeClients();
        until(() -> scene.server.broker().memory().budget().usedBytes(MemoryUse.REQUESTS) == 0);
    }

    @AfterAll
    static void stop() throws IOException {
        scene.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aMixOfRunsArrivesUnchangedAndInOrder(int seed) throws IOException {
        Random random = new Random(seed);
        String first = scene.name();
        List<String> topics = List.of(first + "/a", first + "/b", scene.name() + "/a");
        WireClient all = scene.client(5).subscribed("+/+", 0x29); // QoS 1, RETAIN as published, no retained messages
        WireClient one = scene.client(4).subscribed(first + "/b", 0);
        WireClient publisher = scene.client(5);
        List<Sent> sent = new ArrayList<>();
        while (sent.size() < 600) {
            String topic = topics.get(random.nextInt(topics.size()));
            int flags = (random.nextBoolean() ? QOS_1 : 0) | (random.nextInt(8) == 0 ? RETAIN : 0);
            boolean hasProperties = random.nextInt(6) == 0;
            for (int left = 1 + random.nextInt(random.nextInt(10) == 0 ? 300 : 8); left > 0; left--) {
                String value = hasProperties ? Integer.toString(random.nextInt(2)) : "";
                String payload = sent.size() + "x".repeat(random.nextInt(100) == 0 ? 70_000 : random.nextInt(200));
                sent.add(new Sent(topic, flags, value, payload));
                publisher.publish(
                        flags, topic, sent.size(), hasProperties ? props(USER_PROPERTY, "n", value) : NONE, payload);
            }
        }

        for (int i = 0; i < sent.size(); i++) {
            if ((sent.get(i).flags & QOS_1) != 0) {
                publisher.expectSuccess(PUBACK, i + 1);
            }
        }
        publisher.flush();
        for (Sent expected : sent) {
            WireClient.Packet got = all.take();
            String value = got.all(USER_PROPERTY).isEmpty()
                    ? ""
                    : String.valueOf(got.property(USER_PROPERTY)).substring("n=".length());
            assertThat(new Sent(got.topic(), got.flags(), value, got.payload())).isEqualTo(expected);
            if (expected.topic.equals(first + "/b")) {
                assertThat(one.take().payload()).isEqualTo(expected.payload);
            }
        }
        all.ping();
        one.ping();
    }

    /** The last packet is a DISCONNECT, or malformed. */
    @ParameterizedTest
    @ValueSource(ints = {0xE0, 0x00})
    void messagesJustBeforeTheEndOfAConnectionAreStored(int lastPacket) throws IOException {
        String topic = scene.name();
        WireClient publisher = scene.client(4).store(QOS_1, topic, "creates the topic");

        burst(publisher, 0, topic).send(lastPacket).drain();

        until(() -> scene.server.stored(topic) == 1 + 10);
    }

    @Test
    void eachMessageOfARejectedBatchGetsItsResponse() throws IOException {
        WireClient publisher = burst(scene.client(5), QOS_1, readOnlyTopic());
        publisher.publish(QOS_1, scene.name(), 11, NONE, "");

        for (int packetId = 1; packetId <= 10; packetId++) {
            WireClient.Packet response = publisher.expect(PUBACK);
            assertThat(response.packetId()).isEqualTo(packetId);
            assertThat(response.reason()).contains("not writable");
        }
        publisher.expectSuccess(PUBACK, 11);
    }

    @Test
    void withMqtt3NothingIsStoredAfterARejectedMessage() throws IOException {
        String later = scene.name();
        WireClient publisher = burst(scene.client(4), QOS_1, readOnlyTopic());

        publisher.publish(QOS_1, later, 11, NONE, "").expect(CLOSED);

        scene.client(4).store(QOS_1, later, "the only one");
        assertThat(scene.server.stored(later)).isEqualTo(1);
    }

    @Test
    void aSubscriberWithNoLocalGetsOnlyTheOthersMessagesOfOneTopic() throws IOException {
        String topic = scene.name();
        WireClient own = scene.client(5).subscribed(topic, 0x04);
        WireClient other = scene.client(5);

        burst(own, 0, topic).flush();
        burst(other, 0, topic).flush();
        until(() -> scene.server.stored(topic) == 20);
        other.store(0, topic, "last");

        for (int i = 1; i <= 10; i++) {
            assertThat(own.take().payload()).isEqualTo("m" + i);
        }
        assertThat(own.take().payload()).isEqualTo("last");
    }

    private static WireClient burst(WireClient publisher, int flags, String topic) {
        for (int i = 1; i <= 10; i++) {
            publisher.publish(flags, topic, i, NONE, "m" + i);
        }
        return publisher;
    }

    private static String readOnlyTopic() {
        var config = new TopicConfig(scene.name(), 1, 1, Permission.READ, false, Map.of());
        scene.server.<Topic>commit(outcome -> StateCommands.putTopicIfAbsent(config, outcome));
        return config.name();
    }
}
