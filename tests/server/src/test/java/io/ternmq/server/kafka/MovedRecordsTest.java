package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.Filter;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.junit.TestClock;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.PatientClient;
import io.ternmq.server.cli.CommandRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each way of moving a message keeps all its fields. Kafka's clients write and read the messages, because their data
 * model is the widest. {@code -Dternmq.seed=N} gives other records.
 */
@Tag("soak")
class MovedRecordsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PARTITIONS = 6;
    private static final Header DELAYED = new RecordHeader("tern-delay-ms", "3600000".getBytes(UTF_8));
    /** The properties that a move is documented to add, and the header that a send consumes. */
    private static final Set<String> IGNORED = Set.of("REDRIVEN_FROM", DELAYED.key());
    /** By shard count. */
    private static final Map<Integer, KafkaSetup> SERVERS = new HashMap<>();

    private final RandomRecords records = new RandomRecords(Long.getLong("ternmq.seed", 1));
    private final CommandRun tern = new CommandRun();

    @TempDir
    private Path folder;

    private record Fields(int partition, String key, String value, long timestamp, List<String> headers) {
        static Fields of(int partition, byte[] key, byte[] value, long timestamp, Header[] headers) {
            return new Fields(
                    partition,
                    text(key),
                    text(value),
                    timestamp,
                    Stream.of(headers)
                            .filter(header -> !IGNORED.contains(header.key()))
                            .map(header -> header.key() + "=" + text(header.value()))
                            .toList());
        }

        private static String text(byte[] bytes) {
            if (bytes == null) {
                return "null";
            }
            return bytes.length > 32
                    ? "#" + Arrays.hashCode(bytes)
                    : HexFormat.of().formatHex(bytes);
        }
    }

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        for (int shards = 1; shards <= 3; shards++) {
            SERVERS.put(shards, KafkaSetup.server(data, shards));
        }
    }

    @AfterAll
    static void stop() {
        SERVERS.values().forEach(KafkaSetup::close);
    }

    @ParameterizedTest
    @CsvSource({"1, 2,", "2, 3,", "3, 2,", "2, 1, FILE", "2, 3, POSTGRESQL", "1, 2, MARIADB"})
    void aCopyKeepsAllFields(int fromShards, int toShards, String through) throws Exception {
        KafkaSetup from = SERVERS.get(fromShards);
        KafkaSetup to = SERVERS.get(toShards);
        String topic = create(from, "copy" + fromShards + through, PARTITIONS);
        List<Fields> sent = send(from, records.next(topic, 100));
        String between = through == null ? from.url() : queue(through, topic);
        if (between.startsWith("jdbc:") && fromShards > 1) {
            assertThat(tern.run("copy", from.url(), between, "--topic", topic, "--keep", "all"))
                    .isOne();
            assertThat(tern.err()).contains("cannot keep both", "--keep numbers");
            run("copy", from.url(), between, "--topic", topic, "--keep", "numbers");
        } else if (through != null) {
            copy(from.url(), between, topic);
        }
        copy(between, to.url(), topic);
        copy(between, to.url(), topic);

        assertThat(read(to, topic)).containsExactlyElementsOf(sent);
        assertThat(orderingKeys(to, topic)).hasSizeGreaterThan(1).isEqualTo(orderingKeys(from, topic));
    }

    private static Set<String> orderingKeys(KafkaSetup server, String topic) throws Exception {
        Set<String> keys = new HashSet<>();
        try (TernMQ mq = PatientClient.open(server.url())) {
            var engine = EngineMQ.engineOf(mq);
            for (var partition : engine.readable(topic).get()) {
                long offset = 0;
                ReadResponse page;
                do {
                    page = engine.read(new ReadRequest(
                                    ReadRequest.TOOLS_GROUP, partition, offset, Filter.all(), 100, Duration.ZERO))
                            .get();
                    page.messages().forEach(message -> keys.add(message.orderingKey()));
                    offset = page.nextOffset();
                } while (!page.messages().isEmpty());
            }
        }
        return keys;
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 6", "1, 3, 8", "2, 3, 6", "3, 2, 5", "2, 1, 6"})
    void aCopiedKeyOfTheJavaApiIsWhereItsNextMessageGoes(int fromShards, int toShards, int partitions) {
        KafkaSetup from = SERVERS.get(fromShards);
        KafkaSetup to = SERVERS.get(toShards);
        String topic = create(from, "keys" + fromShards + toShards + partitions, partitions);
        try (TernMQ source = PatientClient.open(from.url());
                TernMQ target = PatientClient.open(to.url())) {
            IntStream.range(0, 20)
                    .forEach(i -> source.send(Message.to(topic).key("k" + i).body("old")));
            copy(from.url(), to.url(), topic);

            assertThat(target.admin().messages(topic).browse(MessageSelection.ALL))
                    .hasSize(20)
                    .allSatisfy(old -> assertThat(target.send(Message.to(topic).keys(old.keys()))
                                    .partition())
                            .isEqualTo(old.partition()));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 3, 5", "2, 1, 6", "3, 2, 1"})
    void aRestoreAndARecoveryKeepAllFields(int fromShards, int toShards, int partitions) throws Exception {
        KafkaSetup from = SERVERS.get(fromShards);
        KafkaSetup to = SERVERS.get(toShards);
        String topic = create(from, "restore" + fromShards + toShards, partitions);
        List<Fields> sent = send(from, records.next(topic, 100));
        String backups = folder.resolve("backups").toString();
        run("backup", backups, "--connect", from.url());
        run("restore", backups, "--topic", topic, "--as", topic + "r", "--connect", to.url());
        assertThat(read(to, topic + "r")).containsExactlyElementsOf(sent);
        try (var consumer = to.consumer()) {
            assertThat(consumer.partitionsFor(topic + "r")).hasSize(partitions);
        }

        Path data = folder.resolve("restored");
        run("restore", backups, "--data", data.toString());
        try (var restored = KafkaSetup.server(folder, fromShards, "data.dir=" + data)) {
            assertThat(read(restored, topic)).containsExactlyElementsOf(sent);
        }
    }

    @Test
    void anAppendThatMustKeepAllPartitionsRejectsTooFew() throws Exception {
        String topic = create(SERVERS.get(1), "narrow", PARTITIONS);
        create(SERVERS.get(2), topic, 2);
        send(SERVERS.get(1), records.next(topic, 50));

        assertThat(tern.run(
                        "copy",
                        SERVERS.get(1).url(),
                        SERVERS.get(2).url(),
                        "--topic",
                        topic,
                        "--append",
                        "--keep",
                        "all"))
                .isOne();
        assertThat(tern.err()).contains("2 partitions (expected: the source's 6");
        assertThat(read(SERVERS.get(2), topic)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"FILE", "POSTGRESQL"})
    void aDelayKeepsAllFieldsAlsoIfItIsCopiedAndRescheduled(String through) throws Exception {
        KafkaSetup to = SERVERS.get(2);
        String topic = create(SERVERS.get(1), "delay" + through, PARTITIONS);
        List<Fields> sent = send(SERVERS.get(1), records.next(topic, 30, DELAYED));
        String between = copy(SERVERS.get(1).url(), queue(through, topic), topic);
        reschedule(between, topic, Duration.ofDays(1));
        copy(between, to.url(), topic);
        reschedule(to.url(), topic, Duration.ofMillis(200));

        await().atMost(PATIENCE).until(() -> read(to, topic).size() == sent.size());
        assertThat(withoutIds(read(to, topic))).containsExactlyInAnyOrderElementsOf(sent);
    }

    private static void reschedule(String address, String topic, Duration delay) {
        try (TernMQ mq = PatientClient.open(address)) {
            DelayedQueue delayed = mq.admin().delayed(topic);
            delayed.next(100)
                    .forEach(entry -> assertThat(
                                    delayed.move(entry, Instant.now().plus(delay)))
                            .isTrue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SERVER", "FILE", "POSTGRESQL"})
    void aRetryADeadLetterAndARedriveKeepAllFields(String engine) throws Exception {
        String topic = create(SERVERS.get(1), "retry" + engine, 1);
        List<Fields> sent = send(SERVERS.get(1), records.next(topic, 30));
        String address = engine.equals("SERVER")
                ? SERVERS.get(1).url()
                : copy(SERVERS.get(1).url(), queue(engine, topic), topic);
        String redriven = topic + "r";
        try (TernMQ mq = PatientClient.open(address);
                Receiver receiver = mq.receiver(topic, topic).unordered().open()) {
            mq.admin().putTopic(redriven, 1);
            DeadLetterQueue dead = mq.admin().deadLetters(topic);
            receive(receiver, sent.size()).forEach(lease -> lease.nack(Duration.ofMillis(1)));
            deadLetter(receive(receiver, sent.size()), dead);
            assertThat(dead.retryAll()).isEqualTo(sent.size());
            List<Lease> retried = receive(receiver, sent.size());
            deadLetter(retried, dead);
            retried.forEach(lease -> dead.redrive(lease.message().id(), message -> message.toTopic(redriven)));
            await().atMost(PATIENCE)
                    .until(() -> mq.admin().topic(redriven).orElseThrow().messages() == sent.size());
        }
        copy(address, SERVERS.get(2).url(), redriven);

        assertThat(read(SERVERS.get(2), redriven)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void compactionKeepsAllFields() throws Exception {
        String topic = create(SERVERS.get(1), "compacted", 2);
        List<Fields> sent = send(
                SERVERS.get(1),
                records.next(topic, 200).stream()
                        .filter(record -> record.key() != null)
                        .toList());
        String address = copy(SERVERS.get(1).url(), queue("FILE", topic), topic);
        String earlierCopy = copy(address, queue("FILE", "earlier"), topic);
        Map<String, Fields> newest = new HashMap<>();
        sent.forEach(fields -> newest.put(fields.key(), fields));
        TestClock clock = TestClock.standing();
        try (TernMQ mq = TernMQ.at(address).using(clock).open()) {
            mq.admin().putTopic(topic, 2, Map.of("cleanup.policy", "COMPACTION"));
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                mq.send(Message.to("filler").body(new byte[1 << 20]));
                clock.advance(Duration.ofDays(1));
                return mq.admin().messages(topic).browse(MessageSelection.ALL).count() <= newest.size();
            });
        }
        copy(address, earlierCopy, topic);
        copy(address, SERVERS.get(2).url(), topic);

        newest.values().removeIf(fields -> fields.value().equals("null"));
        assertThat(read(SERVERS.get(2), topic)).isSubsetOf(sent).containsAll(newest.values());
    }

    @Test
    void forwardingThroughTheJavaApiKeepsAllFields() throws Exception {
        KafkaSetup server = SERVERS.get(1);
        String from = create(server, "to-java", 1);
        String to = create(server, "from-java", 1);
        List<Fields> sent = send(server, records.next(from, 32));
        try (TernMQ mq = PatientClient.open(server.url());
                Receiver receiver = mq.receiver("forwarder", from).unordered().open()) {
            for (Lease lease : receive(receiver, sent.size())) {
                ReceivedMessage received = lease.message();
                Message message = Message.to(to).body(received.body()).headers(received.headers());
                message = received.binaryKey().map(message::binaryKey).orElse(message);
                mq.send(received.isBodyNull() ? message.nullBody() : message);
            }
        }
        assertThat(withoutIds(read(server, to)))
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("timestamp")
                .containsExactlyInAnyOrderElementsOf(sent);
    }

    private static void deadLetter(List<Lease> leases, DeadLetterQueue dead) {
        leases.forEach(Lease::deadLetter);
        await().atMost(PATIENCE).until(() -> dead.unresolved() == leases.size());
    }

    private static List<Lease> receive(Receiver receiver, int count) {
        List<Lease> leases = new ArrayList<>();
        await().atMost(PATIENCE).pollInSameThread().until(() -> {
            leases.addAll(receiver.receive(count, PATIENCE, Duration.ofSeconds(1)));
            return leases.size() >= count;
        });
        return leases;
    }

    private String queue(String kind, String name) {
        return kind.equals("FILE")
                ? "file:" + folder.resolve(name)
                : DatabaseServer.shared(DatabaseKind.valueOf(kind)).createDatabase(name.toLowerCase(Locale.ROOT));
    }

    private static String create(KafkaSetup server, String topic, int partitions) {
        try (TernMQ mq = PatientClient.open(server.url())) {
            return EngineMQ.engineOf(mq)
                    .serverAdmin()
                    .topics()
                    .createWithTotal(topic, partitions, TopicAdmin.Change.NONE)
                    .name();
        }
    }

    private String copy(String from, String to, String topic) {
        run("copy", from, to, "--topic", topic, "--retry-for", "20s");
        return to;
    }

    private void run(String... arguments) {
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("--timeout", "30s"))
                .toArray(String[]::new);
        assertThat(tern.run(all)).as(() -> tern.out() + tern.err()).isZero();
    }

    /** Returns the records by partition, and then in the order of their sends. */
    private static List<Fields> send(KafkaSetup server, List<ProducerRecord<byte[], byte[]>> records) throws Exception {
        List<Fields> sent = new ArrayList<>();
        try (var producer = server.producer()) {
            var receipts = records.stream().map(producer::send).toList();
            for (int i = 0; i < records.size(); i++) {
                var record = records.get(i);
                sent.add(Fields.of(
                        receipts.get(i).get().partition(),
                        record.key(),
                        record.value(),
                        record.timestamp(),
                        record.headers().toArray()));
            }
        }
        sent.sort(Comparator.comparingInt(Fields::partition));
        return sent;
    }

    private static List<Fields> read(KafkaSetup server, String topic) {
        List<Fields> read = new ArrayList<>();
        try (var consumer = server.consumer("auto.offset.reset=earliest", "fetch.max.wait.ms=20")) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(record -> read.add(Fields.of(
                                        record.partition(),
                                        record.key(),
                                        record.value(),
                                        record.timestamp(),
                                        record.headers().toArray())));
                        return ends.keySet().stream().allMatch(each -> consumer.position(each) >= ends.get(each));
                    });
        }
        read.sort(Comparator.comparingInt(Fields::partition));
        return read;
    }

    /** What TernMQ's client has sent again has a header with its id. */
    private static List<Fields> withoutIds(List<Fields> records) {
        return records.stream()
                .map(each -> new Fields(
                        each.partition,
                        each.key,
                        each.value,
                        each.timestamp,
                        each.headers.stream()
                                .filter(header -> !header.startsWith("tern-id="))
                                .toList()))
                .toList();
    }
}
