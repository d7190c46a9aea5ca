package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.PatientClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages are the same in TernMQ's client, whether or not they travel in record batches. */
@SuppressWarnings("try") // subscriptions are only closed
class ClientBatchesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int COUNT = 48;

    private static KafkaSetup server;
    private static int topics;

    private final String topic = "t" + topics++;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = KafkaSetup.server(folder, 1);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "lz4, usual, , , true",
        "zstd, usual, , , true",
        "gzip, usual, , , true",
        "none, usual, , , true",
        "lz4, usual, message.timestamp.type, LogAppendTime, true",
        "lz4, usual, max.message.bytes, 260, false",
        "lz4, binary, , , false",
        "lz4, two keys, , , false",
        "lz4, spaced key, , , false",
        "lz4, empty, , , false"
    })
    void everyFieldSurvives(String codec, String shape, String setting, String value, boolean isWhole) {
        try (TernMQ mq =
                PatientClient.at(server.url()).set("compression.type", codec).open()) {
            mq.admin().putTopic(topic, 1, setting == null ? Map.of() : Map.of(setting, value));
            List<SendReceipt> receipts = sendTwice(mq, shape);

            List<ReceivedMessage> read = read(mq, Filter.all(), 2 * COUNT, 2 * COUNT);
            assertThat(read)
                    .extracting(ReceivedMessage::id)
                    .isEqualTo(receipts.stream().map(SendReceipt::id).toList());
            assertThat(read)
                    .extracting(ReceivedMessage::offset)
                    .isEqualTo(receipts.stream().map(SendReceipt::offset).toList());
            assertThat(read)
                    .allSatisfy(each -> assertThat(each.sentAt())
                            .isBetween(
                                    each.storedAt().minus(PATIENCE),
                                    each.storedAt().plus(PATIENCE)));
            assertHalvesEqual(fields(read));
            assertThat(fields(read(mq, Filter.all(), 2 * COUNT, 19))).isEqualTo(fields(read));
            assertThat(fields(lease(mq))).isEqualTo(fields(read));
            assertHalvesEqual(fields(read(mq, Filter.tags("paid"), COUNT / 4, COUNT)));
            assertHalvesEqual(readWithKafka());
            assertThat(isLastInBatch(mq)).isEqualTo(isWhole);
        }
    }

    @Test
    void largeResponsesEndWithAWholeBatch() {
        int batchCount = 300;
        try (TernMQ mq = PatientClient.open(server.url())) {
            mq.admin().putTopic(topic, 1);
            List<String> bodies =
                    IntStream.range(0, 12 * batchCount).mapToObj(i -> "m" + i).toList();
            try (var producer = server.producer("compression.type=lz4", "linger.ms=60000", "batch.size=100000")) {
                for (int i = 0; i < bodies.size(); i++) {
                    var _ = producer.send(
                            new ProducerRecord<>(topic, 0, null, bodies.get(i).getBytes(UTF_8)));
                    if ((i + 1) % batchCount == 0) {
                        producer.flush();
                    }
                }
            }
            Engine engine = EngineMQ.engineOf(mq);
            var pull = new ReadRequest(
                    ReadRequest.TOOLS_GROUP, engine.readable(topic).join().get(0), 0, Filter.all(), 1_400, PATIENCE);
            assertThat(engine.read(pull).join().nextOffset()).isEqualTo(4L * batchCount);

            var options = new MemberOptions(
                    topic,
                    MemberOptions.Mode.LEASED,
                    Map.of(topic, Filter.all()),
                    Ordering.NONE,
                    Optional.empty(),
                    StartAt.EARLIEST);
            List<StoredMessage> all = new ArrayList<>();
            try (GroupMember member = engine.join(options, () -> {}).join()) {
                repeatUntil(() -> {
                    List<LeasedMessage> leases = member.receive(
                                    new GroupMember.LeaseRequest(topic, 1_400, PATIENCE, POLL))
                            .join();
                    leases.forEach(lease -> all.add(lease.message()));
                    if (leases.size() > batchCount) { // the client asks for few until it has recognized the server
                        assertThat(all.size() % batchCount).isZero();
                    }
                    return all.size() >= bodies.size();
                });
            }
            assertThat(all)
                    .extracting(message -> new String(message.body(), UTF_8))
                    .isEqualTo(bodies);
        }
    }

    @Test
    void theSizeLimitAppliesToEachUncompressedMessage() {
        try (TernMQ mq = PatientClient.open(server.url())) {
            mq.admin().putTopic(topic, 1, Map.of("max.message.bytes", "2000"));
            assertThat(sendTwice(mq, "usual")).hasSize(2 * COUNT);
            List<Message> large = IntStream.range(0, COUNT)
                    .mapToObj(i -> Message.to(topic).body(new byte[2_001]))
                    .toList();

            assertThatThrownBy(() -> mq.producer().timeout(PATIENCE).open().send(large))
                    .hasMessageContaining("max.message.bytes");
        }
    }

    @ParameterizedTest
    @CsvSource({"zstd, key, false", "snappy, '\t', false", "lz4, a key, false", "gzip, key, true", "none, '\t', true"})
    void aKafkaKeyIsAnOrderingKey(String codec, String prefix, boolean isSplit) {
        try (TernMQ mq = PatientClient.open(server.url())) {
            mq.admin().putTopic(topic, 1);
            try (var producer = server.producer("compression.type=" + codec, "linger.ms=60000")) {
                for (int i = 0; i < COUNT; i++) {
                    var record =
                            new ProducerRecord<>(topic, (prefix + i % 2).getBytes(UTF_8), ("m" + i).getBytes(UTF_8));
                    record.headers().add(isSplit ? "tern-deliver-at" : "other", "1".getBytes(UTF_8));
                    var _ = producer.send(record);
                }
            }
            List<String> all = IntStream.range(0, COUNT).mapToObj(i -> "m" + i).toList();
            assertThat(read(mq, Filter.all(), COUNT, COUNT))
                    .extracting(ReceivedMessage::text)
                    .isEqualTo(all);
            List<Long> handled = new CopyOnWriteArrayList<>();

            try (Subscription _ = mq.consumer(topic)
                    .startAt(StartAt.EARLIEST)
                    .ordered()
                    .concurrency(2)
                    .invisible(PATIENCE)
                    .on(topic, message -> {
                        if (message.offset() == 0) {
                            await().atMost(PATIENCE).until(() -> handled.contains(1L));
                        }
                        handled.add(message.offset());
                    })
                    .start()) {
                await().atMost(PATIENCE).until(() -> handled.size() == COUNT);
            }

            assertThat(handled).startsWith(1L);
            assertThat(handled.stream().filter(offset -> offset % 2 == 0)).isSorted();
            assertThat(handled.stream().filter(offset -> offset % 2 == 1)).isSorted();
        }
    }

    /** The first batch on a connection has RocketMQ's format. */
    private List<SendReceipt> sendTwice(TernMQ mq, String shape) {
        Producer producer = mq.producer().timeout(PATIENCE).open();
        List<Message> messages =
                IntStream.range(0, COUNT).mapToObj(i -> message(i, shape)).toList();
        List<SendReceipt> receipts = new ArrayList<>(producer.send(messages));
        receipts.addAll(producer.send(messages));
        return receipts;
    }

    private Message message(int i, String shape) {
        Message plain = Message.to(topic).body("order ".repeat(20) + i);
        return switch (i % 8) {
            case 0 -> plain;
            case 1 -> plain.key("订单-" + i).property("b", "ü " + i).property("a", "1");
            case 2 -> plain.orderingGroup("customer " + i);
            case 3 -> plain.key("k" + i).orderingGroup("k" + i);
            case 4 -> plain.key("k" + i).orderingGroup("c" + i).lane("blue");
            case 5 -> plain.tag("paid").property("a", "2");
            case 6 -> plain.body("");
            default ->
                switch (shape) {
                    case "binary" -> plain.binaryKey(new byte[] {-1, 2});
                    case "two keys" -> plain.key("a").key("b");
                    case "spaced key" -> plain.key("a b");
                    case "empty" -> plain.key("a").body("");
                    default -> plain.tag("open");
                };
        };
    }

    private static void assertHalvesEqual(List<String> all) {
        assertThat(all.subList(all.size() / 2, all.size())).isEqualTo(all.subList(0, all.size() / 2));
    }

    private static List<String> fields(List<ReceivedMessage> messages) {
        return messages.stream()
                .map(m -> List.of(
                                m.text(),
                                m.keys(),
                                m.binaryKey().map(Arrays::toString),
                                m.tag(),
                                m.orderingGroup(),
                                m.lane(),
                                m.properties(),
                                m.attempt())
                        .toString())
                .toList();
    }

    private List<ReceivedMessage> read(TernMQ mq, Filter filter, int count, int step) {
        List<ReceivedMessage> all = new ArrayList<>();
        try (Reader reader =
                mq.reader(topic).filter(filter).startAt(StartAt.EARLIEST).open()) {
            repeatUntil(() -> all.addAll(reader.read(step, POLL)) && all.size() >= count);
        }
        return all;
    }

    @ParameterizedTest
    @CsvSource({"lz4, true", "none, true", "lz4, false"})
    void theKeyOfAKafkaRecordInABatchIsItsOrderingKey(String codec, boolean hasKeys) {
        try (TernMQ mq = PatientClient.open(server.url());
                var producer = server.producer("compression.type=" + codec, "linger.ms=10000")) {
            mq.admin().putTopic(topic, 1);
            for (int i = 0; i < COUNT; i++) {
                byte[] key = hasKeys && i >= COUNT / 2 ? new byte[] {'k'} : null;
                var _ = producer.send(new ProducerRecord<>(topic, key, new byte[] {(byte) i}));
            }
            producer.flush();

            try (Receiver receiver = mq.receiver(topic, topic).open()) {
                List<Lease> held = new ArrayList<>();
                int expected = hasKeys ? COUNT / 2 + 1 : COUNT;
                repeatUntil(() -> {
                    held.addAll(receiver.receive(32, PATIENCE, POLL));
                    return held.size() >= expected;
                });

                assertThat(held)
                        .hasSize(expected)
                        .allMatch(lease -> lease.message().attempt() == 1);
                assertThat(receiver.receive(32, PATIENCE, POLL)).isEmpty();
            }
        }
    }

    private List<ReceivedMessage> lease(TernMQ mq) {
        List<ReceivedMessage> all = new CopyOnWriteArrayList<>();
        try (Subscription _ = mq.consumer(topic)
                .startAt(StartAt.EARLIEST)
                .invisible(PATIENCE)
                .on(topic, all::add)
                .start()) {
            repeatUntil(() -> all.size() >= 2 * COUNT);
        }
        all.sort(Comparator.comparingLong(ReceivedMessage::offset));
        return all;
    }

    private List<String> readWithKafka() {
        List<String> all = new ArrayList<>();
        try (var consumer = server.consumer("auto.offset.reset=earliest", "fetch.max.wait.ms=10")) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            repeatUntil(() -> {
                consumer.poll(POLL)
                        .forEach(r -> all.add(
                                Arrays.toString(r.key()) + Arrays.toString(r.value()) + withoutId(r.headers())));
                return all.size() >= 2 * COUNT;
            });
        }
        return all;
    }

    private static void repeatUntil(BooleanSupplier isDone) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(isDone::getAsBoolean);
    }

    /** Finds the last two messages by their ids. In a stored batch, their positions are consecutive. */
    private boolean isLastInBatch(TernMQ mq) {
        List<Long> positions = read(mq, Filter.all(), 2 * COUNT, COUNT).stream()
                .skip(2 * COUNT - 2)
                .map(each -> OffsetMessageId.decode(EngineMQ.engineOf(mq)
                                .serverAdmin()
                                .messages()
                                .get(topic, each.id())
                                .offsetId())
                        .position())
                .toList();
        return positions.get(1) - positions.get(0) == 1;
    }

    /** Only a message that is stored singly has this header. */
    private static List<Header> withoutId(Headers headers) {
        return Arrays.stream(headers.toArray())
                .filter(header -> !header.key().equals("tern-id"))
                .toList();
    }
}
