package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The data directory of the first release opens whole. Its server was stopped once and killed later, so both the checkpoint
 * and the log tail count. {@link ReleasedDataTest} covers later releases.
 */
class ReleasedFolderTest {

    private static final Duration WAIT = Duration.ofSeconds(20);

    /** What the group billing had acknowledged. */
    private static final Set<String> DONE = Set.of(
            "order 3",
            "order 4",
            "order 5",
            "order 6",
            "order 8",
            "order 11",
            "order 17",
            "order 18",
            "order 23",
            "order 28");

    /** Due in June 2036. */
    private static final SendReceipt REMINDER = new SendReceipt(
            "79CC0B1EE153FC7BB350742489060000",
            new Partition("reminders", "broker-a", 3),
            0,
            Optional.of(
                    "djEgcmVtaW5kZXJzIGJyb2tlci1hIDIwOTU4OTEyMDAwMDAgNzlDQzBCMUVFMTUzRkM3QkIzNTA3NDI0ODkwNjAwMDA="));

    @TempDir
    Path folder;

    private TernServer server;
    private TernMQ mq;

    @BeforeEach
    void open() throws IOException {
        ReleasedServer.unzip(ReleasedServer.FIXTURES.resolve("data-folder.zip"), folder);
        start();
        assertThat(mq.admin().finalizeUpgrade()).isTrue();
        close();
        start();
    }

    private void start() throws IOException {
        server = TernServer.start(new SettingsReader()
                .value(ServerSetting.DATA_DIR, folder.toString(), "test")
                .value(ServerSetting.NAME_SERVER_PORT, "0", "test")
                .value(ServerSetting.BROKER_PORT, "0", "test")
                .value(ServerSetting.GRPC_PORT, "0", "test")
                .value(ServerSetting.RETENTION_TIME, "3650d", "test")
                // The producer of the half message is gone; its group is checked one interval later.
                .value(ServerSetting.TRANSACTION_CHECK_INTERVAL, "1s", "test")
                .settings());
        mq = PatientSends.of(RemoteServer.queueAt("tern://127.0.0.1:" + server.nameServerPort())
                .transactions("shop", prepared -> Decision.COMMIT)
                .open());
    }

    @AfterEach
    void close() {
        mq.close();
        server.close();
    }

    @Test
    void messagesAreThereWithAllThatTheyCarry() {
        assertThat(mq.admin().topic("orders").orElseThrow().partitions()).hasSize(3);
        List<ReceivedMessage> orders = read("orders", 30);
        assertThat(orders)
                .extracting(ReceivedMessage::text)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 30).mapToObj(i -> "order " + i).toList());
        assertThat(orders).allSatisfy(order -> {
            assertThat(order.properties()).containsEntry("shop", "Zürich");
            assertThat(order.keys()).containsExactly(order.text().replace("order ", "k"));
        });
        assertThat(read("catalogue", 1)).extracting(ReceivedMessage::text).containsExactly("page ".repeat(20_000));
    }

    @Test
    void groupsGoOnWhereTheyWere() {
        Queue<String> taken = new ConcurrentLinkedQueue<>();
        mq.consumer("billing").on("orders", order -> taken.add(order.text())).start();
        Awaitility.await().atMost(WAIT).until(() -> taken.size() >= 30 - DONE.size());
        assertThat(taken).doesNotContainAnyElementsOf(DONE).doesNotHaveDuplicates();
        try (Reader audit =
                mq.reader("orders").group("audit").startAt(StartAt.EARLIEST).open()) {
            assertThat(audit.partitions()).extracting(audit::position).containsExactlyInAnyOrder(12L, 0L, 0L);
        }
    }

    @Test
    void delayedMessagesStayPending() {
        assertThat(read("reminders", 1)).extracting(ReceivedMessage::text).containsExactly("soon");
        assertThat(mq.recall(REMINDER)).isEqualTo(RecallResult.CANCELLED);
    }

    @Test
    void aHalfMessageIsDecidedByItsProducers() {
        assertThat(read("receipts", 1)).extracting(ReceivedMessage::text).containsExactly("paid");
    }

    @Test
    void deadLettersAreKept() {
        assertThat(read(mq.admin().deadLetterTopic("ledger"), 1))
                .extracting(ReceivedMessage::text)
                .containsExactly("unreadable");
    }

    @Test
    void settingsOfGroupsAreKept() {
        Queue<String> tried = new ConcurrentLinkedQueue<>();
        mq.consumer("strict")
                .on("payments", payment -> {
                    tried.add(payment.text());
                    throw new IllegalStateException("any");
                })
                .retry(Retry.every(Duration.ofMillis(100)))
                .start();
        assertThat(read(mq.admin().deadLetterTopic("strict"), 2)).hasSize(2);
        assertThat(tried).as("which the group was set to try once").containsExactlyInAnyOrder("unreadable", "second");
    }

    @Test
    void newMessagesAreAppended() {
        mq.send(Message.to("catalogue").body("new"));
        assertThat(read("catalogue", 2)).hasSize(2);
    }

    private List<ReceivedMessage> read(String topic, int count) {
        Awaitility.await().atMost(WAIT).until(() -> mq.admin().topic(topic).isPresent());
        List<ReceivedMessage> read = new ArrayList<>();
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            Awaitility.await().atMost(WAIT).until(() -> {
                read.addAll(reader.read(count, Duration.ofMillis(200)));
                return read.size() >= count;
            });
        }
        return read;
    }
}
