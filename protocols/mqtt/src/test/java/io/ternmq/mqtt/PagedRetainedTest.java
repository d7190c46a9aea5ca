package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.naming.Names;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retained messages whose references have left the heap. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class PagedRetainedTest {
    private static final List<String> FILTERS = List.of("#", "a/#", "+/1/#", "b/+/x", "a/1", "温/+");

    @TempDir
    private Path folder;

    private final Map<String, String> model = new HashMap<>();
    private final Random random = new Random(34);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void subscribersGetWhatAModelPredictsAcrossChangesAndRestarts(int shardCount) throws Exception {
        try (var other = new MqttFixture(folder.resolve("1"));
                var server = new MqttFixture(
                        folder.resolve("0"),
                        MqttConnectionLimits.DEFAULT,
                        MqttFixture.ON_DISK,
                        shardCount == 1 ? List.of() : List.of(new FixturePeer(1, other)))) {
            other.stopServing();
            for (int round = 0; round < 2; round++) {
                change(server, 300);
                verify(server);
                server.awaitNoRows("retained/");
                other.awaitNoRows("retained/");
                server.restart();
                verify(server);
            }
            assertThat(server.stored(PagedMap.TOPIC)).isPositive();
            assertThat(other.stored(Names.MQTT_RETAINED_TOPIC) > 0).isEqualTo(shardCount == 2);
        }
    }

    @Test
    void pagesOutliveRetentionAndLoseTheMessagesOfADeletedTopic() throws Exception {
        try (var server = new MqttFixture(folder, MqttConnectionLimits.DEFAULT, MqttFixture.ON_DISK)) {
            change(server, 200);
            server.awaitNoRows("retained/");
            server.deleteAll();
            server.restart();
            verify(server);

            for (String topic : List.of("a", "ab", "b", TopicName.encode("温"))) {
                server.<Boolean>commit(outcome -> StateCommands.deleteTopic(topic, outcome));
            }
            server.awaitNoRows("page/");
        }
    }

    @Test
    void morePagesThanTheCacheHoldsAreReplacedDeliveredListedAndDeleted() throws Exception {
        List<String> names = IntStream.range(100, 400)
                .mapToObj(i -> "a/" + i + "/" + "x".repeat(5_000))
                .toList();
        try (var scene = new WireScene(folder, MqttConnectionLimits.DEFAULT, MqttFixture.ON_DISK)) {
            for (String body : List.of("old", "new")) {
                WireClient from = scene.client(4);
                for (int i = 1; i <= names.size(); i++) {
                    from.publish(QOS_1 | RETAIN, names.get(i * 7 % names.size()), i, NONE, body);
                }
                for (int i = 1; i <= names.size(); i++) {
                    from.expectSuccess(PUBACK, i);
                }
                scene.server.awaitNoRows("retained/");
                scene.server.restart();
            }

            for (WireClient reader : List.of(scene.client(5), scene.session(5, "lasting"))) {
                reader.subscribed("a/#", 1);
                for (String name : names) {
                    WireClient.Packet packet = reader.take();
                    assertThat(packet.topic() + packet.payload()).isEqualTo(name + "new");
                }
            }
            MqttAdmin admin = scene.server.admin();
            assertThat(admin.retained("#", 0, new Page.Request("", 1_000)).items())
                    .hasSameSizeAs(names);
            assertThat(admin.deleteRetained("#", "")).isEqualTo(new MqttAdmin.RetainedDeletion(names.size(), null));
            scene.server.awaitNoRows("page/retained");
        }
    }

    @Test
    void theLimitCountsPagesAndNamesItsSetting() throws Exception {
        SessionLimits two = new SessionLimits(60, 10, 10, 1 << 20, 10, 2, 1 << 20, 0);
        try (var server = new MqttFixture(folder, MqttConnectionLimits.DEFAULT, two);
                var from = TestClient.connect(server.uri(), "from")) {
            from.retain("a/1", "1");
            from.retain("a/2", "1");
            server.awaitNoRows("retained/");

            var rejected = from.client.getTopic("a/3").publish(new byte[1], 1, true);
            rejected.waitForCompletion();
            assertThat(rejected.getReasonCodes()).containsExactly(0x97);
            assertThat(rejected.getResponseProperties().getReasonString()).contains("mqtt.retained-max");
            assertThat(server.broker()
                            .memory()
                            .limits()
                            .get(LimitKind.MQTT_RETAINED)
                            .hits())
                    .isOne();

            from.retain("a/1", "replaced");
            from.retain("a/2", "");
            from.retain("a/3", "fits");
            from.client.subscribe("a/#", 1);
            assertThat(from.awaitReceived(2)).containsExactly("a/1=replaced", "a/3=fits");
        }
    }

    private void change(MqttFixture server, int count) throws MqttException {
        try (var from = TestClient.connect(server.uri(), "from")) {
            for (int i = 0; i < count; i++) {
                String topic = List.of("a", "ab", "b", "温").get(random.nextInt(4))
                        + (random.nextInt(30) == 0
                                ? ""
                                : "/" + random.nextInt(40)
                                        + List.of("", "/x", "/" + "😀".repeat(60))
                                                .get(random.nextInt(3)));
                String body = random.nextInt(4) == 0 ? "" : Integer.toString(random.nextInt());
                from.retain(topic, body);
                model.put(topic, body);
            }
        }
        model.values().removeIf(String::isEmpty);
    }

    private void verify(MqttFixture server) throws MqttException {
        List<String> expected = new ArrayList<>();
        try (var reader = TestClient.connect(server.uri(), "reader")) {
            for (String filter : FILTERS) {
                reader.client.subscribe(filter, 0);
                model.forEach((topic, body) -> {
                    if (TopicFilter.of(filter).matches(topic)) {
                        expected.add(topic + "=" + body);
                    }
                });
            }
            reader.publish("end", "", 0);
            expected.add("end=");
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> reader.received.contains("end="));
            assertThat(reader.received).containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
