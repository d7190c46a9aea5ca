package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.kafka.api.FetchApi;
import io.ternmq.kafka.codec.KafkaError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FetchSessionTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** With a budget of 32 MiB, four sessions of this size fit, and no session of twice the size. */
    private static final int LARGE = 2_500;

    private static KafkaSetup server;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = KafkaSetup.server(folder, 1, "memory.budget-size=32MiB");
        try (Admin admin = Admin.create(server.clientSettings())) {
            admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1), new NewTopic("wide", 200, (short) 1)))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static WireClient connect() throws IOException {
        return new WireClient(server.kafkaPorts().get(0));
    }

    private static FetchApi.Request request(
            int id, int epoch, IntStream partitions, long offset, Integer... forgotten) {
        var wanted = partitions
                .mapToObj(partition -> new FetchApi.WantedPartition(partition, -1, offset, -1, -1, 1 << 20))
                .toList();
        return new FetchApi.Request(
                -1,
                0,
                1,
                1 << 20,
                (byte) 0,
                id,
                epoch,
                List.of(new FetchApi.WantedTopic("orders", wanted)),
                List.of(new FetchApi.ForgottenTopic("orders", new UUID(0, 0), List.of(forgotten))),
                "");
    }

    private static FetchApi.Response fetch(
            WireClient client, int id, int epoch, IntStream partitions, long offset, Integer... forgotten)
            throws IOException {
        return client.call(FetchApi.API, 12, request(id, epoch, partitions, offset, forgotten));
    }

    private static FetchApi.Response fetch(WireClient client, int id, int epoch) throws IOException {
        return fetch(client, id, epoch, IntStream.empty(), 0);
    }

    private static int open(WireClient client, int partitions) throws IOException {
        FetchApi.Response response = fetch(client, 0, 0, IntStream.range(0, partitions), 0);
        assertThat(partitionsOf(response)).hasSize(partitions);
        return response.sessionId();
    }

    private static List<Integer> partitionsOf(FetchApi.Response response) {
        assertThat(response.errorCode()).isEqualTo(KafkaError.NONE);
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(FetchApi.PartitionData::partitionIndex)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecordThatWasPassedOverComesFirstInTheNextFetch(boolean hasSession) throws Exception {
        String topic = "mixed-" + hasSession;
        int large = 7;
        try (Admin admin = Admin.create(server.clientSettings());
                var producer = server.producer();
                var client = connect()) {
            admin.createTopics(List.of(new NewTopic(topic, 20, (short) 1)))
                    .all()
                    .get();
            for (int partition = 0; partition < 20; partition++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, partition, null, new byte[partition == large ? 20_000 : 1]));
            }
            producer.flush();
            var all = List.of(new FetchApi.WantedTopic(
                    topic,
                    IntStream.range(0, 20)
                            .mapToObj(partition -> new FetchApi.WantedPartition(partition, -1, 0, -1, -1, 1 << 20))
                            .toList()));

            List<Integer> served = new ArrayList<>();
            for (int epoch = 0, id = 0; epoch < 6; epoch++) {
                List<FetchApi.WantedTopic> named = hasSession && epoch > 0 ? List.of() : all;
                var request = new FetchApi.Request(
                        -1, 0, 1, 10_000, (byte) 0, id, hasSession ? epoch : -1, named, List.of(), "");
                FetchApi.Response response = client.call(FetchApi.API, 12, request);
                id = response.sessionId();
                served.add((int) response.responses().get(0).partitions().stream()
                        .filter(data -> data.records().sizeBytes() > 0)
                        .count());
            }

            assertThat(served)
                    .as("the large record alone, and then all others")
                    .containsExactly(large, 1, 19, 1, 19, 1);
        }
    }

    @Test
    void aResponseHasOnlyThePartitionsWithRecordsOrErrors() throws Exception {
        try (var client = connect();
                var producer = server.producer()) {
            int id = open(client, 3);
            assertThat(partitionsOf(fetch(client, id, 1))).isEmpty();
            producer.send(new ProducerRecord<>("orders", 1, null, new byte[1])).get();

            assertThat(partitionsOf(fetch(client, id, 2))).containsExactly(1);
            assertThat(partitionsOf(fetch(client, id, 3)))
                    .as("until the position moves")
                    .containsExactly(1);
            assertThat(partitionsOf(fetch(client, id, 4, IntStream.of(1), 1))).isEmpty();
            assertThat(partitionsOf(fetch(client, id, 5, IntStream.of(2), 9)))
                    .as("out of range")
                    .containsExactly(2);
            assertThat(partitionsOf(fetch(client, id, 6, IntStream.of(2), 0)))
                    .as("recovered")
                    .containsExactly(2);
            assertThat(partitionsOf(fetch(client, id, 7, IntStream.of(7), 0)))
                    .as("unknown")
                    .containsExactly(7);
            assertThat(partitionsOf(fetch(client, id, 8, IntStream.empty(), 0, 7)))
                    .isEmpty();
            assertThat(fetch(client, id, 9, IntStream.empty(), 0, 0, 1, 2).sessionId())
                    .isZero();
        }
    }

    @Test
    void aRequestMustBeTheNextOneOfItsConnectionsSession() throws Exception {
        try (var client = connect();
                var other = connect()) {
            int id = open(client, 1);

            assertThat(fetch(other, id, 1).errorCode()).isEqualTo(KafkaError.FETCH_SESSION_ID_NOT_FOUND);
            assertThat(fetch(client, id, 2).errorCode()).isEqualTo(KafkaError.INVALID_FETCH_SESSION_EPOCH);
            assertThat(client.call(FetchApi.API, 13, request(id, 1, IntStream.empty(), 0))
                            .errorCode())
                    .isEqualTo(KafkaError.FETCH_SESSION_TOPIC_ID_ERROR);
            assertThat(fetch(client, id, 1).sessionId()).isEqualTo(id);
            assertThat(fetch(client, id, -1).sessionId()).isZero();
            assertThat(fetch(client, id, 2).errorCode()).isEqualTo(KafkaError.FETCH_SESSION_ID_NOT_FOUND);
        }
    }

    @Test
    void aFetchWithoutRoomForASessionIsServedInFull() throws Exception {
        List<WireClient> holders = new ArrayList<>();
        try (var client = connect()) {
            assertThat(open(client, 2 * LARGE)).isZero();
            assertThat(fetch(client, open(client, 1), 1, IntStream.range(0, 2 * LARGE), 0)
                            .errorCode())
                    .isEqualTo(KafkaError.FETCH_SESSION_ID_NOT_FOUND);
            for (int i = 0; i < 4; i++) {
                WireClient holder = connect();
                holders.add(holder);
                await().atMost(PATIENCE).until(() -> open(holder, LARGE) > 0);
            }
            assertThat(open(client, LARGE)).isZero();

            holders.get(0).close();

            await().atMost(PATIENCE).until(() -> open(client, LARGE) > 0);
        } finally {
            for (WireClient holder : holders) {
                holder.close();
            }
        }
    }

    @Test
    void anIdleJavaConsumerOfManyPartitionsGetsShortResponses() throws Exception {
        try (var consumer = server.consumer("fetch.max.wait.ms=1", "auto.offset.reset=earliest");
                var producer = server.producer()) {
            consumer.assign(IntStream.range(0, 200)
                    .mapToObj(partition -> new TopicPartition("wide", partition))
                    .toList());
            producer.send(new ProducerRecord<>("wide", 199, null, new byte[1])).get();
            await().atMost(PATIENCE)
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            double bytes = total(consumer, "incoming-byte-total");
            double responses = total(consumer, "response-total");

            await().atMost(PATIENCE)
                    .until(() -> consumer.poll(Duration.ofMillis(100)).isEmpty()
                            && total(consumer, "response-total") >= responses + 50);

            assertThat((total(consumer, "incoming-byte-total") - bytes)
                            / (total(consumer, "response-total") - responses))
                    .as("a full response has over 7,000 bytes")
                    .isLessThan(1_000);
        }
    }

    private static double total(Consumer<?, ?> consumer, String name) {
        return consumer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().group().equals("consumer-metrics")
                        && metric.getKey().name().equals(name))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }
}
