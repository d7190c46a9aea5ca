package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.jdbc.retention.RetentionLease;
import io.ternmq.jdbc.retention.TopicBlockedException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.runtime.EngineMQ;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The queue's retention time deletes only what nobody is owed. */
class DatabaseHoldTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String PINNED = "SELECT count(*) FROM tern_part WHERE log >= " + JdbcPartition.PINNED;

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    @interface OnEachDatabase {}

    @OnEachDatabase
    void aBacklogOutlivesItsTimeAndThenReturnsToTheRotation(DatabaseKind kind) {
        try (var rig = new RetentionRig(kind, "backlog_")) {
            try (TernMQ mq = rig.open()) {
                for (String topic : List.of("orders", "refunds", "ungrouped", "passed")) {
                    send(mq, topic, 3);
                }
                mq.admin().reset("billing", "orders", Instant.EPOCH);
                mq.admin().reset("billing", "refunds", Instant.EPOCH);
                mq.admin().reset("billing", "passed", Instant.MAX);
                mq.consumer("caches").broadcast().on("ungrouped", message -> {}).start();
            }

            rig.pass(6);
            assertThat(rig.rows("passed")).isEqualTo(3);
            rig.pass(14);

            assertThat(rig.rows("ungrouped") + rig.rows("passed")).isZero();
            try (TernMQ mq = rig.open()) {
                assertThat(problems(mq, ProblemKind.BACKLOG_OVERDUE))
                        .singleElement()
                        .satisfies(problem -> assertThat(problem.detail()).contains("'billing'", "in 6 messages"));
                consume(mq, "billing", "orders", 3);
                assertThat(mq.admin().removeTopicFromGroup("billing", "refunds"))
                        .isEqualTo(3);
                mq.send(Message.to("orders").body("young"));
            }
            rig.pass(1);
            assertThat(rig.rows("orders")).isOne();
            assertThat(rig.rows("refunds")).isZero();
            try (TernMQ mq = rig.open()) {
                assertThat(problems(mq, ProblemKind.BACKLOG_OVERDUE)).isEmpty();
                consume(mq, "billing", "orders", 1);
            }

            rig.pass(17);
            assertThat(rig.number(PINNED)).isZero();
            try (TernMQ mq = rig.open()) {
                assertThat(mq.send(Message.to("orders").body("next")).offset()).isEqualTo(4);
                consume(mq, "billing", "orders", 1);
            }
        }
    }

    @OnEachDatabase
    void aGroupHoldsFromItsSubscriptionEvenIfTheTopicCameLater(DatabaseKind kind) {
        try (var rig = new RetentionRig(kind, "early_")) {
            try (TernMQ mq = rig.open()) {
                mq.admin().putTopic("existing", 1);
                for (String topic : List.of("existing", "later", "removed")) {
                    mq.consumer("billing")
                            .allocate(AllocationStrategies.average())
                            .on(topic, message -> {})
                            .start()
                            .close();
                }
            }
            try (TernMQ mq = rig.open()) {
                assertThat(mq.admin().removeTopicFromGroup("billing", "removed"))
                        .isZero();
                List.of("existing", "later", "removed").forEach(topic -> send(mq, topic, 2));
            }

            rig.pass(10);

            assertThat(List.of("existing", "later", "removed")).map(rig::rows).containsExactly(2L, 2L, 0L);
        }
    }

    @OnEachDatabase
    void deadLettersStayUntilTheyAreResolvedOrConsumed(DatabaseKind kind) {
        try (var rig = new RetentionRig(kind, "letters_")) {
            try (TernMQ mq = rig.open()) {
                send(mq, "orders", 3);
                for (String group : List.of("redriven", "watched", "overlooked")) {
                    try (Receiver receiver = mq.receiver(group, "orders").open()) {
                        for (int i = 0; i < 3; i++) {
                            receiver.receive(1, MINUTE, MINUTE).get(0).deadLetter();
                        }
                    }
                }
                consume(mq, "watcher", "%DLQ%watched", 2);
                mq.receiver("latecomer", "%DLQ%overlooked")
                        .startAt(StartAt.LATEST)
                        .open()
                        .close();
                var letters = mq.admin().deadLetters("redriven");
                letters.browse(MessageSelection.ALL)
                        .filter(letter -> letter.message().offset() != 1)
                        .toList()
                        .forEach(letter -> letters.redrive(letter.handle(), UnaryOperator.identity()));
            }

            rig.pass(16);

            assertThat(List.of("%DLQ%redriven", "%DLQ%watched", "%DLQ%overlooked"))
                    .map(rig::rows)
                    .containsExactly(2L, 1L, 3L);
            assertThat(rig.number("SELECT count(*) FROM tern_once WHERE grp = 0"))
                    .as("the mark of the resolved letter that is still there")
                    .isOne();
        }
    }

    @OnEachDatabase
    void aLargeOverdueBacklogStopsSendsToItsTopicAlone(DatabaseKind kind) throws SQLException {
        try (var rig = new RetentionRig(kind, "blocked_")) {
            try (TernMQ mq = rig.open("retention.overdue-size", "4KiB")) {
                send(mq, "orders", 5);
                send(mq, "small", 1);
                mq.admin().reset("forgotten", "orders", Instant.EPOCH);
                mq.admin().reset("forgotten", "small", Instant.EPOCH);
            }

            rig.pass(10);

            try (TernMQ mq = rig.open();
                    TernMQ other = rig.open();
                    Connection transaction = DriverManager.getConnection(rig.url)) {
                transaction.setAutoCommit(false);
                Message order = Message.to("orders").body("new");
                List<Runnable> sends = List.of(
                        () -> mq.send(order),
                        () -> other.send(order),
                        () -> mq.send(List.of(order, order)),
                        () -> mq.send(order.delay(MINUTE)),
                        () -> mq.joining(transaction).send(order));
                assertThat(sends)
                        .allSatisfy(send -> assertThatThrownBy(send::run)
                                .isInstanceOf(UnavailableException.class)
                                .hasMessageContainingAll("'orders'", "'forgotten'", "retention.overdue-size"));
                assertThat(problems(mq, ProblemKind.TOPIC_BLOCKED)).hasSize(1);
                assertThat(mq.send(Message.to("small")).offset()).isOne();
                try (Receiver receiver = mq.receiver("billing", "orders").open()) {
                    receiver.receive(1, MINUTE, MINUTE).get(0).deadLetter();
                }
                assertThat(mq.admin().deadLetters("billing").unresolved()).isOne();

                mq.admin().deleteGroup("forgotten");

                assertThat(mq.send(order).offset()).isEqualTo(5);
                await().atMost(MINUTE).ignoreExceptions().until(() -> other.send(order) != null);
            }
        }
    }

    @OnEachDatabase
    void oldDeadLettersAndManySmallBacklogsBlockTheTopicsThatFeedThem(DatabaseKind kind) {
        List<String> small = List.of("small1", "small2", "small3");
        try (var rig = new RetentionRig(kind, "feeding_")) {
            try (TernMQ mq = rig.open("retention.overdue-size", "5KiB")) {
                send(mq, "mails", 6);
                try (Receiver receiver = mq.receiver("mailer", "mails").open()) {
                    for (int i = 0; i < 6; i++) {
                        receiver.receive(1, MINUTE, MINUTE).get(0).deadLetter();
                    }
                }
                for (String topic : small) {
                    send(mq, topic, 2);
                    mq.admin().reset("forgotten", topic, Instant.EPOCH);
                }
            }
            rig.pass(10);

            try (TernMQ mq = rig.open()) {
                assertThatThrownBy(() -> mq.send(Message.to("mails")))
                        .hasMessageContainingAll("'mails'", "dead letters", "'mailer'");
                assertThat(problems(mq, ProblemKind.TOPIC_BLOCKED))
                        .map(HealthProblem::subject)
                        .containsExactlyInAnyOrder("mailer", "forgotten");
                assertThat(small).filteredOn(topic -> !isAccepted(mq, topic)).hasSize(1);

                mq.admin().deadLetters("mailer").purge();
                rig.recount();
                await().atMost(MINUTE).until(() -> isAccepted(mq, "mails"));
            }
        }
    }

    private static boolean isAccepted(TernMQ mq, String topic) {
        try {
            mq.send(Message.to(topic));
            return true;
        } catch (TopicBlockedException blocked) {
            return false;
        }
    }

    @OnEachDatabase
    void aProcessWithoutARetentionTimeAppliesTheStoredOne(DatabaseKind kind) {
        try (var rig = new RetentionRig(kind, "stored_")) {
            try (TernMQ mq = rig.open("retention.time", "90d")) {
                send(mq, "orders", 1);
            }
            try (TernMQ mq = rig.open()) {
                send(mq, "orders", 1);
            }
            rig.pass(12);
            assertThat(rig.rows("orders")).isEqualTo(2);

            try (TernMQ mq = rig.open("retention.time", "1d")) {
                send(mq, "other", 1);
            }
            rig.pass(3);
            assertThat(rig.rows("orders")).isZero();
        }
    }

    @OnEachDatabase
    void earlierVersionsKeepTheLeaseOnlyUntilAnApplicationOfThisOneStarts(DatabaseKind kind) {
        String acquire = "UPDATE tern_chore SET owner = 'old', until = $now - 1"
                + " WHERE name IN ('keep', 'retain') AND until <= $now";
        try (var rig = new RetentionRig(kind, "locked_")) {
            try (var tool = DatabaseTools.open(rig.url, Map.of("prefix", "locked_"))) {
                send(tool.queue(), "orders", 1);
            }
            try (JdbcEngine server = JdbcProvider.openForServer(rig.url, "http", Map.of("prefix", "locked_"))) {
                server.readable("orders").join();
            }
            for (int i = 0; i < 2; i++) {
                rig.age(Duration.ofDays(8));
                rig.turn(false);
            }
            assertThat(rig.rows("orders"))
                    .as("a server does not know the applications' time")
                    .isOne();
            assertThat(rig.update(acquire)).isOne();

            try (TernMQ mq = rig.open()) {
                mq.admin().putTopic("orders", 1);
            }

            assertThat(rig.update(acquire)).isZero();
            assertThat(rig.number("SELECT count(*) FROM tern_chore WHERE name = '" + RetentionLease.NAME + "'"))
                    .isOne();
            for (int i = 0; i < 2; i++) {
                rig.age(Duration.ofDays(8));
                rig.turn(false);
            }
            assertThat(rig.rows("orders")).isZero();
        }
    }

    private static void send(TernMQ mq, String topic, int count) {
        mq.admin().putTopic(topic, 1);
        mq.producer()
                .timeout(MINUTE)
                .open()
                .send(Collections.nCopies(count, Message.to(topic).body(new byte[1_000])));
    }

    private static void consume(TernMQ mq, String group, String topic, int count) {
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            for (int i = 0; i < count; i++) {
                Lease lease = receiver.receive(1, MINUTE, MINUTE).get(0);
                lease.ack();
            }
        }
    }

    private static List<HealthProblem> problems(TernMQ mq, ProblemKind kind) {
        return EngineMQ.engineOf(mq).serverAdmin().monitor().problems().stream()
                .filter(kind::matches)
                .toList();
    }
}
