package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.TernMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names that Kafka accepts, in its clients and in the other interfaces. */
@Tag("slow")
class KafkaNamesTest {
    private static final String TOPIC = "a.".repeat(124) + "z";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final String LONG_GROUP = "订单/".repeat(48);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private ServerFixture server;
    private HttpApi api;
    private Admin admin;

    private void start() throws IOException {
        server = ServerFixture.start(
                folder,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "server.shards=2",
                "broker.port=" + NodePorts.find(1).get(0));
        api = new HttpApi(server.server().httpPorts().get(0), "");
        admin = Admin.create(settings());
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    private Map<String, Object> settings() {
        return new HashMap<>(
                Map.of("bootstrap.servers", "127.0.0.1:" + server.server().kafkaPort()));
    }

    private KafkaConsumer<String, String> consumer(String group) {
        Map<String, Object> settings = settings();
        settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "group.protocol", "consumer"));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private List<String> groups() throws Exception {
        return admin.listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private void createAndSend() throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
        try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, 0, "key", "value")).get();
        }
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Test
    void groupsKeepTheirNamesAndOffsetsAcrossARestart() throws Exception {
        List<String> names = List.of("team/app", "east,west", " padded ", "two\nlines", "..", "100%", "*", LONG_GROUP);
        start();
        createAndSend();
        for (String group : names) {
            admin.alterConsumerGroupOffsets(group, Map.of(FIRST, new OffsetAndMetadata(0, group)))
                    .all()
                    .get();
        }
        stop();
        start();

        assertThat(groups()).containsAll(names);
        assertThat(admin.listTopics().names().get()).contains(TOPIC);
        for (String group : names) {
            assertThat(offsets(group).get(FIRST).metadata()).isEqualTo(group);
        }
        for (JsonNode group : api.get("groups").get("items")) {
            String shown = group.get("name").asText();
            assertThat(api.get("groups/" + encoded(shown)).get("name").asText())
                    .isEqualTo(shown)
                    .doesNotContain("\n");
        }
        try (var consumer = consumer("team/app")) {
            consumer.subscribe(List.of(TOPIC));
            assertThat(consumer.poll(PATIENCE).records(TOPIC)).hasSize(1);
            assertThat(admin.describeConsumerGroups(List.of("team/app"))
                            .all()
                            .get()
                            .get("team/app")
                            .members())
                    .hasSize(1);
        }
        try (TernMQ mq = PatientClient.open("tern://" + server.address());
                var receiver = mq.receiver("java " + LONG_GROUP, TOPIC).open()) {
            assertThat(receiver.receive(1, PATIENCE, Duration.ofSeconds(20)))
                    .singleElement()
                    .matches(lease -> lease.message().topic().equals(TOPIC));
        }
        admin.deleteConsumerGroups(names).all().get();
        assertThat(groups()).doesNotContainAnyElementsOf(names);
    }

    @Test
    void deadLettersMetricsAndDefinitionsHaveTheSameNames() throws Exception {
        start();
        createAndSend();
        for (String group : List.of("my team/\"app\"\\<b>", LONG_GROUP)) {
            String path = "groups/" + encoded(group);
            api.text("PUT", path, "{\"retriesMax\": 0}");
            JsonNode taken =
                    api.json("POST", path + "/take?wait=30s&topic=" + TOPIC, "").at("/items/0");
            assertThat(taken.at("/message/topic").asText()).isEqualTo(TOPIC);
            api.text("POST", "leases/" + taken.get("lease").asText() + "/give-back", "");

            await().atMost(PATIENCE)
                    .until(() ->
                            api.get("dead-letters").findValuesAsText("group").contains(group));
            assertThat(api.get("topics/" + encoded("%DLQ%" + group) + "/messages")
                            .findValuesAsText("body"))
                    .containsExactly("value");
            assertThat(api.get("definitions").findValuesAsText("name")).contains(group, TOPIC);
        }
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(api.text("GET", "/metrics", "")).contains("subject=\"my team/\\\"app\\\"\\\\<b>\""));
        assertThat(api.text("GET", "problems", "")).contains("my team/").doesNotContain("%2F");
        api.text("POST", "definitions", api.text("GET", "definitions", ""));
        assertThat(api.text("GET", "/metrics", ""))
                .contains("group=\"my team/\\\"app\\\"\\\\<b>\"", TOPIC)
                .doesNotContain("%2F");
        assertThat(api.send("GET", "groups/no%2Fsuch", "").body()).contains("no/such");
    }
}
