package io.ternmq.contract;

import static io.ternmq.contract.ReleasedServer.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * What the script {@code write-released-features} has stored, as clients of the server at a port must see it.
 *
 * @param level the feature level at which the release wrote
 */
record ReleasedFeatures(int port, int level, boolean hasCompaction, boolean hasPages) {
    private static final int PARTITIONS = 6;
    private static final Duration TEN_YEARS = Duration.ofDays(3650);

    /** Changes nothing, so it can be repeated. */
    void assertUnchanged() throws Exception {
        try (Admin admin = Admin.create(kafka(Map.of()));
                var committed = consumer("read_committed")) {
            recordsKeepTheirFields(committed);
            groupsKeepTheirOffsets(admin);
            compactionKeepsItsResultAndLags(admin, committed);
            if (level >= 3) {
                transactionsKeepTheirOutcome(admin, committed);
            }
        }
        if (level >= 5) {
            try (TernMQ mq = open()) {
                assertThat(mq.admin().delayed("reindex").next(10))
                        .extracting(job -> job.message().text())
                        .containsExactlyInAnyOrder("kept job", "second version");
            }
        }
        if (hasPages) {
            assertThat(subscribe("-t state/# -C 699"))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(1, 700)
                            .mapToObj(i -> i == 1 ? "changed" : "state " + i)
                            .toList());
        }
    }

    /** Continues where the release's clients stopped. */
    void assertUsable() throws Exception {
        if (level >= 3) {
            Map<String, Object> settings = kafka(Map.of("transactional.id", "third"));
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                    var committed = consumer("read_committed")) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("ledger", 0, null, "later")).get();
                producer.commitTransaction();
                eventually(() -> assertThat(values(read(committed, "ledger", 1), 0))
                        .containsExactly("committed 1", "committed 2", "committed 3", "later"));
            }
        }
        try (TernMQ mq = open()) {
            Message job = Message.to("reindex").delay(TEN_YEARS).body("later");
            assertThat(Stream.of("kept", "replaced", "cancelled")
                            .map(key ->
                                    mq.send(job.unlessPending(key)).jobResult().orElseThrow()))
                    .containsExactly(
                            level >= 5 ? JobResult.SKIPPED : JobResult.ADDED,
                            level >= 5 ? JobResult.SKIPPED : JobResult.ADDED,
                            JobResult.ADDED);
            assertThat(mq.cancel("reindex", "replaced")).isEqualTo(JobResult.CANCELLED);
        }
    }

    /** The sessions expire a week after the fixture was written. */
    void assertPagedSessionsResume() throws Exception {
        assertThat(subscribe("-i device-0 -c -t unrelated -C 2")).containsExactly("first", "second");
        for (int device : List.of(1, 150, 299)) {
            mosquitto("mosquitto_pub", "-t commands/" + device + " -m later");
            assertThat(subscribe("-i device-" + device + " -c -t unrelated -C 1"))
                    .containsExactly("later");
        }
    }

    TernMQ open() {
        return PatientSends.of(RemoteServer.queueAt("tern://127.0.0.1:" + port).open());
    }

    private static void recordsKeepTheirFields(KafkaConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> events = read(consumer, "events", PARTITIONS);
        assertThat(events).hasSize(60).allSatisfy(event -> {
            long i = event.offset() * PARTITIONS + event.partition();
            assertThat(event.key()).isEqualTo("k" + i);
            assertThat(event.value()).isEqualTo("event " + i);
            assertThat(event.timestamp()).isEqualTo(1_700_000_000_000L + i);
            assertThat(event.headers().lastHeader("shop").value())
                    .asString(UTF_8)
                    .isEqualTo("Zürich");
        });
    }

    private static void groupsKeepTheirOffsets(Admin admin) throws Exception {
        for (var group : Map.of("billing", 3, "audit", 7).entrySet()) {
            assertThat(admin.listConsumerGroupOffsets(group.getKey())
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .extracting(offset -> offset.offset() + " " + offset.metadata())
                    .hasSize(PARTITIONS)
                    .containsOnly(group.getValue() + " note");
        }
    }

    private void compactionKeepsItsResultAndLags(Admin admin, KafkaConsumer<String, String> consumer) throws Exception {
        assertThat(values(read(consumer, "history", 1), 0)).containsExactly("first", "second", "third");
        Config history = settings(admin, "history");
        assertThat(history.get("cleanup.policy").value()).isEqualTo("compact");
        // Level 2 compacted after the server's retention time, which the migration makes the topic's lag.
        assertThat(history.get("min.compaction.lag.ms").value()).isEqualTo("" + TEN_YEARS.toMillis());
        if (hasCompaction) {
            assertThat(read(consumer, "addresses", 1))
                    .filteredOn(address -> address.value() != null) // the tombstone of "d" may have expired
                    .extracting(address -> address.offset() + " " + address.key() + " " + address.value())
                    .containsExactly("4 a new", "5 b new", "6 c new", "8 e new");
            if (level >= 3) {
                assertThat(settings(admin, "addresses")
                                .get("max.compaction.lag.ms")
                                .value())
                        .isEqualTo("2000");
            }
        }
    }

    /** The open transaction has timed out. Until the server has aborted it, it hides the last committed one. */
    private void transactionsKeepTheirOutcome(Admin admin, KafkaConsumer<String, String> committed) throws Exception {
        eventually(() -> {
            List<ConsumerRecord<String, String>> ledger = read(committed, "ledger", PARTITIONS);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(values(ledger, partition)).containsExactly("committed 1", "committed 2", "committed 3");
            }
        });
        try (var uncommitted = consumer("read_uncommitted")) {
            assertThat(values(read(uncommitted, "ledger", 1), 0))
                    .containsExactly("committed 1", "aborted 1", "committed 2", "aborted 2", "open", "committed 3");
        }
        assertThat(admin.listConsumerGroupOffsets("transfer")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .values())
                .extracting(offset -> offset.offset())
                .containsExactly(4L);
    }

    private static Config settings(Admin admin, String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource);
    }

    private static List<ConsumerRecord<String, String>> read(
            KafkaConsumer<String, String> consumer, String topic, int partitionCount) {
        List<TopicPartition> partitions = IntStream.range(0, partitionCount)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        eventually(() -> {
            consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            ends.forEach((partition, end) -> assertThat(consumer.position(partition))
                    .as("the position in %s", partition)
                    .isGreaterThanOrEqualTo(end));
        });
        return records;
    }

    private static Stream<String> values(List<ConsumerRecord<String, String>> records, int partition) {
        return records.stream().filter(one -> one.partition() == partition).map(ConsumerRecord::value);
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }

    private KafkaConsumer<String, String> consumer(String isolation) {
        Map<String, Object> settings =
                Map.of("isolation.level", isolation, "fetch.max.wait.ms", 20, "auto.offset.reset", "none");
        return new KafkaConsumer<>(kafka(settings), new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> kafka(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", "127.0.0.1:" + (port - 5));
        all.put("enable.metrics.push", false);
        return all;
    }

    private List<String> subscribe(String arguments) throws Exception {
        return mosquitto("mosquitto_sub", "-W " + TIMEOUT.toSeconds() + " " + arguments)
                .lines()
                .toList();
    }

    private String mosquitto(String program, String arguments) throws Exception {
        return ReleasedFeaturesTest.run((program + " -h 127.0.0.1 -p " + (port - 4) + " -q 1 " + arguments).split(" "));
    }
}
