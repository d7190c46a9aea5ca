package io.ternmq.jdbc;

import io.ternmq.TernMQException;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.jdbc.consume.LateStartRows;
import io.ternmq.jdbc.retention.PinnedTopics;
import io.ternmq.jdbc.retention.RetentionLease;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.retention.TopicExpiry;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.ResolvedMarks;
import io.ternmq.protocol.limit.DutyCycle;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes old messages, one log table at a time. Whenever a sixth of the retention time has passed, all partitions
 * switch to the next log table. The oldest table is emptied once its last message has expired. Partitions that must keep
 * a message of it are pinned first, and left to {@link TopicExpiry}. Only one process does this work at a time.
 */
final class JdbcRetention {

    private static final Logger LOG = LoggerFactory.getLogger(JdbcRetention.class);

    private static final int TABLES_PER_RETENTION = 6;

    private static final long TURN_NANOS = RetentionLease.TURN.toNanos();

    /**
     * The minimum age at which the deduplication row of an acknowledged message is deleted. The row is kept in case a
     * paused process resumes and handles the message again.
     */
    private static final long DEDUP_RETENTION_MS = Duration.ofHours(1).toMillis();

    /**
     * The pause after a cleanup is the cleanup's duration times this factor. Cleanups become slow during a long-running
     * transaction, because scans must still visit the deleted rows.
     */
    private static final long CLEANUP_COST_FACTOR = 50;

    private static final long RECOUNT_COST_FACTOR = 10;
    private static final long DEAD_PROCESS_MS = Duration.ofDays(1).toMillis();

    private final Dialect dialect;
    private final RetentionRows stored;
    private final PinnedTopics pinned;
    private final LogTable table;
    private final TopicExpiry topics;
    private final LongSupplier nanoTime;
    private final DutyCycle cleanups = new DutyCycle(CLEANUP_COST_FACTOR);
    private final DutyCycle recounts = new DutyCycle(RECOUNT_COST_FACTOR);
    private long nextRecountNanos;

    /** The earliest time for the next cleanup. Confined to the thread that holds the connection. */
    private long nextCleanupNanos;

    /** Whether the last pass left rows to delete. */
    private boolean isUnfinished;

    /** The topics whose per-topic retention still has to be applied in this round. */
    private final Set<Integer> pendingTopics = new LinkedHashSet<>();

    private record LogRow(long number, long beganMs, long ageMs) {}

    /** @param truncates whether to empty tables by TRUNCATE instead of DELETE */
    JdbcRetention(RetentionRows stored, boolean truncates, LongSupplier nanoTime) {
        this.dialect = stored.dialect();
        this.stored = stored;
        this.pinned = new PinnedTopics(stored, nanoTime);
        this.table = new LogTable(dialect, truncates, nanoTime);
        this.topics = new TopicExpiry(stored, nanoTime);
        this.nanoTime = nanoTime;
        this.nextCleanupNanos = nanoTime.getAsLong();
        this.nextRecountNanos = nextCleanupNanos;
    }

    /**
     * Applies retention unless another process holds the lease.
     *
     * @param querying the session that tries to acquire the lease. It is always connected, so no connection is opened
     *     if there is nothing to do
     * @param background the session on whose thread this method is called
     */
    void enforce(RetentionLease lease, Session querying, Session background) {
        try {
            RetentionLease.Outcome outcome = querying.submit("acquiring the retention lease", lease::acquire)
                    .join();
            long beganNanos = nanoTime.getAsLong();
            if (outcome == RetentionLease.Outcome.ACQUIRED) {
                do {
                    background.call("deleting old messages", this::enforce);
                } while (isUnfinished && !background.isClosed() && nanoTime.getAsLong() - beganNanos < TURN_NANOS / 2);
            }
            if (outcome != RetentionLease.Outcome.TAKEN) {
                enforceTopics(background, outcome == RetentionLease.Outcome.ACQUIRED, beganNanos);
            }
        } catch (TernMQException | CompletionException e) {
            LOG.info("Failed to delete old messages, retrying later: {}", e.getMessage());
        }
    }

    /** Counts the overdue backlogs between two turns, so that a block ends soon after its cause. */
    void recount(RetentionLease lease, Session background) {
        long beganNanos = nanoTime.getAsLong();
        if (beganNanos - nextRecountNanos < 0) {
            return;
        }
        try {
            if (background.call("reading the retention lease", lease::wasLastHolder)) {
                pendingTopics.addAll(background
                        .call("counting overdue messages", pinned::survey)
                        .due());
            }
        } catch (TernMQException e) {
            LOG.debug("Failed to count overdue messages, retrying later: {}", e.getMessage());
        }
        long endNanos = nanoTime.getAsLong();
        nextRecountNanos = endNanos + recounts.pauseAfter(endNanos - beganNanos);
    }

    /** Applies per-topic retention. Topics left over from the previous round come first, so that none is starved. */
    void enforceTopics(Session background, boolean hasLease, long beganNanos) {
        pendingTopics.addAll(background.call("listing topics with a retention", topics::topics));
        for (boolean surveys = hasLease; surveys; ) {
            PinnedTopics.Survey survey = background.call("counting overdue messages", pinned::survey);
            pendingTopics.addAll(survey.due());
            surveys = !survey.isComplete()
                    && !background.isClosed()
                    && nanoTime.getAsLong() - beganNanos < TURN_NANOS / 2;
        }
        while (!pendingTopics.isEmpty() && !background.isClosed() && nanoTime.getAsLong() - beganNanos < TURN_NANOS) {
            int topic = pendingTopics.iterator().next();
            pendingTopics.remove(topic);
            if (!background.call(
                    "deleting a topic's old messages", connection -> topics.enforce(connection, topic, hasLease))) {
                pendingTopics.add(topic);
            }
        }
        boolean isDone;
        do {
            isDone = background.call("deleting the messages of deleted topics", topics::deleteRowsOfDeleted);
        } while (!isDone && !background.isClosed() && nanoTime.getAsLong() - beganNanos < TURN_NANOS);
    }

    boolean enforce(Connection connection) throws SQLException {
        isUnfinished = false;
        long retentionMs = stored.timeMs(connection);
        List<LogRow> logs = dialect.query(
                connection,
                "SELECT number, began, $now FROM tern_logs ORDER BY number",
                row -> new LogRow(row.getLong(1), row.getLong(2), row.getLong(3) - row.getLong(2)));
        LogRow newest = logs.get(logs.size() - 1);
        if (newest.ageMs() >= retentionMs / TABLES_PER_RETENTION && logs.size() < Dialect.LOG_TABLES) {
            newest = new LogRow(newest.number() + 1, newest.beganMs() + newest.ageMs(), 0);
            String insert = "INSERT INTO tern_logs (number, began) VALUES (?, ?)";
            dialect.insertIfAbsent(connection, insert, newest.number(), newest.beganMs());
            logs.add(newest);
        }
        // All old logs are checked, because a partition that was created during a rollover may still write to an old
        // log.
        for (LogRow each : logs.subList(0, logs.size() - 1)) {
            dialect.rollOver(connection, each.number(), newest.number());
        }
        if (logs.size() > 1 && logs.get(1).ageMs() > retentionMs) {
            empty(connection, logs.get(0).number(), logs.get(1), retentionMs);
        }
        if (nanoTime.getAsLong() - nextCleanupNanos >= 0) {
            long beganNanos = nanoTime.getAsLong();
            cleanUp(connection, retentionMs);
            long endNanos = nanoTime.getAsLong();
            nextCleanupNanos = endNanos + cleanups.pauseAfter(endNanos - beganNanos);
        }
        return true;
    }

    private void empty(Connection connection, long number, LogRow next, long retentionMs) throws SQLException {
        if (!topics.pinHeld(connection, number)) {
            isUnfinished = true;
            return;
        }
        Set<Integer> kept = topics.keptIn(connection, number);
        String entry = number + ":[0-9]+ ?";
        dialect.update(
                connection,
                "UPDATE tern_part SET earlier = regexp_replace(earlier, ?, '') WHERE earlier LIKE ?",
                "^" + entry,
                number + ":%");
        // A proxy may switch to a promoted standby that lacks the next log, and still appends to this one.
        String hasNext = "EXISTS (SELECT 1 FROM tern_logs WHERE number = " + next.number() + " AND began = "
                + next.beganMs() + ")";
        isUnfinished = !table.empty(connection, number, kept, hasNext)
                || !SqlTransaction.run(connection, open -> release(open, number, kept, hasNext));
        if (isUnfinished) {
            return;
        }
        LOG.info(
                "Retention emptied log table {}: its messages were older than {}",
                number,
                Duration.ofMillis(retentionMs));
    }

    /** Frees a log's table for a later log. Returns false if a failover has lost a step of emptying it. */
    private boolean release(Connection transaction, long number, Set<Integer> kept, String hasNext)
            throws SQLException {
        String isUnused = "SELECT 1 FROM tern_logs WHERE number = ? AND " + hasNext
                + " AND NOT EXISTS (SELECT 1 FROM tern_part WHERE log = ? OR earlier LIKE ?)";
        return table.confirmEmpty(transaction, number, kept)
                && dialect.number(transaction, isUnused, number, number, number + ":%")
                        .isPresent()
                && dialect.update(transaction, "DELETE FROM tern_logs WHERE number = ?", number) == 1;
    }

    private void cleanUp(Connection connection, long retentionMs) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_process WHERE until < $now - ?", DEAD_PROCESS_MS);
        if (dialect.appendsCheckpoints()) {
            dialect.update(connection, "DELETE FROM tern_beat WHERE until < $now - ?", DEAD_PROCESS_MS);
        }
        dialect.deleteUnlocked(connection, "tern_sent", Dialect.SENT_KEY, "until < (SELECT $now)");
        new LateStartRows(dialect).deleteUnused(connection);
        dialect.deleteUnlocked(
                connection,
                "tern_once",
                Dialect.ONCE_KEY,
                "since < $now - " + DEDUP_RETENTION_MS + " AND EXISTS (SELECT 1 FROM tern_claim c"
                        + " WHERE c.grp = tern_once.grp AND c.part = tern_once.part AND c.done > tern_once.pos)");
        ResolvedMarks.deleteUnused(connection, dialect, 2 * retentionMs);
        // the markers of delayed messages that were rescheduled or relayed have a negative group id
        dialect.deleteUnlocked(
                connection, "tern_once", Dialect.ONCE_KEY, "grp < 0 AND since < $now - " + 2 * retentionMs);
        dialect.update(
                connection,
                "DELETE FROM tern_answered WHERE EXISTS (SELECT 1 FROM tern_claim c"
                        + " WHERE c.grp = tern_answered.grp AND c.part = tern_answered.part AND c.done > tern_answered.pos)");
        int orphanCount = dialect.deleteUnlocked(
                connection,
                "tern_waiting",
                List.of("seq"),
                "due < $now - " + DEDUP_RETENTION_MS
                        + " AND NOT EXISTS (SELECT 1 FROM tern_part p WHERE p.id = tern_waiting.part)");
        new DiscardRows(dialect).add(connection, DiscardReason.TOPIC_DELETED, orphanCount);
    }
}
