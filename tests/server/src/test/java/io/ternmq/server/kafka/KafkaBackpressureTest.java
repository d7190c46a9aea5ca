package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.kafka.api.ProduceApi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that is short of memory slows its producers down, and neither rejects nor drops their batches. */
@Tag("soak")
class KafkaBackpressureTest {
    private static final int VERSION = 9;
    private static final int BATCHES = 20;
    private static final String SMALL_BUDGET = "memory.budget-size=16MiB";

    @TempDir
    Path folder;

    /** Large and small batches alternate, so that one would still fit after the one before it did not. */
    private static int recordCount(int batch) {
        return batch % 2 == 0 ? 12_000 : 1;
    }

    private static byte[] requests(int acks) throws IOException {
        var out = new ByteArrayOutputStream();
        for (int i = 0; i < BATCHES; i++) {
            var records = new SimpleRecord[recordCount(i)];
            Arrays.fill(records, new SimpleRecord(new byte[100]));
            var partition = new ProduceApi.PartitionData(
                    0,
                    MemoryRecords.withRecords(Compression.gzip().build(), records)
                            .buffer());
            var topic = new ProduceApi.TopicData("events", List.of(partition));
            out.write(WireClient.frame(
                    ProduceApi.API, VERSION, i, new ProduceApi.Request(null, (short) acks, 30_000, List.of(topic))));
        }
        return out.toByteArray();
    }

    /** Stores the record at offset 0, and returns the Kafka port of the partition's leader. */
    private static int createTopic(KafkaSetup setup) throws Exception {
        try (var producer = setup.producer()) {
            producer.send(new ProducerRecord<>("events", new byte[1])).get();
            return producer.partitionsFor("events").get(0).leader().port();
        }
    }

    private static void assertStoredInOrder(int port) throws IOException {
        try (var client = new WireClient(port)) {
            client.write(requests(1));
            long offset = 1;
            for (int i = 0; i < BATCHES; i++) {
                var response = client.read(ProduceApi.API, VERSION, i)
                        .responses()
                        .get(0)
                        .partitionResponses()
                        .get(0);
                assertThat(response.baseOffset())
                        .as("batch %d: %s", i, response)
                        .isEqualTo(offset);
                offset += recordCount(i);
            }
        }
    }

    @Test
    void pipelinedBatchesKeepTheirOrder() throws Exception {
        try (KafkaSetup server = KafkaSetup.server(folder, 1, SMALL_BUDGET)) {
            assertStoredInOrder(createTopic(server));
        }
    }

    @Test
    void forwardedBatchesKeepTheirOrder() throws Exception {
        try (KafkaSetup cluster =
                KafkaSetup.cluster(folder, 1, SMALL_BUDGET, "access=off", "external.kafka-address=127.0.0.1:1")) {
            int follower = (cluster.kafkaPorts().indexOf(createTopic(cluster)) + 1) % 3;
            assertStoredInOrder(cluster.clientPorts().get(follower) + 5);
        }
    }

    @Test
    void batchesWithoutAcksAreStoredAfterTheProducerHasDisconnected() throws Exception {
        try (KafkaSetup server = KafkaSetup.server(folder, 1, SMALL_BUDGET);
                var consumer = server.consumer()) {
            try (var client = new WireClient(createTopic(server))) {
                client.write(requests(0));
            }

            long end = 1L
                    + IntStream.range(0, BATCHES)
                            .map(KafkaBackpressureTest::recordCount)
                            .sum();
            await().atMost(Duration.ofSeconds(60))
                    .pollInSameThread()
                    .untilAsserted(() -> assertThat(consumer.endOffsets(List.of(new TopicPartition("events", 0)))
                                    .values())
                            .containsExactly(end));
        }
    }
}
