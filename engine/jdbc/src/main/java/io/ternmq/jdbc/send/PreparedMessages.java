package io.ternmq.jdbc.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The half messages of transactional sends, which are invisible until committed. If a crash leaves a half message
 * pending, any process of its producer group may run the transaction check. Thread-safe.
 */
public final class PreparedMessages {

    private static final Logger LOG = LoggerFactory.getLogger(PreparedMessages.class);

    /** The producer has this long to commit or roll back before the first check. */
    private static final long FIRST_CHECK_MS = 6_000;

    private static final long CHECK_INTERVAL_MS = 30_000;

    /** After this many inconclusive checks, a message is overdue, and checked less often. */
    private static final int OVERDUE_CHECKS = 15;

    public static final long OVERDUE_INTERVAL_MS = 10 * CHECK_INTERVAL_MS;

    private static final int CHECK_BATCH_MAX = 16;

    /** The check time of the messages that version 0.1 left to an operator: the end of the year 9999. */
    public static final long NEVER_MS = 253_402_300_799_999L;

    private final WaitingMessages waiting;
    private final DueMover mover;
    private final DatabaseClock clock;
    private final Dialect dialect;
    private final JdbcTopics topics;
    private final DeduplicatedSends deduplicated;

    public PreparedMessages(
            WaitingMessages waiting,
            DueMover mover,
            DatabaseClock clock,
            Dialect dialect,
            JdbcTopics topics,
            DeduplicatedSends deduplicated) {
        this.waiting = waiting;
        this.mover = mover;
        this.clock = clock;
        this.dialect = dialect;
        this.topics = topics;
        this.deduplicated = deduplicated;
    }

    /**
     * Stores an invisible half message.
     *
     * @param part its destination
     * @param group the producer group that handles its transaction checks
     */
    public CompletableFuture<HalfMessageHandle> prepare(
            JdbcPartition part, String group, String id, NewMessage message, RouteMark route) {
        NewMessage marked = route.inPropertiesOf(message);
        return waiting.put(part.id(), clock.nowMs() + FIRST_CHECK_MS, Optional.of(group), marked)
                .thenApply(seq -> new Half(this, new SendReceipt(id, part.partition(), seq, Optional.empty()), route));
    }

    private record Half(PreparedMessages owner, SendReceipt receipt, RouteMark route) implements HalfMessageHandle {
        @Override
        public CompletableFuture<Void> end(Decision decision) {
            return owner.decide(receipt.partition(), receipt.offset(), receipt.id(), decision, route)
                    .thenAccept(isDecided -> {
                        if (!isDecided) {
                            throw new OutcomeUnknownException("message " + receipt.id()
                                    + " was already committed or rolled back, perhaps by the checker");
                        }
                    });
        }
    }

    /**
     * Commits or rolls back a half message. Completes with false if the message was already committed or rolled back.
     */
    public CompletableFuture<Boolean> decide(Partition partition, long seq, String id, Decision decision) {
        return decide(partition, seq, id, decision, RouteMark.NONE);
    }

    private CompletableFuture<Boolean> decide(
            Partition partition, long seq, String id, Decision decision, RouteMark route) {
        String idColumn = NewMessage.idColumn(id);
        if (decision != Decision.COMMIT) {
            return waiting.rollBack(seq, idColumn);
        }
        return topics.findCached(partition.topic())
                .thenCompose(topic -> topic.isPresent() && topic.get().deduplicationMs() > 0
                        ? deduplicated.commit(topic.get(), partition, seq, idColumn, route)
                        : waiting.commit(seq, idColumn, route))
                .thenApply(done -> {
                    mover.expect();
                    return done;
                });
    }

    private record Check(Partition partition, MessageRow row, long dueMs, int checkCount, int part) {
        static Check of(ResultSet row) throws SQLException {
            return new Check(
                    JdbcPartition.partition(row),
                    MessageRow.readWaiting(row),
                    row.getLong(8),
                    row.getInt(9),
                    row.getInt(10));
        }
    }

    /**
     * Runs the transaction check for a group's overdue half messages.
     *
     * @param session queries the messages
     * @param background runs the checker
     * @param checker returns the outcome of the local transaction
     */
    public void check(Session session, Session background, String group, Function<StoredMessage, Decision> checker) {
        CompletableFuture<Boolean> _ = session.submit(
                        "listing pending transactional messages", connection -> claimChecks(connection, group))
                .thenApply(checks -> {
                    checks.forEach(each -> background.execute(() -> check(each, checker)));
                    return true;
                })
                .exceptionally(failure -> {
                    LOG.debug("Failed to list pending transactional messages: {}", failure.toString());
                    return false;
                });
    }

    private void check(Check check, Function<StoredMessage, Decision> checker) {
        JdbcPartition part = new JdbcPartition(check.part(), check.partition(), List.of());
        StoredMessage message = check.row().message(part, 1, 0);
        Decision decision = checker.apply(message);
        if (decision != Decision.UNKNOWN) {
            var _ = decide(check.partition(), check.row().pos(), check.row().id(), decision);
        } else if (check.checkCount() + 1 == OVERDUE_CHECKS) {
            LOG.error(
                    "The transaction outcome of message {} is unknown after {} checks; it stays pending, with the id {}",
                    message,
                    OVERDUE_CHECKS,
                    check.row().pos());
        }
    }

    /** Claims the due checks, so that each one runs in only one process. */
    private List<Check> claimChecks(Connection connection, String group) throws SQLException {
        String select = "SELECT t.name, p.no, w.seq, w.id, w.sent_at, w.props, w.body, w.due, w.asked, w.part"
                + " FROM tern_waiting w JOIN tern_part p ON p.id = w.part JOIN tern_topic t ON t.id = p.topic"
                + " WHERE w.half = ? AND w.due <= $now ORDER BY w.due, w.seq LIMIT " + CHECK_BATCH_MAX;
        String update = "UPDATE tern_waiting SET asked = asked + 1, due = ? WHERE seq = ? AND due = ? AND half = ?";
        List<Check> ours = new ArrayList<>();
        for (Check each : dialect.query(connection, select, Check::of, group)) {
            long nextMs =
                    clock.nowMs() + (each.checkCount() + 1 >= OVERDUE_CHECKS ? OVERDUE_INTERVAL_MS : CHECK_INTERVAL_MS);
            if (dialect.update(connection, update, nextMs, each.row().pos(), each.dueMs(), group) == 1) {
                ours.add(each);
            }
        }
        return ours;
    }
}
