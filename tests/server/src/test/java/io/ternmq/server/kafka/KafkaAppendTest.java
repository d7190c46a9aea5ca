package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.kafka.api.ProduceApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the shard does with the batches of Kafka's producers: sequence numbers, timers and timestamps. */
@Tag("slow")
class KafkaAppendTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static KafkaSetup server;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = KafkaSetup.server(folder, 1);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, String value) {
        return new ProducerRecord<>(topic, 0, null, value.getBytes(UTF_8));
    }

    private static List<String> read(KafkaSetup from, String topic, String last) {
        List<String> values = new ArrayList<>();
        try (var consumer = from.consumer("auto.offset.reset=earliest")) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                            assertThat(record.headers().headers("tern-delay-ms"))
                                    .isEmpty();
                            values.add(new String(record.value(), UTF_8));
                        }
                        return values.contains(last);
                    });
        }
        return values;
    }

    @Test
    void batchMixesTimedAndOrdinaryRecords() throws Exception {
        try (var producer = server.producer("linger.ms=60000")) {
            List<Future<RecordMetadata>> results = new ArrayList<>();
            for (String value : List.of("1500", "a", "300", "300", "b", "c")) {
                var record = record("mixed", value);
                if (value.length() > 1) {
                    record.headers().add("tern-delay-ms", value.getBytes(UTF_8));
                }
                results.add(producer.send(record));
            }
            producer.flush();
            assertThat(results.get(1).get().hasOffset()).isFalse();
        }

        assertThat(read(server, "mixed", "1500")).containsExactly("a", "b", "c", "300", "300", "1500");
    }

    @Test
    void repeatedBatchIsStoredOnceWithItsTimers() throws Exception {
        try (var producer = server.producer();
                var client = new WireClient(server.kafkaPorts().get(0))) {
            producer.send(record("repeated", "first")).get();
            var plain = new SimpleRecord("plain".getBytes(UTF_8));
            assertThat(List.of(produce(client, 1, 0, plain), produce(client, 1, 0, plain)))
                    .containsOnly("NONE 1");
            assertThat(List.of(
                            produce(client, 1, 1, plain, timed("timed")), produce(client, 1, 1, plain, timed("timed"))))
                    .containsOnly("NONE " + Integer.MIN_VALUE);
            assertThat(produce(client, 1, 4, plain)).isEqualTo("OUT_OF_ORDER_SEQUENCE_NUMBER -1");
            assertThat(produce(client, 0, 3, plain)).isEqualTo("INVALID_PRODUCER_EPOCH -1");
            assertThat(produce(client, 1, 3, timed("last"))).isEqualTo("NONE " + Integer.MIN_VALUE);
        }

        assertThat(read(server, "repeated", "last")).containsExactly("first", "plain", "plain", "timed", "last");
    }

    @Test
    void aFirstBatchIsNeverOvertaken() throws Exception {
        var plain = new SimpleRecord("plain".getBytes(UTF_8));
        try (var producer = server.producer();
                var client = new WireClient(server.kafkaPorts().get(0));
                var reconnected = new WireClient(server.kafkaPorts().get(0))) {
            assertThat(produce(client, "overtaken", 0, 0, plain)).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION -1");
            producer.send(record("overtaken", "creates the topic")).get();

            assertThat(List.of(
                            produce(client, "overtaken", 0, 1, plain),
                            produce(client, "overtaken", 0, 2, plain),
                            produce(reconnected, "overtaken", 0, 3, plain)))
                    .containsOnly("NOT_LEADER_OR_FOLLOWER -1");
            assertThat(produce(client, "overtaken", 0, 0, plain)).isEqualTo("NONE 1");
            assertThat(produce(client, "overtaken", 0, 1, plain)).isEqualTo("NONE 2");
        }
    }

    @Test
    void anUnknownProducerResumesWithItsRetry() throws Exception {
        var plain = new SimpleRecord("plain".getBytes(UTF_8));
        try (var producer = server.producer();
                var client = new WireClient(server.kafkaPorts().get(0))) {
            producer.send(record("resumed", "creates the topic")).get();

            assertThat(List.of(produce(client, "resumed", 0, 8, plain), produce(client, "resumed", 0, 9, plain)))
                    .containsOnly("NOT_LEADER_OR_FOLLOWER -1");
            assertThat(List.of(produce(client, "resumed", 0, 8, plain), produce(client, "resumed", 0, 9, plain)))
                    .containsExactly("NONE 1", "NONE 2");
        }
    }

    @Test
    void aProducerGoesOnAfterItsStateIsGone() throws Exception {
        try (var producer = server.producer();
                Admin admin = Admin.create(server.clientSettings())) {
            producer.send(record("recreated", "old")).get();
            admin.deleteTopics(List.of("recreated")).all().get();
            admin.createTopics(List.of(new NewTopic("recreated", 1, (short) 1)))
                    .all()
                    .get();

            producer.send(record("recreated", "new")).get();
        }

        assertThat(read(server, "recreated", "new")).containsExactly("new");
    }

    private static SimpleRecord timed(String value) {
        return new SimpleRecord(
                0, null, value.getBytes(UTF_8), new Header[] {new RecordHeader("tern-delay-ms", "200".getBytes(UTF_8))
                });
    }

    /** Returns the error and the base offset. */
    private static String produce(WireClient client, int epoch, int sequence, SimpleRecord... records)
            throws IOException {
        return produce(client, "repeated", epoch, sequence, records);
    }

    private static String produce(WireClient client, String name, int epoch, int sequence, SimpleRecord... records)
            throws IOException {
        ByteBuffer batch = MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) epoch, sequence, records)
                .buffer();
        var topic = new ProduceApi.TopicData(name, List.of(new ProduceApi.PartitionData(0, batch)));
        var result = client.call(ProduceApi.API, 9, new ProduceApi.Request(null, (short) -1, 30_000, List.of(topic)))
                .responses()
                .get(0)
                .partitionResponses()
                .get(0);
        return result.errorCode() + " " + result.baseOffset();
    }

    @Test
    void offsetsAreFoundByUnorderedTimestamps() throws Exception {
        Random random = new Random(3);
        long[] timestamps =
                LongStream.range(0, 10_000).map(i -> i + random.nextInt(900)).toArray();
        timestamps[8_000] = 50_000;
        timestamps[9_000] = 50_000;
        try (var producer = server.producer();
                Admin admin = Admin.create(server.clientSettings())) {
            for (long timestamp : timestamps) {
                var _ = producer.send(new ProducerRecord<>("times", 0, timestamp, null, new byte[1]));
            }
            producer.flush();

            for (long wanted : new long[] {5_000, 0, 7_000, 300, 20_000, 50_001, 6_000}) {
                long expected = IntStream.range(0, timestamps.length)
                        .filter(i -> timestamps[i] >= wanted)
                        .findFirst()
                        .orElse(-1);
                assertThat(offset(admin, OffsetSpec.forTimestamp(wanted))).isEqualTo(expected);
            }
            assertThat(offset(admin, OffsetSpec.maxTimestamp())).isEqualTo(8_000);
            producer.send(new ProducerRecord<>("times", 0, 60_000L, null, new byte[1]))
                    .get();
            assertThat(offset(admin, OffsetSpec.maxTimestamp())).isEqualTo(10_000);
        }
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        var partition = new TopicPartition("times", 0);
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    @Test
    @Tag("soak")
    void failoverStoresEachRecordOnceAndInOrder(@TempDir Path folder) throws Exception {
        List<String> values =
                IntStream.range(0, 3_000).mapToObj(Integer::toString).toList();
        try (KafkaSetup cluster = KafkaSetup.cluster(folder, 1);
                var producer = cluster.producer("batch.size=200")) {
            producer.send(record("failover", "first")).get();
            var results = values.stream()
                    .map(value -> producer.send(record("failover", value)))
                    .toList();
            results.get(100).get();
            cluster.stop(producer.partitionsFor("failover").get(0).leader().port());

            for (int i = 0; i < values.size(); i++) {
                assertThat(results.get(i).get().offset()).isEqualTo(i + 1L);
            }
            assertThat(read(cluster, "failover", "2999").stream().skip(1)).isEqualTo(values);
        }
    }
}
