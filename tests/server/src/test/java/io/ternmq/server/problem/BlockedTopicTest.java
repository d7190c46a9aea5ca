package io.ternmq.server.problem;

import static io.ternmq.admin.problem.ProblemKind.TOPIC_BLOCKED;
import static io.ternmq.server.MqttPackets.CONNACK;
import static io.ternmq.server.MqttPackets.CONNECT;
import static io.ternmq.server.MqttPackets.PUBLISH;
import static io.ternmq.server.MqttPackets.SUBACK;
import static io.ternmq.server.MqttPackets.SUBSCRIBE;
import static io.ternmq.server.MqttPackets.packet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.server.MqttPackets;
import io.ternmq.server.MqttPackets.Answer;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BlockedTopicTest {
    @TempDir
    private Path folder;

    @Test
    void aLowDiskRejectsSendsToTheTopicOfAForgottenGroupAndNoOthers() throws Exception {
        String[] settings = Stream.concat(Stream.of(SmallDisk.SETTINGS), Stream.of("log.retention-time=1s"))
                .toArray(String[]::new);
        try (var lines = new ProblemLines();
                var disk = new SmallDisk(folder.resolve("disk"));
                var server = ServerFixture.start(disk.data(), settings);
                TernMQ mq = TernMQ.open("tern://" + server.address())) {
            ProblemViews views = ProblemViews.of(server, lines);
            mq.admin().putTopic("orders", 1);
            mq.admin().configureGroup("forgotten", group -> group);
            mq.admin().reset("forgotten", "orders", Instant.EPOCH);
            Producer producer = mq.producer().attempts(1).open();
            byte[] body = new byte[500_000];
            new Random(1).nextBytes(body);
            for (int i = 0; i < 12; i++) {
                producer.send(Message.to("orders").body(body));
            }
            disk.leaveFree(28);
            views.awaitBegin(TOPIC_BLOCKED);

            String reason = "the group 'forgotten' has not consumed";
            assertThatThrownBy(() -> producer.send(Message.to("orders").body("now")))
                    .hasMessageContaining(reason);
            assertThatThrownBy(() ->
                            producer.send(Message.to("orders").body("later").delay(Duration.ofHours(1))))
                    .hasMessageContaining(reason);
            var overHttp = new CommandRun();
            assertThat(views.run(overHttp, "pub orders --body now", true)).isOne();
            assertThat(overHttp.err()).contains(reason);
            Map<String, Object> kafka = Map.of(
                    "bootstrap.servers", "127.0.0.1:" + server.server().kafkaPort(), "enable.idempotence", false);
            try (var other = new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
                assertThatThrownBy(() -> other.send(new ProducerRecord<>("orders", "now"))
                                .get())
                        .hasMessageContaining(reason);
                other.send(new ProducerRecord<>("invoices", "accepted")).get();
            }
            assertThat(views.http().get("topics/orders").get("messages").intValue())
                    .isEqualTo(12);

            views.tern("group delete forgotten");
            views.awaitEnd(TOPIC_BLOCKED);
            producer.send(Message.to("orders").body("accepted"));
        }
    }

    @Test
    void aTopicThatAnMqttSessionHoldsNamesItAndAcknowledgesNoPublish() throws Exception {
        String[] settings = Stream.concat(Stream.of(SmallDisk.SETTINGS), Stream.of("mqtt.drop-forbidden=true"))
                .toArray(String[]::new);
        try (var lines = new ProblemLines();
                var disk = new SmallDisk(folder.resolve("disk"));
                var server = ServerFixture.start(disk.data(), settings);
                TernMQ mq = TernMQ.open("tern://" + server.address())) {
            ProblemViews views = ProblemViews.of(server, lines);
            int port = server.server().mqttPorts().getFirst();
            mq.admin().putTopic("meters", 1);
            try (var client = new MqttPackets(port, 60_000)) {
                client.send(packet(CONNECT, "MQTT", 4, 0, 0, 0, "backend"));
                client.send(packet(SUBSCRIBE, 0, 1, "meters/#", 1));
                assertThat(List.of(client.answer(), client.answer()))
                        .containsExactly(new Answer(CONNACK, 0), new Answer(SUBACK, 1));
            }
            Producer producer = mq.producer().attempts(1).open();
            byte[] body = new byte[500_000];
            new Random(1).nextBytes(body);
            for (int i = 0; i < 12; i++) {
                producer.send(Message.to("meters").body(body));
            }
            StateTable metadata = server.state();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> HomeRows.queuedTopics(metadata).includes("meters"));
            views.http().text("PUT", "settings/log.retention-time", "{\"value\": \"1s\"}");
            disk.leaveFree(28);
            views.awaitBegin(TOPIC_BLOCKED);

            String reason = "the MQTT session 'backend' holds back";
            assertThat(views.http().text("GET", "problems", "")).contains(reason);
            assertThatThrownBy(() -> producer.send(Message.to("meters").body("now")))
                    .hasMessageContaining(reason);
            try (var client = new MqttPackets(port, 60_000)) {
                client.send(packet(CONNECT, "MQTT", 4, 2, 0, 0, "old"));
                client.send(packet(PUBLISH | 2, "meters/7", 0, 1));
                assertThat(List.of(client.answer(), client.answer()))
                        .containsExactly(new Answer(CONNACK, 0), new Answer(0, 0));
            }
            var overMqtt5 = new CommandRun();
            assertThat(overMqtt5.run("pub", "meters/7", "--body=now", "--qos=1", "--connect=mqtt://127.0.0.1:" + port))
                    .isOne();
            assertThat(overMqtt5.err()).contains(reason);

            views.tern("mqtt delete-session backend");
            views.awaitEnd(TOPIC_BLOCKED);
            producer.send(Message.to("meters").body("accepted"));
        }
    }
}
