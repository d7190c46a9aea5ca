package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.kafka.api.DescribeClusterApi;
import io.ternmq.kafka.api.FetchApi;
import io.ternmq.server.PatientClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's producer and consumer, on two shards unless a test starts a cluster. */
class KafkaProduceFetchTest {

    private static KafkaSetup server;
    private static TernMQ mq;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = KafkaSetup.server(folder, 2);
        mq = PatientClient.open(server.url());
    }

    @AfterAll
    static void stop() {
        mq.close();
        server.close();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    private static List<ConsumerRecord<byte[], byte[]>> readAll(
            KafkaSetup setup, String topic, int count, String... settings) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (var consumer = setup.consumer(settings)) {
            List<TopicPartition> partitions =
                    await()
                            .pollInSameThread()
                            .until(() -> consumer.partitionsFor(topic), found -> !found.isEmpty())
                            .stream()
                            .map(partition -> new TopicPartition(topic, partition.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                        return records.size() >= count;
                    });
            assertThat(consumer.endOffsets(partitions).values().stream()
                            .mapToLong(end -> end)
                            .sum())
                    .isEqualTo(count);
        }
        return records;
    }

    /** Sends numbered records, and checks that each is read once, at its acknowledged offset. */
    private static void roundTrip(
            KafkaSetup setup, String topic, int count, IntConsumer beforeSend, String[] producing, String... consuming)
            throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = setup.producer(producing)) {
            for (int i = 0; i < count; i++) {
                beforeSend.accept(i);
                sent.add(producer.send(
                        new ProducerRecord<>(topic, null, 1_000L + i, utf8("k" + i % 50), utf8("v" + i))));
            }
        }
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            RecordMetadata at = sent.get(i).get();
            expected.add(at.partition() + "@" + at.offset() + " " + (1_000L + i) + " k" + i % 50 + " v" + i);
        }
        List<String> read = readAll(setup, topic, count, consuming).stream()
                .map(record -> record.partition() + "@" + record.offset() + " " + record.timestamp() + " "
                        + new String(record.key(), UTF_8) + " " + new String(record.value(), UTF_8))
                .sorted()
                .toList();
        assertThat(read).isEqualTo(expected.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void recordsArriveAtTheirAcknowledgedOffsets(String codec) throws Exception {
        mq.admin().putTopic("orders." + codec, 4);

        roundTrip(server, "orders." + codec, 2_000, i -> {}, new String[] {"compression.type=" + codec});
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fetch.max.bytes=1",
                "max.partition.fetch.bytes=1",
                "fetch.max.bytes=700",
                "fetch.min.bytes=100000"
            })
    void sizeLimitsSkipNoRecord(String setting) throws Exception {
        String topic = setting.replace('=', '-');
        mq.admin().putTopic(topic, 4);

        roundTrip(server, topic, 100, i -> {}, new String[0], setting);
    }

    @Test
    void aRecordThatFillsTheClientsMemoryIsReturnedWithoutWaitingForOtherShards() throws Exception {
        mq.admin().putTopic("large", 1);
        try (var producer = server.producer()) {
            producer.send(new ProducerRecord<>("large", 0, null, new byte[1_000_000]))
                    .get();
            producer.send(new ProducerRecord<>("large", 1, null, new byte[1])).get();
        }
        var partitions = IntStream.range(0, 2)
                .mapToObj(partition -> new FetchApi.WantedPartition(partition, -1, 0, -1, -1, 1 << 20))
                .toList();
        var request = new FetchApi.Request(
                -1,
                0,
                1,
                50 << 20,
                (byte) 0,
                0,
                -1,
                List.of(new FetchApi.WantedTopic("large", partitions)),
                List.of(),
                "");

        try (var client = new WireClient(server.kafkaPorts().get(0))) {
            assertThat(client.call(FetchApi.API, 12, request).responses().get(0).partitions())
                    .as("the second shard reports its end offset")
                    .extracting(FetchApi.PartitionData::highWatermark)
                    .containsExactly(1L, 1L);
        }
    }

    @Test
    @SuppressWarnings("try") // the consumer only has to run
    void theJavaApiReceivesKeyHeadersAndTag() throws Exception {
        try (var producer = server.producer()) {
            var record = new ProducerRecord<>("from.kafka", utf8("order 42"), utf8("paid"));
            record.headers().add("region", utf8("eu")).add("tern-tag", utf8("new"));
            producer.send(record).get();
        }
        var received = new CompletableFuture<ReceivedMessage>();

        try (var _ = mq.consumer("billing").on("from.kafka", received::complete).start()) {
            ReceivedMessage message = received.get(1, TimeUnit.MINUTES);
            assertThat(message.keys()).containsExactly("order 42");
            assertThat(message.tag()).contains("new");
            assertThat(message.properties()).containsEntry("region", "eu");
        }
    }

    @Test
    void kafkaReceivesTheKeyPropertiesAndTagOfTheJavaApi() {
        String body = "large enough to be compressed ".repeat(1_000);
        mq.send(Message.to("to.kafka")
                .key("order 42")
                .tag("new")
                .property("region", "eu")
                .body(body));

        ConsumerRecord<byte[], byte[]> record = readAll(server, "to.kafka", 1).get(0);

        assertThat(record.key()).isEqualTo(utf8("order 42"));
        assertThat(record.value()).isEqualTo(utf8(body));
        assertThat(record.headers())
                .contains(new RecordHeader("region", utf8("eu")), new RecordHeader("tern-tag", utf8("new")));
    }

    @Test
    @Tag("soak")
    void clientsFollowTheLeadersOfACluster(@TempDir Path folder) throws Exception {
        try (KafkaSetup cluster = KafkaSetup.cluster(folder, 3);
                TernMQ admin = PatientClient.open(cluster.url())) {
            admin.admin().putTopic("spread", 6);
            int leaderPort;
            try (var producer = cluster.producer()) {
                PartitionInfo first =
                        await().until(() -> producer.partitionsFor("spread").get(0), found -> found.leader() != null);
                leaderPort = first.leader().port();
            }
            Set<String> clusterIds = new HashSet<>();
            for (int port : cluster.kafkaPorts()) {
                try (var client = new WireClient(port)) {
                    var request = new DescribeClusterApi.Request(false, DescribeClusterApi.BROKERS, false);
                    clusterIds.add(
                            client.call(DescribeClusterApi.API, 1, request).clusterId());
                }
            }
            assertThat(clusterIds).hasSize(1).doesNotContain("DefaultCluster");
            var stopping = new AtomicReference<CompletableFuture<Void>>();

            roundTrip(
                    cluster,
                    "spread",
                    20_000,
                    i -> {
                        if (i == 1_000) {
                            stopping.set(CompletableFuture.runAsync(() -> cluster.stop(leaderPort)));
                        }
                    },
                    new String[] {"batch.size=200", "buffer.memory=20000"});
            stopping.get().join();
        }
    }

    @Test
    @Tag("slow")
    void aClientOfTheExternalAddressSeesOneBrokerThatServesAllShards(@TempDir Path folder) throws Exception {
        try (KafkaSetup cluster =
                        KafkaSetup.cluster(folder, 2, "access=off", "external.address=localhost:" + FreePorts.take());
                TernMQ admin = PatientClient.open(cluster.url())) {
            for (int clientPort : cluster.clientPorts()) {
                String bootstrap = "bootstrap.servers=127.0.0.1:" + (clientPort + 5);
                String topic = "outside-" + clientPort;
                admin.admin().putTopic(topic, 4);

                roundTrip(cluster, topic, 500, i -> {}, new String[] {bootstrap}, bootstrap);

                try (var producer = cluster.producer(bootstrap)) {
                    assertThat(producer.partitionsFor(topic))
                            .extracting(partition -> partition.leader().host() + ":"
                                    + partition.leader().port())
                            .containsOnly("localhost:" + (clientPort + 5));
                }
            }
        }
    }
}
