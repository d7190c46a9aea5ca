package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.server.PatientClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's topic settings read back as they were set, and hold for Kafka's clients and for ours. */
@Tag("slow")
class KafkaTopicSettingsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static KafkaSetup server;
    private static Admin admin;
    private static TernMQ mq;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = KafkaSetup.server(folder, 1);
        admin = Admin.create(server.clientSettings());
        mq = PatientClient.open(server.url());
    }

    @AfterAll
    static void stop() {
        mq.close();
        admin.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact", "compact,delete", "delete,compact"})
    void everySettingReadsBackAndOutlastsAChangeOfThePolicy(String policy) throws Exception {
        String topic = policy.replace(',', '-');
        Map<String, String> settings = new HashMap<>();
        TopicSetting.in(TopicSetting.Scope.KAFKA)
                .forEach(setting -> settings.put(setting.key(), setting.value(Map.of())));
        settings.replaceAll((name, value) -> value.isEmpty() ? "0:1,1:2" : value);
        settings.putAll(Map.of("cleanup.policy", policy, "retention.ms", Long.toString(Long.MAX_VALUE)));
        create(admin, topic, settings);
        assertThat(own(admin, topic)).isEqualTo(settings);

        Map<String, String> stored = attributes(topic);
        set(admin, topic, settings);
        assertThat(attributes(topic)).isEqualTo(stored);

        for (String next : List.of("compact", "compact,delete")) {
            set(admin, topic, Map.of("cleanup.policy", next));
            settings.put("cleanup.policy", next);
            assertThat(own(admin, topic)).isEqualTo(settings);
        }
        assertThat(attributes(topic)).containsEntry("retention.time", "forever");
    }

    @Test
    void aSizeAboveTheServersLimitReadsBackAsThatLimit(@TempDir Path data) throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "large");
        try (var own = KafkaSetup.server(data, 1, "kafka.message-size-max=6MiB");
                Admin client = Admin.create(own.clientSettings());
                var producer = own.producer("max.request.size=10485760")) {
            create(client, topic.name(), Map.of("max.message.bytes", "10485760"));
            Callable<String> shown = () -> client.describeConfigs(List.of(topic))
                    .all()
                    .get()
                    .get(topic)
                    .get("max.message.bytes")
                    .value();
            var record = new ProducerRecord<byte[], byte[]>(topic.name(), new byte[5_000_000]);

            assertThat(shown.call()).isEqualTo("6291456");
            assertThat(producer.send(record).get().offset()).isZero();
        }
    }

    @Test
    void aServerWithTooLittleMemoryForLargeRecordsDoesNotStart(@TempDir Path data) {
        assertThatThrownBy(
                        () -> KafkaSetup.server(data, 1, "kafka.message-size-max=16MiB", "memory.budget-size=200MiB"))
                .hasMessageContaining("kafka.message-size-max: needs a memory budget of 256 MiB");
    }

    @Test
    void retentionIsOneSettingUnderBothNames() throws Exception {
        mq.admin().putTopic("both", 1, Map.of("cleanup.policy", "compact,delete", "retention.time", "1h"));
        set(admin, "both", Map.of("cleanup.policy", "compact"));
        mq.admin().putTopic("both", 1, Map.of("cleanup.policy", "delete"));
        assertThat(attributes("both")).containsEntry("retention.time", "1h");

        mq.admin().putTopic("both", 1, Map.of("retention.time", "2h"));
        assertThat(own(admin, "both")).containsEntry("retention.ms", "7200000");
        set(admin, "both", Map.of("retention.ms", "60000"));
        mq.admin().putTopic("both", 1, Map.of("retention.time", ""));
        assertThat(own(admin, "both")).containsOnlyKeys("cleanup.policy");
    }

    @Test
    void sizesAndTimestampsAreLimited() throws Exception {
        create(admin, "small", Map.of("max.message.bytes", "1000", "message.timestamp.before.max.ms", "3600000"));
        var large = new ProducerRecord<byte[], byte[]>("small", new byte[2_000]);
        try (var plain = server.producer();
                var compressing = server.producer("compression.type=gzip")) {
            assertThatThrownBy(plain.send(large)::get).hasCauseInstanceOf(RecordTooLargeException.class);
            assertThatThrownBy(plain.send(new ProducerRecord<>("small", 0, 5L, null, new byte[1]))::get)
                    .hasMessageContaining("timestamp: 5");
            assertThatThrownBy(() -> mq.send(Message.to("small").body(new byte[2_000])))
                    .hasMessageContaining("max.message.bytes");
            assertThat(compressing.send(large).get().offset()).isZero();
        }
    }

    @Test
    void eachRecordKeepsTheTimestampTypeThatItWasStoredWith() throws Exception {
        create(admin, "stamped", Map.of());
        List<Long> timestamps = new ArrayList<>();
        try (var producer = server.producer()) {
            for (String type : List.of("CreateTime", "LogAppendTime", "CreateTime", "LogAppendTime", "LogAppendTime")) {
                set(admin, "stamped", Map.of("message.timestamp.type", type));
                timestamps.add(producer.send(new ProducerRecord<>("stamped", 0, 5L, null, new byte[1]))
                        .get()
                        .timestamp());
            }
        }
        mq.send(Message.to("stamped").body("ours"));

        var records = read(server, "stamped");
        assertThat(records)
                .map(record -> record.timestampType() == TimestampType.LOG_APPEND_TIME)
                .containsExactly(false, true, false, true, true, true);
        assertThat(records.subList(0, 5)).map(ConsumerRecord::timestamp).isEqualTo(timestamps);
        assertThat(timestamps).map(timestamp -> timestamp > 5).containsExactly(false, true, false, true, true);
    }

    @Test
    @Tag("soak")
    void aClusterListsItsReplicasAndStaysCompactedWithoutItsLeader(@TempDir Path folder) throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 1);
                Admin client = Admin.create(cluster.clientSettings())) {
            create(
                    client,
                    "table",
                    Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1", "min.insync.replicas", "2"));
            assertThatThrownBy(() -> set(client, "table", Map.of("min.insync.replicas", "3")))
                    .hasMessageContaining("at most 2");
            try (TernMQ own = PatientClient.open(cluster.url())) {
                assertThatThrownBy(() -> own.admin().putTopic("table", 1, Map.of("min.insync.replicas", "3")))
                        .hasMessageContaining("at most 2");
            }
            try (var producer = cluster.producer()) {
                for (int i = 0; i < 100; i++) {
                    var _ = producer.send(
                            new ProducerRecord<>("table", new byte[] {(byte) (i % 2)}, i == 99 ? null : new byte[1]));
                }
            }
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> read(cluster, "table").size() == 2);
            var tool = new ToolCalls(cluster, client, "inspected");
            tool.prepare();
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> tool.run("log-dirs quorum reassign reassignments groups-v0"));
            Node leader = awaitInSync(client, 3).leader();

            cluster.stop(leader.port());

            assertThat(awaitInSync(client, 2).replicas())
                    .map(Node::id)
                    .hasSize(3)
                    .contains(leader.id());
            assertThat(read(cluster, "table")).map(ConsumerRecord::offset).containsExactly(98L, 99L);
        }
    }

    private static TopicPartitionInfo awaitInSync(Admin client, int count) {
        return await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> client.describeTopics(List.of("table"))
                                .allTopicNames()
                                .get()
                                .get("table")
                                .partitions()
                                .get(0),
                        partition ->
                                partition.leader() != null && partition.isr().size() == count);
    }

    private static List<ConsumerRecord<byte[], byte[]>> read(KafkaSetup setup, String topic) {
        var partition = new TopicPartition(topic, 0);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (var consumer = setup.consumer("auto.offset.reset=earliest", "fetch.max.wait.ms=10")) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return consumer.position(partition) >= end;
            });
        }
        return records;
    }

    private static void create(Admin client, String topic, Map<String, String> settings) throws Exception {
        client.createTopics(List.of(new NewTopic(topic, 1, (short) -1).configs(settings)))
                .all()
                .get();
    }

    private static void set(Admin client, String topic, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach((name, value) ->
                changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
        client.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
                .all()
                .get();
    }

    private static Map<String, String> own(Admin client, String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return client.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    private static Map<String, String> attributes(String topic) {
        return mq.admin().topicSettings(topic).orElseThrow().attributes();
    }
}
