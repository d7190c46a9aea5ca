package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.kafka.api.ApiVersionsApi;
import io.ternmq.kafka.api.FetchApi;
import io.ternmq.kafka.api.HeartbeatApi;
import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.api.ProduceApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.server.ServerFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Framing, pipelining and limits. */
class KafkaConnectionTest {

    private static final int PRODUCE = 9;
    private static final int FETCH = 12;
    private static final int METADATA = 12;

    private static KafkaSetup server;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = KafkaSetup.server(folder, 1, "connection.stall-timeout=10s");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static WireClient connect(String topic) throws IOException {
        var client = new WireClient(server.kafkaPorts().get(0));
        assertThat(client.call(MetadataApi.API, METADATA, metadata(topic))
                        .topics()
                        .get(0)
                        .errorCode())
                .isEqualTo(KafkaError.NONE);
        return client;
    }

    private static MetadataApi.Request metadata(String topic) {
        return new MetadataApi.Request(List.of(new MetadataApi.WantedTopic(new UUID(0, 0), topic)), true, false, false);
    }

    private static ProduceApi.Request produce(String topic, int partition, int acks, int valueBytes) {
        ByteBuffer records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[valueBytes]))
                .buffer();
        return new ProduceApi.Request(
                null,
                (short) acks,
                0,
                List.of(new ProduceApi.TopicData(topic, List.of(new ProduceApi.PartitionData(partition, records)))));
    }

    private static FetchApi.Request fetch(String topic, long offset, int waitMs) {
        var partition = new FetchApi.WantedPartition(0, -1, offset, -1, -1, 1 << 20);
        return new FetchApi.Request(
                -1,
                waitMs,
                1,
                1 << 20,
                (byte) 0,
                0,
                -1,
                List.of(new FetchApi.WantedTopic(topic, List.of(partition))),
                List.of(),
                "");
    }

    private static ProduceApi.PartitionResponse only(ProduceApi.Response response) {
        return response.responses().get(0).partitionResponses().get(0);
    }

    private static FetchApi.PartitionData only(FetchApi.Response response) {
        return response.responses().get(0).partitions().get(0);
    }

    @Test
    void pipelinedRequestsTakeEffectAndAreAnsweredInOrder() throws IOException {
        try (WireClient client = connect("pipelined")) {
            var requests = new ByteArrayOutputStream();
            for (int i = 0; i < 200; i += 2) {
                requests.write(WireClient.frame(ProduceApi.API, PRODUCE, -1, produce("pipelined", 0, 0, 10)));
                requests.write(WireClient.frame(ProduceApi.API, PRODUCE, i + 1, produce("pipelined", 0, 1, 1_000)));
            }
            requests.write(WireClient.frame(FetchApi.API, FETCH, 200, fetch("pipelined", 0, 0)));
            client.write(requests.toByteArray());

            for (int i = 1; i < 200; i += 2) {
                assertThat(only(client.read(ProduceApi.API, PRODUCE, i)).baseOffset())
                        .isEqualTo(i);
            }
            assertThat(only(client.read(FetchApi.API, FETCH, 200)).highWatermark())
                    .isEqualTo(200);
        }
    }

    @Test
    void aRequestMayBeMuchLargerThanABatch() throws IOException {
        var batches = Collections.nCopies(
                20, produce("large", 0, 1, 1_000_000).topicData().get(0));
        try (WireClient client = connect("large")) {
            var response = client.call(ProduceApi.API, PRODUCE, new ProduceApi.Request(null, (short) 1, 0, batches));

            assertThat(response.responses())
                    .map(topic -> topic.partitionResponses().get(0).baseOffset())
                    .isEqualTo(LongStream.range(0, 20).boxed().toList());
        }
    }

    @Test
    void aLongPollEndsWithTheNextRecord() throws IOException {
        try (WireClient consumer = connect("polled");
                WireClient producer = connect("polled")) {
            consumer.write(WireClient.frame(FetchApi.API, FETCH, 1, fetch("polled", 0, Integer.MAX_VALUE)));
            producer.call(ProduceApi.API, PRODUCE, produce("polled", 0, -1, 10));

            assertThat(MemoryRecords.readableRecords(only(consumer.read(FetchApi.API, FETCH, 1))
                                    .records()
                                    .join())
                            .records())
                    .hasSize(1);
        }
    }

    /** Sends fetches whose responses exceed the sockets' buffers, and reads none. */
    private static WireClient stall(String topic, int fetchCount) throws IOException {
        var client = new WireClient(server.kafkaPorts().get(0));
        var requests = new ByteArrayOutputStream();
        for (int i = 0; i < fetchCount; i++) {
            requests.write(WireClient.frame(FetchApi.API, FETCH, i, fetch(topic, 0, 60_000)));
        }
        client.write(requests.toByteArray());
        return client;
    }

    /** The unsent rest of such a response leaves the channel writable, although it holds a whole block. */
    @Test
    void aConsumerThatStallsOnASmallResponseIsDisconnected() throws IOException {
        try (WireClient producer = connect("stalled")) {
            producer.call(ProduceApi.API, PRODUCE, produce("stalled", 0, 1, 200_000));
        }

        try (WireClient consumer = stall("stalled", 200)) {
            await().atMost(Duration.ofMinutes(1)).until(consumer::isReset);
        }
    }

    @Test
    void otherClientsAreServedWhileStalledConsumersWantAllMemory() throws IOException {
        List<WireClient> consumers = new ArrayList<>();
        try (WireClient producer = connect("crowded")) {
            producer.call(ProduceApi.API, PRODUCE, produce("crowded", 0, 1, 4_000_000));
            while (consumers.size() < 40) {
                consumers.add(stall("crowded", 10));
            }

            try (WireClient other = connect("small")) {
                for (int i = 0; i < 20; i++) {
                    assertThat(only(other.call(ProduceApi.API, PRODUCE, produce("small", 0, 1, 10)))
                                    .errorCode())
                            .isEqualTo(KafkaError.NONE);
                    assertThat(other.call(HeartbeatApi.API, 0, new HeartbeatApi.Request("absent", 1, "member", null))
                                    .errorCode())
                            .isEqualTo(KafkaError.UNKNOWN_MEMBER_ID);
                    assertThat(other.call(MetadataApi.API, METADATA, metadata("crowded"))
                                    .topics())
                            .hasSize(1);
                    assertThat(MemoryRecords.readableRecords(only(other.call(FetchApi.API, FETCH, fetch("small", i, 0)))
                                            .records()
                                            .join())
                                    .records())
                            .hasSize(1);
                }
            }
        } finally {
            for (WireClient consumer : consumers) {
                consumer.close();
            }
        }
    }

    @Test
    void anErrorCarriesNoOffset() throws IOException {
        try (WireClient client = connect("errors")) {
            Map<ProduceApi.Request, KafkaError> errors = Map.of(
                    produce("errors", 1, 1, 1), KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                    produce("errors", -1, 1, 1), KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                    produce("missing", 0, 1, 1), KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                    produce("errors", 0, 2, 1), KafkaError.INVALID_REQUIRED_ACKS,
                    produce("errors", 0, 1, 5 << 20), KafkaError.MESSAGE_TOO_LARGE);
            for (var expected : errors.entrySet()) {
                ProduceApi.PartitionResponse response = only(client.call(ProduceApi.API, PRODUCE, expected.getKey()));
                assertThat(response.errorCode()).isEqualTo(expected.getValue());
                assertThat(response.baseOffset()).isEqualTo(-1);
            }
            for (long offset : new long[] {-1, 1, Long.MAX_VALUE, Long.MIN_VALUE}) {
                assertThat(only(client.call(FetchApi.API, FETCH, fetch("errors", offset, 0)))
                                .errorCode())
                        .as("offset %d", offset)
                        .isEqualTo(KafkaError.OFFSET_OUT_OF_RANGE);
            }
        }
    }

    @Test
    void aFullDiskIsAnErrorThatTheProducersVersionRetries(@TempDir Path folder) throws IOException {
        assumeTrue(folder.toFile().getUsableSpace() < 1L << 40, "more space is free than the largest reserve");
        try (KafkaSetup full = KafkaSetup.server(folder, 1, "log.reserve-size=1024GiB");
                var client = new WireClient(full.kafkaPorts().get(0));
                var older = new WireClient(full.kafkaPorts().get(0))) {
            client.call(MetadataApi.API, METADATA, metadata("full"));

            assertThat(only(client.call(ProduceApi.API, 4, produce("full", 0, 1, 1)))
                            .errorCode())
                    .isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
            assertThat(only(older.call(ProduceApi.API, 3, produce("full", 0, 1, 1)))
                            .errorCode())
                    .isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
        }
    }

    @Test
    void aNewerClientLearnsTheVersionsOfApiVersions() throws IOException {
        try (WireClient client = connect("versions")) {
            client.write(WireClient.frame(ApiVersionsApi.API, 99, 7, new ApiVersionsApi.Request("next", "9")));

            ApiVersionsApi.Response response = client.read(ApiVersionsApi.API, 0, 7);

            assertThat(response.errorCode()).isEqualTo(KafkaError.UNSUPPORTED_VERSION);
            assertThat(response.apiKeys()).contains(new ApiVersionsApi.Range((short) 18, (short) 0, (short) 4));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ffffffff", // a negative size
                "7fffffff", // too large
                "474554202f20485454502f312e310d0a", // HTTP
                "0000000100", // shorter than a header
                "0000000a7fff0000000000010000", // an unknown API
                "0000000a00037fff000000010000", // an unknown version
                "0000000e000300010000000100007fffffff", // more topics than bytes
                "00100000000300" // stalls
            })
    void aMalformedRequestClosesTheConnection(String hex) throws IOException {
        try (WireClient client = connect("malformed")) {
            client.write(HexFormat.of().parseHex(hex));

            assertThat(client.awaitClose()).isZero();
        }
    }

    @Test
    void mutatedRequestsLeaveTheServerWorking() throws IOException {
        var random = new Random(Long.getLong("ternmq.seed", 1));
        connect("fuzzed").close();
        List<byte[]> requests = List.of(
                WireClient.frame(ProduceApi.API, PRODUCE, 1, produce("fuzzed", 0, 1, 10)),
                WireClient.frame(ProduceApi.API, 3, 1, produce("fuzzed", 0, 0, 10)),
                WireClient.frame(FetchApi.API, FETCH, 1, fetch("fuzzed", 0, 10)),
                WireClient.frame(FetchApi.API, 4, 1, fetch("fuzzed", 0, 10)),
                WireClient.frame(MetadataApi.API, METADATA, 1, metadata("fuzzed")));
        for (int i = 0; i < 500; i++) {
            byte[] request = requests.get(random.nextInt(requests.size())).clone();
            request[random.nextInt(request.length)] = (byte) random.nextInt();
            try (var client = new WireClient(server.kafkaPorts().get(0))) {
                client.write(request);
            }
        }

        try (WireClient client = connect("after")) {
            await().until(() -> only(client.call(ProduceApi.API, PRODUCE, produce("after", 0, 1, 4_000_000)))
                            .errorCode()
                    == KafkaError.NONE);
        }
    }

    @Test
    void onlyAnOptionalPortMayBeInUse(@TempDir Path folder) throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String setting = "kafka.port=" + taken.getLocalPort();

            assertThatThrownBy(() -> ServerFixture.start(folder, setting))
                    .hasMessageContaining("" + taken.getLocalPort());
            try (ServerFixture without = ServerFixture.start(folder, setting + "?")) {
                assertThat(without.server().kafkaPort()).isZero();
            }
        }
    }
}
