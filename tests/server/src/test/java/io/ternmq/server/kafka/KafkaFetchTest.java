package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.kafka.api.FetchApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.server.PatientClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a fetch returns from compacted partitions, and from more data than fits into one response. */
@Tag("slow")
class KafkaFetchTest {
    @TempDir
    Path folder;

    private static void create(KafkaSetup server, int partitions, String policy) throws Exception {
        try (Admin admin = Admin.create(server.clientSettings())) {
            admin.createTopics(List.of(
                            new NewTopic("table", partitions, (short) 1).configs(Map.of("cleanup.policy", policy))))
                    .all()
                    .get();
        }
    }

    private static List<FetchApi.PartitionData> fetch(WireClient client, List<Integer> partitions, int bytesMax)
            throws IOException {
        var wanted = partitions.stream()
                .map(partition -> new FetchApi.WantedPartition(partition, -1, 0, -1, -1, 1 << 20))
                .toList();
        var request = new FetchApi.Request(
                -1, 0, 1, bytesMax, (byte) 0, 0, -1, List.of(new FetchApi.WantedTopic("table", wanted)), List.of(), "");
        return client.call(FetchApi.API, 12, request).responses().get(0).partitions();
    }

    @Test
    void compactionKeepsTheStartOffset() throws Exception {
        try (var server = KafkaSetup.server(
                        folder, 1, "log.retention-time=1s", "log.segment-size=256KiB", "log.checkpoint-interval=1s");
                var producer = server.producer();
                var consumer = server.consumer();
                var client = new WireClient(server.kafkaPorts().get(0))) {
            create(server, 1, "compact");
            var partition = new TopicPartition("table", 0);
            for (int i = 0; i < 3_000; i++) {
                var _ = producer.send(new ProducerRecord<>("table", new byte[] {1}, new byte[1]));
            }
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        producer.send(new ProducerRecord<>("table", new byte[] {2}, new byte[150_000]))
                                .get();
                        return consumer.offsetsForTimes(Map.of(partition, 0L))
                                        .get(partition)
                                        .offset()
                                > 0;
                    });

            FetchApi.PartitionData data = fetch(client, List.of(0), 1_000).get(0);

            assertThat(data.errorCode()).isEqualTo(KafkaError.NONE);
            assertThat(data.logStartOffset()).isZero();
            assertThat(MemoryRecords.readableRecords(data.records().join())
                            .records()
                            .iterator()
                            .next()
                            .offset())
                    .isPositive();
            assertThat(consumer.beginningOffsets(List.of(partition)).values()).containsExactly(0L);
        }
    }

    /** Describes what a fetch of partition 0 returns: each record's offset, and a marker's type. */
    private static List<String> offsets(WireClient client, long offset, int bytesMax, int isolation, int version)
            throws IOException {
        var wanted = List.of(new FetchApi.WantedPartition(0, -1, offset, -1, -1, bytesMax));
        var request = new FetchApi.Request(
                -1,
                0,
                1,
                bytesMax,
                (byte) isolation,
                0,
                -1,
                List.of(new FetchApi.WantedTopic("table", wanted)),
                List.of(),
                "");
        var data = client.call(FetchApi.API, version, request)
                .responses()
                .get(0)
                .partitions()
                .get(0);
        List<String> offsets = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(data.records().join()).batches()) {
            batch.ensureValid();
            assertThat(batch.countOrNull()).isPositive();
            for (var record : batch) {
                String type = !batch.isControlBatch() ? "" : record.key().getInt() == 1 ? " commit" : " abort";
                offsets.add(record.offset()
                        + (batch.isControlBatch() && batch.producerId() < 0 ? " gap to " + batch.nextOffset() : type));
            }
        }
        return offsets;
    }

    private static void compactAtOnce(KafkaSetup server) throws Exception {
        try (Admin admin = Admin.create(server.clientSettings())) {
            var changes = Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0")
                    .entrySet()
                    .stream()
                    .map(setting -> new AlterConfigOp(
                            new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                    .toList();
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "table"), changes))
                    .all()
                    .get();
        }
    }

    @Test
    void eachMarkerIsAControlBatchWithItsOutcome() throws Exception {
        try (var server = KafkaSetup.server(folder, 1);
                var first = server.producer("transactional.id=first");
                var second = server.producer("transactional.id=second");
                var client = new WireClient(server.kafkaPorts().get(0))) {
            create(server, 1, "delete");
            for (var producer : List.of(first, second)) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("table", new byte[1])).get();
            }
            first.commitTransaction();
            second.abortTransaction();
            first.beginTransaction();
            first.send(new ProducerRecord<>("table", new byte[1])).get();

            List<String> all = List.of("0", "1", "2 commit", "3 abort", "4");
            assertThat(offsets(client, 0, 10_000, 0, 12)).isEqualTo(all);
            assertThat(offsets(client, 0, 10_000, 1, 12)).containsExactly("0", "2 commit", "3 abort");
            for (int offset = 0; offset < all.size(); offset++) {
                assertThat(offsets(client, offset, 1, 0, 4)).containsExactly(all.get(offset));
            }
        }
    }

    @Test
    void oneFetchCrossesACompactedGapAndItsMarkers() throws Exception {
        try (var server = KafkaSetup.server(folder, 1);
                var plain = server.producer("batch.size=200000", "linger.ms=1000");
                var transactional = server.producer("transactional.id=first");
                var client = new WireClient(server.kafkaPorts().get(0))) {
            create(server, 1, "delete");
            var update = new ProducerRecord<>("table", new byte[] {'k'}, new byte[1]);
            for (int i = 0; i < 80_000; i++) {
                var _ = plain.send(update);
            }
            plain.flush();
            transactional.initTransactions();
            for (int i = 0; i < 3; i++) {
                transactional.beginTransaction();
                transactional.send(update).get();
                transactional.commitTransaction();
            }
            var _ = plain.send(new ProducerRecord<>("table", "removed for its missing key".getBytes(UTF_8)));
            plain.flush();
            compactAtOnce(server);

            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(offsets(client, 0, 1_000, 0, 10))
                            .containsExactly("80003 commit", "80004", "80005 commit"));
            assertThat(offsets(client, 80_006, 1_000, 0, 10)).containsExactly("80005 gap to 80007");
            assertThat(offsets(client, 80_006, 1_000, 0, 12)).containsExactly("80006 gap to 80007");
        }
    }

    @Test
    void anotherProtocolsDeletionIsANullValue() throws Exception {
        try (var server = KafkaSetup.server(folder, 1);
                var producer = server.producer();
                TernMQ mq = PatientClient.open(server.url());
                var client = new WireClient(server.kafkaPorts().get(0))) {
            create(server, 1, "compact");
            producer.send(new ProducerRecord<>("table", "account".getBytes(UTF_8), new byte[0]))
                    .get();
            mq.producer().open().send(Message.to("table").key("account").body(""));

            assertThat(MemoryRecords.readableRecords(fetch(client, List.of(0), 1_000)
                                    .get(0)
                                    .records()
                                    .join())
                            .records())
                    .map(record -> record.valueSize())
                    .containsExactly(0, -1);
        }
    }

    @Test
    void everyPartitionGetsItsTurnHoweverTheClientRotatesThem() throws Exception {
        try (var server = KafkaSetup.server(folder, 2);
                var producer = server.producer();
                var client = new WireClient(server.kafkaPorts().get(0))) {
            create(server, 4, "delete");
            List<Integer> partitions = new ArrayList<>(List.of(0, 1, 2, 3));
            for (int partition : partitions) {
                producer.send(new ProducerRecord<>("table", partition, null, new byte[2_000]))
                        .get();
            }

            for (int step = 0; step < 4; step++) {
                Set<Integer> served = new HashSet<>();
                for (int i = 0; i < 16; i++) {
                    Collections.rotate(partitions, step);
                    List<FetchApi.PartitionData> all = fetch(client, partitions, 1_000);
                    assertThat(all).map(FetchApi.PartitionData::highWatermark).containsOnly(1L);
                    all.stream()
                            .filter(data -> data.records().sizeBytes() > 0)
                            .forEach(data -> served.add(data.partitionIndex()));
                }
                assertThat(served).as("step %d", step).hasSize(4);
            }
        }
    }
}
