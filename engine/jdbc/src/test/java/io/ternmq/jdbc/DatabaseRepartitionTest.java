package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.Retry;
import io.ternmq.Schedule;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One process changes a topic's partition count, and the others have not noticed yet. */
@Tag("soak")
class DatabaseRepartitionTest {

    private static final int KEYS = 12;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Map<String, List<Integer>> handled = new ConcurrentHashMap<>();

    private static TernMQ open(DatabaseServer database) {
        return TernMQ.at(database.url()).set("prefix", "repart_").open();
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void staleProducersAndOpenTransactionsFollowTheirKeys(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ operator = open(database);
                TernMQ stale = open(database);
                Connection connection = database.connect()) {
            Producer fresh = operator.producer().timeout(PATIENCE).open();
            Producer behind = stale.producer().timeout(PATIENCE).open();
            operator.admin().putTopic("plain", 2);
            operator.admin().putTopic("unique", 2, Map.of("deduplication.window", "1m"));
            operator.admin().putTopic("outbox", 2);
            List<String> topics = List.of("plain", "unique", "outbox");
            topics.forEach(topic -> send(behind, topic, 0));
            connection.setAutoCommit(false);
            for (int key = 0; key < KEYS; key++) {
                stale.joining(connection).send(message("outbox", key, 1));
            }

            for (String topic : topics) {
                operator.admin().putTopic(topic, 5);
            }
            for (String topic : List.of("plain", "unique")) {
                send(fresh, topic, 1);
                send(behind, topic, 2);
            }
            connection.commit();
            for (int key = 0; key < KEYS; key++) {
                operator.joining(connection).send(message("outbox", key, 2));
            }
            connection.commit();

            for (TernMQ member : List.of(operator, stale)) {
                topics.forEach(topic -> consume(member, topic));
            }
            await().atMost(PATIENCE)
                    .until(() -> handled.values().stream().mapToInt(List::size).sum() >= 3 * KEYS * topics.size());
            assertThat(handled.values()).hasSize(KEYS * topics.size()).containsOnly(List.of(0, 1, 2));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aFailingKeyWithABacklogHoldsNoOtherKey(DatabaseKind kind) {
        try (TernMQ mq = open(DatabaseServer.shared(kind))) {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            mq.admin().putTopic("failing", 2);
            producer.send(Collections.nCopies(
                    500, Message.to("failing").orderingGroup("bad").body("0")));
            mq.admin().putTopic("failing", 5);
            send(producer, "failing", 1);
            Set<String> done = ConcurrentHashMap.newKeySet();

            mq.consumer("g-failing")
                    .on("failing", message -> {
                        if (message.orderingGroup().orElseThrow().equals("bad")) {
                            throw new IllegalStateException("down");
                        }
                        done.add(message.id());
                    })
                    .retry(Retry.every(Duration.ofMinutes(5)))
                    .ordered()
                    .start();

            await().atMost(PATIENCE).until(() -> done.size() == KEYS);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void aDelayedMessageThatIsBeingCancelledIsNotReroutedAndHoldsNoOther(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database);
                Connection connection = database.connect()) {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            mq.admin().putTopic("recalled", 2);
            SendReceipt cancelled = producer.send(message("recalled", 0, 0).delay(Duration.ofHours(1)));
            producer.send(message("recalled", 0, 1)
                    .property("large", "x".repeat(40_000))
                    .delay(Duration.ofHours(1)));
            mq.admin().putTopic("recalled", 5);
            connection.setAutoCommit(false);
            try (Connection pausing = database.connect();
                    Statement statement = pausing.createStatement()) {
                pausing.setAutoCommit(false);
                statement.execute("SELECT 1 FROM repart_chore WHERE name = 'move' FOR UPDATE");
                database.execute("UPDATE repart_waiting SET due = due - 3600000");
                assertThat(mq.joining(connection).recall(cancelled)).isEqualTo(RecallResult.CANCELLED);
                pausing.rollback();
            }

            consume(mq, "recalled");
            await().atMost(PATIENCE).until(() -> !handled.isEmpty());
            connection.commit();
            mq.joining(connection).send(message("recalled", 0, 2));
            connection.commit();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(handled.values()).containsExactly(List.of(1, 2)));
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void anOperatorsCommitAndAScheduleFollowTheirKeys(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = TernMQ.at(database.url())
                        .set("prefix", "rerouted_")
                        .transactions("shop", message -> TransactionChecker.Decision.UNKNOWN)
                        .open();
                Connection pausing = database.connect();
                Statement statement = pausing.createStatement()) {
            mq.admin().putTopic("own", 1);
            pausing.setAutoCommit(false);
            statement.execute("SELECT 1 FROM rerouted_chore WHERE name = 'move' FOR UPDATE");
            for (int key = 0; key < 4; key++) {
                var _ = mq.prepare(message("own", key, 0));
                mq.admin().schedules().put(Schedule.every("s" + key, Duration.ofDays(365), message("own", key, 1)));
                mq.admin().schedules().run("s" + key);
            }
            mq.admin().putTopic("own", 5);
            var transactions = EngineMQ.engineOf(mq).serverAdmin().transactions();
            assertThat(transactions.listOf(List.of("own"), 0, 10)).hasSize(4);
            assertThat(transactions.listOf(List.of("other"), 0, 10)).isEmpty();
            transactions.list(10).forEach(pending -> transactions.commit(pending.id()));
            pausing.rollback();

            await().atMost(PATIENCE)
                    .until(() -> mq.admin().topic("own").orElseThrow().messages() == 8);
            Producer producer = mq.producer().timeout(PATIENCE).open();
            assertThat(mq.admin().messages("own").browse(MessageSelection.ALL).toList())
                    .allSatisfy(stored -> assertThat(stored.partition())
                            .isEqualTo(producer.send(Message.to("own")
                                            .orderingGroup(
                                                    stored.orderingGroup().orElseThrow()))
                                    .partition()));
        }
    }

    private void consume(TernMQ mq, String topic) {
        mq.consumer("g-" + topic)
                .on(
                        topic,
                        message -> handled.computeIfAbsent(
                                        topic + message.orderingGroup().orElseThrow(),
                                        key -> new CopyOnWriteArrayList<>())
                                .add(Integer.valueOf(message.text())))
                .ordered()
                .start();
    }

    private static void send(Producer producer, String topic, int number) {
        for (int key = 0; key < KEYS; key++) {
            producer.send(message(topic, key, number));
        }
    }

    private static Message message(String topic, int key, int number) {
        return Message.to(topic).orderingGroup("k" + key).body(Integer.toString(number));
    }
}
