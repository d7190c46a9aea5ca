package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several processes send in every way at once and share a consumer group, on each database with its own driver. */
class DatabaseConcurrencyTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SENDERS = 6;
    private static final int STEPS = 60;
    private static final String TOPIC = "orders";

    private final Set<String> expected = ConcurrentHashMap.newKeySet();
    private final List<ReceivedMessage> received = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void exactlyTheCommittedMessagesArriveInOrderAndWithoutGaps(DatabaseKind kind) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        ExecutorService threads = Executors.newFixedThreadPool(SENDERS);
        try (TernMQ one = open(kind);
                TernMQ two = open(kind);
                Connection neverCommitted = database.connect()) {
            one.admin().putTopic(TOPIC, 4);
            one.consumer("billing").on(TOPIC, received::add).start();
            two.consumer("billing").on(TOPIC, received::add).start();
            neverCommitted.setAutoCommit(false);
            one.joining(neverCommitted).send(Message.to(TOPIC).body("never"));
            List<Callable<Boolean>> senders = new ArrayList<>();
            for (int seed = 0; seed < SENDERS; seed++) {
                int sender = seed;
                senders.add(() -> send(sender % 2 == 0 ? one : two, database, sender));
            }
            for (Future<Boolean> each : threads.invokeAll(senders)) {
                assertThat(each.get()).isTrue();
            }
            await().atMost(TIMEOUT).until(() -> received.size() >= expected.size());
            await().atMost(TIMEOUT)
                    .until(() -> one.admin().lag("billing", TOPIC).equals(Lag.NONE));
            assertThat(one.admin().topic(TOPIC).orElseThrow()).satisfies(topic -> {
                assertThat(topic.messages()).as("offsets without gaps").isEqualTo(expected.size());
                assertThat(topic.waiting()).as("cancelled messages").isZero();
            });
            assertThat(List.of(one.admin().health(), two.admin().health())).containsOnly(Health.UP);
        } finally {
            threads.shutdownNow();
        }
        assertThat(received).extracting(ReceivedMessage::text).containsExactlyInAnyOrderElementsOf(expected);
        for (int sender = 0; sender < SENDERS; sender++) {
            for (String way : List.of("plain", "joined")) {
                String key = way + sender;
                assertThat(received.stream()
                                .filter(message -> message.key().orElseThrow().equals(key))
                                .sorted(Comparator.comparingLong(ReceivedMessage::offset))
                                .map(ReceivedMessage::text))
                        .isSorted();
            }
        }
    }

    private static TernMQ open(DatabaseKind kind) {
        return DatabaseQueue.of(kind, "concurrent_").set("beat", "PT2S").open();
    }

    /** The sender's number is its seed. */
    private boolean send(TernMQ mq, DatabaseServer database, int sender) throws SQLException {
        Random random = new Random(sender);
        Producer patient = mq.producer().timeout(TIMEOUT).open();
        List<CompletableFuture<SendReceipt>> pending = new ArrayList<>();
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            Producer joined = mq.joining(connection);
            for (int step = 0; step < STEPS; step++) {
                String text = sender + " " + (1_000 + step);
                Message message = Message.to(TOPIC).key("other").body(text);
                int action = random.nextInt(6);
                switch (action) {
                    case 0 -> pending.add(patient.sendAsync(message.key("plain" + sender)));
                    case 1 -> pending.add(patient.sendAsync(message.delay(Duration.ofMillis(1 + random.nextInt(50)))));
                    case 2, 3 -> joined.send(message.key("joined" + sender));
                    case 4 -> {
                        joined.send(message);
                        connection.rollback();
                    }
                    default -> {
                        SendReceipt timer = joined.send(message.delay(Duration.ofHours(1)));
                        connection.commit();
                        assertThat(joined.recall(timer)).isEqualTo(RecallResult.CANCELLED);
                    }
                }
                connection.commit();
                if (action < 4) {
                    expected.add(text);
                }
            }
        }
        pending.forEach(CompletableFuture::join);
        return true;
    }
}
