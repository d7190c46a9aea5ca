package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.kafka.api.FetchApi;
import io.ternmq.kafka.codec.KafkaError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lagging consumer's next response is read in advance, but says what is true when the consumer asks for it. */
@Tag("slow")
class KafkaReadAheadTest {
    private static final String TOPIC = "backlog";
    private static final int COUNT = 40;

    private KafkaSetup server;
    private Admin admin;
    private WireClient client;
    private long position;
    private int generation;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws Exception {
        server = KafkaSetup.server(folder, 1);
        admin = Admin.create(server.clientSettings());
        client = new WireClient(server.kafkaPorts().get(0));
        create();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        admin.close();
        server.close();
    }

    @Test
    void changesBetweenTwoFetchesShow() throws Exception {
        readUntilPredictable();
        send(COUNT, COUNT + 1);
        assertThat(fetch().highWatermark()).isEqualTo(COUNT + 1);

        position = 0;
        readUntilPredictable();
        admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(position + 1)))
                .all()
                .get();
        assertThat(fetch().errorCode()).isEqualTo(KafkaError.OFFSET_OUT_OF_RANGE);

        position++;
        readUntilPredictable();
        admin.deleteTopics(List.of(TOPIC)).all().get();
        generation++;
        create();
        while (position < COUNT) {
            assertThat(fetch().records().sizeBytes()).isPositive();
        }
    }

    @Test
    void aRevokedRightAppliesToRecordsThatAreReadAlready() throws Exception {
        readUntilPredictable();
        server.tern("topic set " + TOPIC + " --permission write-only", folder.resolve("none"));

        FetchApi.PartitionData data = fetch();

        assertThat(data.errorCode()).isNotEqualTo(KafkaError.NONE);
        assertThat(data.records().sizeBytes()).isZero();
    }

    @Test
    void aFetchInAnOlderVersionGetsNoBatchThatWasEncodedForANewerOne() throws Exception {
        send(COUNT, 2 * COUNT, "compression.type=zstd");
        position = COUNT;
        readUntilPredictable();

        var batches = MemoryRecords.readableRecords(fetch(9).records().join()).batches();

        assertThat(batches).isNotEmpty().noneMatch(RecordBatch::isCompressed);
    }

    private void create() throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
        send(0, COUNT);
    }

    private void send(int from, int to, String... settings) {
        try (var producer = server.producer(settings)) {
            for (int offset = from; offset < to; offset++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, value(offset)));
            }
        }
    }

    private byte[] value(long offset) {
        var random = new Random(offset * 10 + generation);
        byte[] value = new byte[offset % 3 == 0 ? 100 : 70_000];
        random.nextBytes(value);
        return value;
    }

    private void readUntilPredictable() throws IOException {
        for (int i = 0; i < 3; i++) {
            assertThat(fetch().records().sizeBytes()).isPositive();
        }
    }

    private FetchApi.PartitionData fetch() throws IOException {
        return fetch(12);
    }

    /** Verifies the records, and advances the position. */
    private FetchApi.PartitionData fetch(int version) throws IOException {
        var wanted = List.of(new FetchApi.WantedPartition(0, -1, position, -1, -1, 160_000));
        var topics = List.of(new FetchApi.WantedTopic(TOPIC, wanted));
        var request = new FetchApi.Request(-1, 0, 1, 1 << 20, (byte) 0, 0, -1, topics, List.of(), "");
        var data = client.call(FetchApi.API, version, request)
                .responses()
                .get(0)
                .partitions()
                .get(0);
        for (var batch : MemoryRecords.readableRecords(data.records().join()).batches()) {
            batch.ensureValid();
            for (var record : batch) {
                assertThat(record.value()).isEqualTo(ByteBuffer.wrap(value(record.offset())));
            }
            assertThat(batch.baseOffset()).isLessThanOrEqualTo(position);
            position = batch.nextOffset();
        }
        return data;
    }
}
