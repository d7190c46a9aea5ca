package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.RetryLaterException;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.jdbc.retention.RetentionLease;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.DiscardRows;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics with their own retention share the log tables with others, while those are used in turn and emptied. */
class DatabaseTopicRetentionTest {
    private static final Duration KEPT = Duration.ofMillis(600);
    private static final int LOGS = 2 * Dialect.LOG_TABLES + 3;
    private static final List<String> TOPICS = List.of("plain", "forever", "late", "unread", "sized", "owed");

    private Session session;
    private Dialect dialect;

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "MARIADB, true", "MYSQL, false"})
    void retainedMessagesOutliveTheLogTablesAndOthersAreDeleted(DatabaseKind kind, boolean truncates) {
        String url = DatabaseServer.shared(kind).url();
        dialect = kind.isPostgres() ? new PostgresDialect("own_") : MySqlDialect.of("own_");
        JdbcRetention retention = new JdbcRetention(new RetentionRows(dialect, KEPT), truncates, System::nanoTime);
        List<String> handled = new CopyOnWriteArrayList<>();
        List<String> sent = new ArrayList<>();
        try (TernMQ mq = TernMQ.at(url).set("prefix", "own_").set("beat", "1s").open();
                Session opened = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            session = opened;
            Producer producer = mq.producer().timeout(Duration.ofMinutes(1)).open();
            TOPICS.forEach(topic -> mq.admin().putTopic(topic, 1));
            mq.admin().putTopic("forever", 1, Map.of("retention.time", "forever"));
            mq.admin().putTopic("idle", 1, Map.of("retention.time", "1h"));
            mq.admin().putTopic("unread", 1, Map.of("retention.time", "consumed"));
            mq.admin().putTopic("sized", 1, Map.of("retention.time", "forever", "retention.size", "1k"));
            mq.admin().reset("absent", "owed", Instant.EPOCH);
            producer.send(Message.to("idle").body("first"));
            mq.consumer("readers")
                    .on("forever", message -> handled.add(message.text()))
                    .start();
            mq.admin().putTopic("failing", 1);
            producer.send(Message.to("failing"));
            try (Receiver billing = mq.receiver("billing", "failing").open()) {
                Duration minute = Duration.ofMinutes(1);
                billing.receive(1, minute, minute).get(0).deadLetter();
            }
            int lateFrom = -1;
            for (long log = 0; log < LOGS; log = number("SELECT max(number) FROM tern_logs")) {
                if (log >= Dialect.LOG_TABLES && lateFrom < 0) { // it has messages in several tables by now
                    mq.admin().putTopic("late", 1, Map.of("retention.time", "forever"));
                    lateFrom = sent.size() - stored(mq, "late").size();
                }
                sent.add("%-200d".formatted(sent.size()));
                TOPICS.forEach(topic -> producer.send(Message.to(topic).body(sent.get(sent.size() - 1))));
                enforce(retention);
            }

            assertThat(stored(mq, "forever")).isEqualTo(sent);
            assertThat(stored(mq, "unread")).isEqualTo(sent);
            assertThat(stored(mq, "late")).isEqualTo(sent.subList(lateFrom, sent.size()));
            assertThat(stored(mq, "sized")).isEqualTo(sent.subList(sent.size() - 5, sent.size()));
            assertThat(producer.send(Message.to("idle").body("second")).offset())
                    .isEqualTo(1);
            assertThat(stored(mq, "idle")).containsExactly("first", "second");
            assertThat(stored(mq, "plain")).hasSizeLessThan(sent.size());
            assertThat(stored(mq, "owed")).isEqualTo(sent);
            assertThat(mq.admin().deadLetters("billing").unresolved()).isOne();
            assertThat(session.submit("counting", new DiscardRows(dialect)::read)
                            .join())
                    .isEmpty();
            await().atMost(Duration.ofSeconds(25)).until(() -> handled.size() >= sent.size());
            assertThat(handled).containsExactlyInAnyOrderElementsOf(sent);
            assertThat(rows("sized")).isEqualTo(5);

            String marks = "INSERT INTO tern_once (grp, part, pos, since) SELECT 0, p.id, 0, 0 FROM tern_part p"
                    + " JOIN tern_topic t ON t.id = p.topic WHERE t.name IN ('plain', 'forever')";
            session.submit("marking as redriven", connection -> dialect.update(connection, marks))
                    .join();
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                enforce(retention);
                assertThat(number("SELECT count(*) FROM tern_once WHERE grp = 0"))
                        .as("the mark of the message that is still there")
                        .isOne();
            });

            mq.admin().purgeTopic("forever");
            try (Session other =
                    Sessions.dedicated("turn", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
                other.submit("taking a turn", connection -> {
                            String expire = "UPDATE tern_chore SET until = 0 WHERE name = ?";
                            int count = dialect.update(connection, expire, RetentionLease.NAME);
                            var stored = new RetentionRows(dialect, KEPT);
                            retention.enforce(new RetentionLease(stored, "test", Map.of(), true), session, other);
                            return count;
                        })
                        .join();
            }
            assertThat(rows("forever")).as("after a turn with the new lease").isZero();
            mq.admin().putTopic("late", 1, Map.of("retention.time", ""));
            await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> {
                enforce(retention);
                assertThat(rows("forever") + rows("late")).isZero();
            });
            assertThat(producer.send(Message.to("forever").body("next")).offset())
                    .isEqualTo(sent.size());
            producer.send(Message.to("forever").body("delayed").delay(Duration.ofMillis(10)));
            await().atMost(Duration.ofSeconds(25)).until(() -> handled.containsAll(List.of("next", "delayed")));
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL", "MARIADB", "MYSQL"})
    void theRowsOfADeletedTopicAreDeletedAndThoseOfItsSuccessorStay(DatabaseKind kind) {
        String url = DatabaseServer.shared(kind).url();
        dialect = kind.isPostgres() ? new PostgresDialect("gone_") : MySqlDialect.of("gone_");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "gone_").open();
                Session opened = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            session = opened;
            Producer producer = mq.producer().timeout(Duration.ofMinutes(1)).open();
            mq.admin().putTopic("orders", 2);
            producer.send(Collections.nCopies(2_500, Message.to("orders").body("old")));
            mq.admin().deleteTopic("orders");
            String late =
                    "INSERT INTO tern_waiting (part, due, id, sent_at, props, body) VALUES (1, 0, 'late', 0, '{}', ?)";
            session.submit("committing after the deletion", connection -> dialect.update(connection, late, new byte[1]))
                    .join();
            producer.send(Message.to("orders").body("new"));

            enforce(new JdbcRetention(new RetentionRows(dialect, Duration.ofDays(7)), false, System::nanoTime));

            assertThat(number("SELECT count(*) FROM " + Dialect.logTable(0))).isOne();
            assertThat(number("SELECT count(*) FROM tern_entry WHERE space = 'deleted-topic'"))
                    .isZero();
            assertThat(stored(mq, "orders")).containsExactly("new");
            assertThat(session.submit("counting", new DiscardRows(dialect)::read)
                            .join())
                    .as("the late message; the others had no group")
                    .isEqualTo(Map.of(DiscardReason.TOPIC_DELETED, 1L));
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL", "MARIADB"})
    void aMessageOutlivesItsTopicsTimeWhileItIsRetried(DatabaseKind kind) {
        String url = DatabaseServer.shared(kind).url();
        dialect = kind.isPostgres() ? new PostgresDialect("retried_") : MySqlDialect.of("retried_");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "retried_").open();
                Session opened = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            session = opened;
            Producer producer = mq.producer().timeout(Duration.ofMinutes(1)).open();
            mq.admin().putTopic("orders", 1);
            mq.admin().configureGroup("billing", group -> group.ordered(true));
            List.of("done", "failing", "behind")
                    .forEach(body -> producer.send(
                            Message.to("orders").orderingGroup("k").body(body)));
            try (Receiver billing = mq.receiver("billing", "orders").open()) {
                Duration minute = Duration.ofMinutes(1);
                billing.receive(1, minute, minute).get(0).ack();
                billing.receive(1, minute, minute).get(0).nack(Duration.ofHours(1));
            }
            mq.admin().putTopic("orders", 1, Map.of("retention.time", "1s"));

            var retention = new JdbcRetention(new RetentionRows(dialect, KEPT), false, System::nanoTime);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                enforce(retention);
                return number("SELECT min(number) FROM tern_logs") > 0 && rows("orders") < 3;
            });
            assertThat(stored(mq, "orders")).containsExactly("failing", "behind");

            mq.admin().deleteGroup("billing");
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                enforce(retention);
                return rows("orders") == 0;
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL", "MARIADB"})
    void anUnconsumedRetryIsKeptUntilItsGroupGivesItUp(DatabaseKind kind) {
        String url = DatabaseServer.shared(kind).url();
        dialect = kind.isPostgres() ? new PostgresDialect("copied_") : MySqlDialect.of("copied_");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "copied_").open();
                Session opened = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            session = opened;
            mq.admin().putTopic("orders", 1);
            mq.producer()
                    .timeout(Duration.ofMinutes(1))
                    .open()
                    .send(Message.to("orders").body("failing"));
            var attempts = new AtomicInteger();
            try (Subscription billing = mq.consumer("billing")
                    .allocate(AllocationStrategies.average())
                    .on("orders", order -> {
                        attempts.incrementAndGet();
                        throw new RetryLaterException(Duration.ofSeconds(2));
                    })
                    .start()) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> attempts.get() > 0 && billing.lag().messages() == 0);
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> rows("%RETRY%billing") > 0);

            var retention = new JdbcRetention(new RetentionRows(dialect, KEPT), false, System::nanoTime);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                enforce(retention);
                return number("SELECT min(number) FROM tern_logs") > 0;
            });
            assertThat(rows("orders")).isZero();
            assertThat(rows("%RETRY%billing")).isOne();

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(InvalidRequestException.class) // until the member has left
                    .until(() -> mq.admin().removeTopicFromGroup("billing", "%RETRY%billing") == 1);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                enforce(retention);
                return rows("%RETRY%billing") == 0;
            });
        }
    }

    private void enforce(JdbcRetention retention) {
        session.submit("keeping", connection -> {
                    boolean isDone = retention.enforce(connection);
                    retention.enforceTopics(session, true, System.nanoTime());
                    return isDone;
                })
                .join();
    }

    private long rows(String topic) {
        return number("SELECT count(*) FROM tern_messages WHERE topic = '" + topic + "'");
    }

    private long number(String select) {
        return session.submit("querying", connection -> dialect.query(connection, select, row -> row.getLong(1)))
                .join()
                .get(0);
    }

    private static List<String> stored(TernMQ mq, String topic) {
        return mq.admin()
                .messages(topic)
                .browse(MessageSelection.ALL)
                .sorted((one, other) -> Long.compare(one.offset(), other.offset()))
                .map(ReceivedMessage::text)
                .toList();
    }
}
