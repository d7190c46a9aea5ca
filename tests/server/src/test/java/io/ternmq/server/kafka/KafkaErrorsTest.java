package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.kafka.api.FetchApi;
import io.ternmq.kafka.codec.KafkaError;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Errors say what exactly the server has rejected. */
@Tag("slow")
class KafkaErrorsTest {

    private static KafkaSetup server;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = KafkaSetup.server(folder, 1);
        admin = Admin.create(server.clientSettings());
        var settings = Map.of("cleanup.policy", "compact", "message.timestamp.before.max.ms", "3600000");
        admin.createTopics(List.of(new NewTopic("prices", 1, (short) 1).configs(settings)))
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        server.close();
    }

    @Test
    void onlyTheRecordWithoutAKeyIsInvalid() {
        assertThat(failuresAround(new ProducerRecord<>("prices", new byte[1])))
                .containsExactly(KafkaException.class, InvalidRecordException.class, KafkaException.class);
    }

    @Test
    void onlyTheOldRecordHasAnInvalidTimestamp() {
        assertThat(failuresAround(new ProducerRecord<>("prices", 0, 1L, new byte[1], new byte[1])))
                .containsExactly(KafkaException.class, InvalidTimestampException.class, KafkaException.class);
    }

    private static List<Class<?>> failuresAround(ProducerRecord<byte[], byte[]> invalid) {
        var valid = new ProducerRecord<>("prices", new byte[1], new byte[1]);
        List<Class<?>> failures = new CopyOnWriteArrayList<>();
        try (var producer = server.producer("linger.ms=60000", "compression.type=gzip")) {
            for (var record : List.of(valid, invalid, valid)) {
                var _ = producer.send(record, (stored, failure) -> failures.add(failure.getClass()));
            }
            producer.flush();
        }
        return failures;
    }

    @Test
    void aFetchFindsATopicByItsId() throws Exception {
        var id = admin.describeTopics(List.of("prices"))
                .allTopicNames()
                .get()
                .get("prices")
                .topicId();
        var partitions = List.of(new FetchApi.WantedPartition(0, -1, 0, -1, -1, 1));
        var topics = Stream.of(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()), new UUID(1, 1))
                .map(each -> new FetchApi.WantedTopic("", each, partitions))
                .toList();
        try (var client = new WireClient(server.kafkaPorts().get(0))) {
            var request = new FetchApi.Request(-1, 0, 1, 1, (byte) 0, 0, -1, topics, List.of(), "");
            assertThat(client.call(FetchApi.API, 13, request).responses())
                    .map(topic -> topic.partitions().get(0).errorCode())
                    .containsExactly(KafkaError.NONE, KafkaError.UNKNOWN_TOPIC_ID);
        }
    }
}
