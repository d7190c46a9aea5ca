package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.protocol.state.StateKind;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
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

@Tag("slow")
class KafkaGroupExpiryTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private ServerFixture server;
    private HttpApi api;
    private Admin admin;

    private void start(String setting) throws IOException {
        server = ServerFixture.start(
                folder,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "server.shards=2",
                "broker.port=" + NodePorts.find(1).get(0),
                setting);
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

    /** Leaves the group no backlog after one {@link #send}. */
    private void commit(String group) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group, Map.of(FIRST, new OffsetAndMetadata(0), SECOND, new OffsetAndMetadata(1)))
                .all()
                .get();
    }

    private void send() throws Exception {
        try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", 1, "key", "value")).get();
        }
    }

    private void awaitExpiry(String group) {
        await().atMost(PATIENCE)
                .until(() -> !groups().contains(group) && offsets(group).isEmpty());
    }

    @Test
    void onlyGroupsThatNobodyElseReliesOnExpire() throws Exception {
        start("kafka.offsets-retention=7d");
        admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
        List<String> kept = List.of("polled", "taken-over", "configured");
        send();
        commit("polled");
        api.text("POST", "groups/polled/take?topic=orders", ""); // finds nothing, and so moves no offset
        api.text("POST", "groups/taken-over/take?topic=orders&wait=30s", "");
        commit("taken-over");
        api.text("PUT", "groups/configured", "{\"retriesMax\": 3}");
        commit("configured");
        commit("unused");
        stop();
        start("kafka.offsets-retention=1s");
        awaitExpiry("unused");

        try (var member = consumer("active")) {
            member.subscribe(List.of("orders"));
            assertThat(member.poll(PATIENCE)).hasSize(1);
            member.commitSync();
            commit("later");
            awaitExpiry("later");
            assertThat(offsets("active")).containsKey(SECOND);
        }
        awaitExpiry("active");
        for (String group : kept) {
            assertThat(offsets(group)).as(group).containsKeys(FIRST, SECOND);
        }
        assertThat(api.text("GET", "topics?all=true", "")).doesNotContain("%RETRY%unused");
    }

    @Test
    void aBacklogOutlastsTheGroupsTimeUnlessTheGroupHasNeverCommitted() throws Exception {
        start("kafka.offsets-retention=1s");
        api.text("PUT", "topics/orders", "{\"partitions\": 1}");
        send();
        admin.alterConsumerGroupOffsets("behind", Map.of(FIRST, new OffsetAndMetadata(0)))
                .all()
                .get();
        admin.alterConsumerGroupOffsets("done", Map.of(SECOND, new OffsetAndMetadata(1)))
                .all()
                .get();

        look("looking");

        awaitExpiry("done");
        awaitExpiry("looking");

        assertThat(offsets("behind")).containsKey(FIRST);
    }

    @Test
    void aGroupThatHasNeverCommittedHoldsNothingSoonAfterItsLastMemberHasLeft() throws Exception {
        start("group.temporary-timeout=1s");
        api.text("PUT", "topics/orders", "{\"partitions\": 1}");
        api.text("PUT", "groups/configured", "{\"retriesMax\": 3}");
        send();
        look("configured");
        commit("committed");

        look("looking");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(server.state().firstNames(StateKind.SUBSCRIPTION))
                        .containsExactly("configured"));
        assertThat(offsets("committed")).containsKeys(FIRST, SECOND);
    }

    @Test
    void aDeclaredGroupStartsAtTheFirstRecordWhateverItsConsumerAsksFor() throws Exception {
        start("kafka.offsets-retention=7d");
        api.text("PUT", "groups/declared", "{\"topics\": [\"orders\"]}");
        api.text("PUT", "topics/orders", "{\"partitions\": 1}");
        send();
        Map<String, Object> settings = settings();
        settings.putAll(Map.of("group.id", "declared", "auto.offset.reset", "latest"));

        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("orders"));
            assertThat(member.poll(PATIENCE)).hasSize(1);
        }
    }

    /** Reads a record without committing, as the console consumer does. */
    private void look(String group) {
        Map<String, Object> settings = settings();
        settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("orders"));
            assertThat(member.poll(PATIENCE)).hasSize(1);
        }
    }

    @Test
    void theOffsetsOfATopicThatTheMembersHaveLeftExpire() throws Exception {
        start("kafka.offsets-retention=1s");
        var subscribed = new TopicPartition("shop.invoices", 0);
        admin.createTopics(
                        List.of(new NewTopic("orders", 2, (short) 1), new NewTopic(subscribed.topic(), 1, (short) 1)))
                .all()
                .get();
        for (String protocol : List.of("classic", "consumer")) {
            Map<String, Object> settings = settings();
            settings.putAll(Map.of("group.id", protocol, "group.protocol", protocol, "enable.auto.commit", false));
            try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(List.of(subscribed.topic()));
                await().atMost(PATIENCE).pollInSameThread().until(() -> {
                    member.poll(Duration.ofMillis(50));
                    return !member.assignment().isEmpty();
                });
                var start = new OffsetAndMetadata(0);
                member.commitSync(Map.of(subscribed, start, FIRST, start, SECOND, start));

                await().atMost(PATIENCE).until(() -> offsets(protocol).size() < 2);

                assertThat(offsets(protocol)).containsOnlyKeys(subscribed);
            }
        }
    }
}
