package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's steps for a move from Kafka, with the settings as they are written there. */
@Tag("soak")
class MirrorMakerTest {
    private static final Path PAGE = Path.of("..", "..", "..", "docs", "learn", "migrating-from-kafka.md");
    private static final String TOPIC = "shop.orders";
    private static final String GROUP = "connect-warehouse";
    private static final String LARGE = "large.replica";
    private static final String QUIET = "quiet";
    private static final String TABLE = "table";
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 60;
    private static final int FIRST = 10;

    @Test
    void recordsSettingsAndConsumerOffsetsMove(@TempDir Path folder) throws Exception {
        var target = new KafkaClients(KafkaServers.address());
        try (RealKafka kafka = RealKafka.start(folder);
                Admin admin = target.admin()) {
            var source = new KafkaClients(kafka.address());
            fill(source);
            fillUnusual(source);
            String settings = Pattern.compile("(?s)```properties\\n(.*?)```")
                    .matcher(Files.readString(PAGE))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1)
                    .replace("old-kafka:9092", source.address())
                    .replace("ternmq:9092", target.address());
            Path file = Files.writeString(
                    folder.resolve("mirror.properties"), settings + "tern.plugin.discovery=service_load\n");
            Process mirror = ClientProcesses.startConnect(
                    "mirror.MirrorMaker", Path.of("target", "mirror-maker.log"), file.toString(), "--clusters", "tern");
            try {
                Waiting.within(Duration.ofMinutes(6))
                        .untilAsserted(() -> assertThat(target.readAll(TOPIC)).hasSize(PARTITIONS * (RECORDS - FIRST)));
                Waiting.soon()
                        .untilAsserted(() -> assertThat(admin.listConsumerGroupOffsets(GROUP)
                                        .partitionsToOffsetAndMetadata()
                                        .get()
                                        .values())
                                .hasSize(PARTITIONS)
                                .allMatch(committed -> committed.offset() == RECORDS - FIRST));
                Waiting.soon().untilAsserted(() -> {
                    assertThat(target.readAll(LARGE)).hasSize(1);
                    assertThat(target.readAll(TABLE))
                            .extracting(ConsumerRecord::value)
                            .endsWith("last");
                });
            } finally {
                mirror.destroyForcibly().onExit().join();
            }
            assertThat(verify(1, file.toString()))
                    .contains("message.timestamp.type of " + LARGE, GROUP + " in quiet-0: none");
            assertThat(verify(0, file.toString(), "--complete")).contains("to LogAppendTime");
            assertThat(verify(0, file.toString())).contains("4 topics, 153 records, 2 groups: 0 differences");
            assertThat(admin.listConsumerGroupOffsets("lagging")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(7L);
            try (var producer = source.producer()) {
                for (String topic : List.of(QUIET, TABLE)) {
                    producer.send(new ProducerRecord<>(topic, "a", "not copied"))
                            .get();
                }
            }
            assertThat(verify(1, file.toString(), "--complete"))
                    .contains("quiet-0: TernMQ lacks", "table-0: TernMQ lacks");

            assertThat(describe(target.readAll(TOPIC)))
                    .containsExactlyInAnyOrderElementsOf(describe(source.readAll(TOPIC)));
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            assertThat(admin.describeConfigs(List.of(resource))
                            .all()
                            .get()
                            .get(resource)
                            .get("retention.ms")
                            .value())
                    .isEqualTo("-1");
            try (var producer = target.producer()) {
                producer.send(new ProducerRecord<>(TOPIC, "after the move")).get();
            }
            try (var consumer = target.consumer("group.id", GROUP)) {
                consumer.subscribe(List.of(TOPIC));
                assertThat(consumer.poll(Duration.ofMinutes(1)))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("after the move");
            }
        }
    }

    private static String verify(int status, String... arguments) throws Exception {
        String program =
                PAGE.resolveSibling("../../deploy/kafka/VerifyMigration.java").toString();
        ProgramRun run = ProgramRun.of(ClientProcesses.java(ClientProcesses.CLASS_PATH, program, List.of(arguments)));
        assertThat(run.status()).as(run.output()).isEqualTo(status);
        return run.output();
    }

    /** Adds what MirrorMaker's defaults leave behind, an aborted record, and a compacted topic. */
    private static void fillUnusual(KafkaClients source) throws Exception {
        try (Admin admin = source.admin();
                var producer = source.producer("max.request.size", "3000000", "transactional.id", "filler")) {
            admin.createTopics(List.of(
                            new NewTopic(QUIET, 1, (short) 1),
                            new NewTopic(TABLE, 1, (short) 1).configs(Map.of("cleanup.policy", "compact")),
                            new NewTopic(LARGE, 1, (short) 1)
                                    .configs(Map.of(
                                            "max.message.bytes",
                                            "3000000",
                                            "message.timestamp.type",
                                            "LogAppendTime"))))
                    .all()
                    .get();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(LARGE, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(LARGE, "x".repeat(1_500_000))).get();
            producer.send(new ProducerRecord<>(TABLE, "a", "first")).get();
            producer.send(new ProducerRecord<>(TABLE, "b", null)).get();
            producer.send(new ProducerRecord<>(TABLE, "a", "last")).get();
            producer.commitTransaction();
            admin.alterConsumerGroupOffsets(GROUP, Map.of(new TopicPartition(QUIET, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets(
                            "lagging", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(FIRST + 7)))
                    .all()
                    .get();
        }
    }

    /** Deletes the oldest records, so that the offsets differ between the two servers. */
    private static void fill(KafkaClients source) throws Exception {
        try (Admin admin = source.admin();
                var producer = source.producer()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)
                            .configs(Map.of("retention.ms", "-1", "segment.bytes", "10485760"))))
                    .all()
                    .get();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                for (int i = 0; i < RECORDS; i++) {
                    var record = new ProducerRecord<>(TOPIC, partition, "key-" + i, Integer.toString(i));
                    record.headers().add("trace", new byte[] {(byte) i, -1});
                    producer.send(record).get();
                }
                var place = new TopicPartition(TOPIC, partition);
                admin.deleteRecords(Map.of(place, RecordsToDelete.beforeOffset(FIRST)))
                        .all()
                        .get();
                admin.alterConsumerGroupOffsets(GROUP, Map.of(place, new OffsetAndMetadata(RECORDS)))
                        .all()
                        .get();
            }
        }
    }

    private static List<String> describe(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(record -> List.of(
                                record.partition(), record.timestamp(), record.key(), record.value(), record.headers())
                        .toString())
                .toList();
    }
}
