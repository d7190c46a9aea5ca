package io.ternmq.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.DeadLetterQueue;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TopicMessages;
import io.ternmq.jdbc.server.DatabaseKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Binary keys, headers and null bodies on every engine. Each message's tag names its row of the table. */
class MessageFieldsTest {
    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final byte[] BINARY = {0, -1, 2};
    private static final Set<String> ADDED_BY_THE_QUEUE = Set.of("FAILURE", "FAILURE_MS", "REDRIVEN_FROM");

    enum Engine {
        EMBEDDED,
        SERVER,
        POSTGRESQL,
        MYSQL,
        MARIADB
    }

    private static Map<String, Message> table(String topic) {
        Message plain = Message.to(topic).body(utf8("body"));
        Map<String, Message> rows = new LinkedHashMap<>();
        rows.put("text", plain.key("order 7").property("b", "1").property("a", "2"));
        rows.put("binary-key", plain.binaryKey(BINARY));
        rows.put("integer-key", plain.binaryKey(new byte[] {0, 0, 0, 1}));
        rows.put("empty-key", plain.binaryKey(new byte[0]));
        rows.put("key-with-line-break", plain.binaryKey(utf8("a\nb")));
        rows.put("text-as-binary-key", plain.binaryKey(utf8("größe 8")));
        rows.put("null-body", plain.nullBody());
        rows.put("empty-body", plain.body(new byte[0]));
        rows.put("repeated", plain.header("a", utf8("1")).property("b", "2").header("a", utf8("3")));
        rows.put(
                "odd-values",
                plain.header("null", null).header("empty", new byte[0]).header("bytes", BINARY));
        rows.put("integer-value", plain.header("n", new byte[] {0, 1}));
        rows.put(
                "odd-names",
                plain.header("", utf8("x")).header("TAGS", utf8("y")).header("\2", utf8("z")));
        rows.put("long-headers", plain.property("trace", "at x\n".repeat(2_000)).header("bytes", random(9_000)));
        rows.put("wide", plain.binaryKey(random(70_000)).header("bytes", random(270_000)));
        rows.put("almost-wide", plain.property("text", "x".repeat(32_650)));
        rows.replaceAll((name, message) -> message.tag(name));
        return rows;
    }

    @ParameterizedTest
    @EnumSource
    void fieldsSurviveRetriesDeadLettersRedrivesResendsAndDelays(Engine engine) {
        Map<String, Message> rows = table("kept");
        try (TernMQ mq = open(engine, "kept");
                Receiver receiver = mq.receiver("keeper", "kept").open()) {
            List<SendReceipt> receipts = rows.values().stream().map(mq::send).toList();
            receive(receiver, rows, lease -> lease.nack(Duration.ofMillis(1)));
            receive(receiver, rows, Lease::deadLetter);

            DeadLetterQueue dead = mq.admin().deadLetters("keeper");
            await().until(() -> dead.unresolved() == rows.size());
            for (SendReceipt receipt : receipts) {
                assertFields(dead.find(receipt.id()).orElseThrow().message(), rows);
                dead.redrive(receipt.id(), UnaryOperator.identity());
            }
            receive(receiver, rows, Lease::ack);

            receipts.forEach(receipt -> mq.admin().messages("kept").resend(receipt.id()));
            receive(receiver, rows, Lease::ack);

            rows.values().forEach(message -> mq.send(message.delay(Duration.ofMillis(50))));
            receive(receiver, rows, Lease::ack);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeySelectsThePartitionAndFindsItsMessages(Engine engine) {
        Map<String, Message> rows = table("found");
        rows.values().removeIf(message -> message.binaryKey().isEmpty());
        try (TernMQ mq = open(engine, "found")) {
            TopicMessages stored = mq.admin().messages("found");
            rows.forEach((name, message) -> {
                SendReceipt first = mq.send(message);
                SendReceipt second = mq.send(message);
                assertThat(second.partition()).as(name).isEqualTo(first.partition());
                assertThat(stored.withBinaryKey(message.binaryKey().orElseThrow(), 10))
                        .allSatisfy(found -> assertFields(found, rows))
                        .extracting(ReceivedMessage::id)
                        .as(name)
                        .containsOnly(first.id(), second.id());
                ReceivedMessage resent = stored.find(stored.resend(first.id())).orElseThrow();
                assertThat(resent.partition().id())
                        .as(name)
                        .isEqualTo(first.partition().id());
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeadLettersFieldsCanBeEdited(Engine engine) {
        List<UnaryOperator<Message>> edits = List.of(
                message -> message.binaryKey(BINARY)
                        .header("a", null)
                        .header("b", BINARY)
                        .nullBody(),
                message -> message.property("a", "2"),
                message -> message.binaryKey(utf8("text")).headers(List.of()).body(utf8("again")));
        try (TernMQ mq = open(engine, "edited");
                Receiver receiver = mq.receiver("editor", "edited").open()) {
            Message expected =
                    Message.to("edited").tag("row").key("k").property("a", "1").body(utf8("body"));
            String id = mq.send(expected).id();
            DeadLetterQueue dead = mq.admin().deadLetters("editor");
            for (UnaryOperator<Message> edit : edits) {
                receive(receiver, Map.of("row", expected), Lease::deadLetter);
                await().until(() -> dead.unresolved() == 1);
                dead.redrive(id, edit);
                expected = edit.apply(expected);
            }
            receive(receiver, Map.of("row", expected), Lease::ack);
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheSizeOfTheMessageLimitsItsFields(Engine engine) {
        Message plain = Message.to("large").body(utf8("body"));
        Map<String, Message> rows = new HashMap<>(Map.of(
                "key", plain.binaryKey(random(100_000)),
                "header", plain.header("bytes", random(200_000)),
                "property", plain.property("text", "x".repeat(500_000))));
        rows.replaceAll((name, message) -> message.tag(name));
        try (TernMQ mq = open(engine, "large");
                Receiver receiver = mq.receiver("lifter", "large").open()) {
            List<SendReceipt> receipts = rows.values().stream().map(mq::send).toList();
            receive(receiver, rows, Lease::deadLetter);
            DeadLetterQueue dead = mq.admin().deadLetters("lifter");
            await().until(() -> dead.unresolved() == rows.size());
            receipts.forEach(receipt -> dead.redrive(receipt.id(), UnaryOperator.identity()));
            receive(receiver, rows, Lease::ack);

            assertThatThrownBy(() -> mq.send(plain.binaryKey(random(5 << 20))))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("at most");
        }
    }

    private static TernMQ open(Engine engine, String topic) {
        TernMQBuilder builder = switch (engine) {
            case EMBEDDED -> TernMQ.at("mem:");
            case SERVER -> SERVER.queue();
            case POSTGRESQL, MYSQL, MARIADB -> DatabaseQueue.of(DatabaseKind.valueOf(engine.name()), "fields_");
        };
        TernMQ mq = PatientSends.of(builder.open());
        mq.admin().putTopic(topic, 2);
        return mq;
    }

    private static void receive(Receiver receiver, Map<String, Message> rows, Consumer<Lease> outcome) {
        List<Lease> leases = new ArrayList<>();
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).until(() -> {
            leases.addAll(receiver.receive(rows.size(), LEASE, Duration.ofSeconds(1)));
            return leases.size() >= rows.size();
        });
        assertThat(leases)
                .extracting(lease -> lease.message().tag().orElseThrow())
                .containsExactlyInAnyOrderElementsOf(rows.keySet());
        leases.forEach(lease -> assertFields(lease.message(), rows));
        leases.forEach(outcome);
    }

    private static void assertFields(ReceivedMessage received, Map<String, Message> rows) {
        String row = received.tag().orElseThrow();
        Message sent = rows.get(row);
        assertThat(received.binaryKey().orElse(null))
                .as(row)
                .isEqualTo(sent.binaryKey().orElse(null));
        assertThat(received.keys()).as(row).isEqualTo(sent.keys());
        assertThat(received.isBodyNull()).as(row).isEqualTo(sent.isBodyNull());
        assertThat(received.body()).as(row).isEqualTo(sent.body());
        List<MessageHeader> headers = new ArrayList<>(received.headers());
        headers.removeIf(header -> ADDED_BY_THE_QUEUE.contains(header.name()));
        assertThat(headers).as(row).isEqualTo(sent.headers());
        Map<String, String> properties = new HashMap<>(received.properties());
        properties.keySet().removeAll(ADDED_BY_THE_QUEUE);
        assertThat(properties).as(row).isEqualTo(row.equals("odd-names") ? Map.of() : sent.properties());
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
