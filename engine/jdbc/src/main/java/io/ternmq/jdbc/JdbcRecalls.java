package io.ternmq.jdbc;

import io.ternmq.BusyException;
import io.ternmq.RecallResult;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.send.DelayedMessages;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.jdbc.send.JobRows;
import io.ternmq.jdbc.send.SentRows;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.topic.FenceRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.runtime.message.Awaiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Cancels delayed messages by deleting their rows. Thread-safe.
 *
 * @param session used only for recalls, because a recall can block. Another transaction may lock the row just before
 *     the recall deletes it
 */
record JdbcRecalls(
        Session session,
        Dialect dialect,
        DelayedMessages delayed,
        LogTableReader log,
        JdbcTopics topics,
        Scheduler scheduler) {

    /** A message may be moved to the log up to this long before its due time. */
    private static final long EARLY_MS = 1_000;

    /**
     * The pause between checks of a row that an open transaction has locked. Polling avoids blocking one of the
     * engine's connections on the lock.
     */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private static final int ATTEMPTS_MAX = 50;

    private enum Row {
        ABSENT,
        PRESENT,
        /** An open transaction is inserting, deleting or moving the row. */
        LOCKED
    }

    CompletableFuture<RecallResult> recall(String topic, String handle) {
        return locate(topic, parse(handle))
                .thenCompose(located -> topics.findCached(topic).thenCompose(cached -> recall(topic, located, 1)));
    }

    /** Only PostgreSQL's handles name a transaction, so on MySQL such a one is of a copied message. */
    private JdbcRecallHandle parse(String text) {
        JdbcRecallHandle handle = JdbcRecallHandle.ofAnyEngine(text);
        return dialect.isMySql() ? handle.withoutTransaction() : handle;
    }

    /**
     * For a handle whose row is not there, returns the one to use instead if the handle is of another database. That is the
     * copy's handle, or else the same without a transaction that this database has never had.
     */
    private CompletableFuture<JdbcRecallHandle> translate(String topic, JdbcRecallHandle handle) {
        return session.submit("finding message " + handle.id(), connection -> {
            Optional<JdbcRecallHandle> copy = delayed.locateCopy(connection, topic, handle);
            boolean isForeign = copy.isEmpty()
                    && handle.transaction() != 0
                    && dialect.number(connection, "SELECT 1 WHERE ? > txid_current()", handle.transaction())
                            .isPresent();
            return copy.orElse(isForeign ? handle.withoutTransaction() : handle);
        });
    }

    private CompletableFuture<JdbcRecallHandle> locate(String topic, JdbcRecallHandle handle) {
        return handle.isReserved()
                ? session.submit(
                        "finding message " + handle.id(), connection -> delayed.locate(connection, topic, handle))
                : CompletableFuture.completedFuture(handle);
    }

    private CompletableFuture<RecallResult> recall(String topic, JdbcRecallHandle handle, int attempt) {
        return session.submitChange("cancelling message " + handle.id(), connection -> {
                    boolean isVisible = isSendVisible(connection, handle);
                    Row row = probe(connection, handle);
                    if (row == Row.PRESENT) {
                        return SqlTransaction.run(connection, open -> cancel(open, topic, handle))
                                ? Row.PRESENT
                                : Row.ABSENT;
                    }
                    return isVisible ? row : Row.LOCKED;
                })
                .thenCompose(row -> {
                    if (row == Row.PRESENT) {
                        return CompletableFuture.completedFuture(RecallResult.CANCELLED);
                    }
                    var translation =
                            attempt == 1 ? translate(topic, handle) : CompletableFuture.completedFuture(handle);
                    return translation.thenCompose(translated -> {
                        if (!translated.equals(handle)) {
                            return recall(topic, translated, attempt + 1);
                        }
                        return row == Row.ABSENT ? outcome(topic, handle) : retry(topic, handle, attempt);
                    });
                });
    }

    private CompletableFuture<RecallResult> retry(String topic, JdbcRecallHandle handle, int attempt) {
        if (attempt == ATTEMPTS_MAX) {
            throw new BusyException("message " + handle.id() + ": an open transaction has sent or cancelled it"
                    + "; wait until that transaction has ended, or recall within it");
        }
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        scheduler.schedule(RETRY_PAUSE, () -> paused.complete(true));
        return paused.thenCompose(over -> recall(topic, handle, attempt + 1));
    }

    /** Cancels within the transaction of {@code connection}, on the caller's thread. */
    CompletableFuture<RecallResult> recall(Connection connection, String topic, String text) {
        return recall(connection, topic, Awaiting.get(locate(topic, parse(text))), true);
    }

    private CompletableFuture<RecallResult> recall(
            Connection connection, String topic, JdbcRecallHandle handle, boolean mayTranslate) {
        try {
            boolean isVisible = isSendVisible(connection, handle);
            Awaiting.get(topics.findCached(topic));
            if (mayExist(handle) && cancel(connection, topic, handle)) {
                return CompletableFuture.completedFuture(RecallResult.CANCELLED);
            }
            JdbcRecallHandle translated = mayTranslate ? Awaiting.get(translate(topic, handle)) : handle;
            if (!translated.equals(handle)) {
                return recall(connection, topic, translated, false);
            }
            // Under REPEATABLE READ, PostgreSQL hides a row that was committed after the caller's snapshot.
            if (!isVisible || probe(handle) == Row.PRESENT) {
                throw new BusyException("message " + handle.id() + ": sent by a transaction that this one cannot see"
                        + "; recall it in a transaction that begins after the send has committed");
            }
        } catch (SQLException e) {
            throw SqlFailures.of("cancelling within a transaction", e);
        }
        return outcome(topic, handle);
    }

    /**
     * Returns false if MySQL or MariaDB has no such row, so that the caller skips the delete. Under REPEATABLE READ,
     * deleting a missing key takes an InnoDB gap lock. That lock would block other senders until the caller commits.
     */
    private boolean mayExist(JdbcRecallHandle handle) {
        return !dialect.isMySql() || probe(handle) != Row.ABSENT;
    }

    private Row probe(JdbcRecallHandle handle) {
        return Awaiting.get(session.submit("finding message " + handle.id(), connection -> probe(connection, handle)));
    }

    /**
     * Returns whether the transaction that sent the message is visible to this connection. PostgreSQL hides an
     * uncommitted row even from locking reads, so without this check the message would appear to have been cancelled.
     */
    private boolean isSendVisible(Connection connection, JdbcRecallHandle handle) throws SQLException {
        String select =
                "SELECT 1 WHERE txid_visible_in_snapshot(?, txid_current_snapshot()) OR txid_current_if_assigned() = ?";
        long id = handle.transaction();
        return id == 0 || dialect.number(connection, select, id, id).isPresent();
    }

    private Row probe(Connection connection, JdbcRecallHandle handle) throws SQLException {
        String select = "SELECT seq FROM tern_waiting WHERE seq = ? AND id = ? AND half IS NULL FOR UPDATE NOWAIT";
        try {
            return dialect.number(connection, select, handle.seq(), handle.id()).isPresent() ? Row.PRESENT : Row.ABSENT;
        } catch (SQLException e) {
            if (SqlFailures.isLocked(e)) {
                return Row.LOCKED;
            }
            throw e;
        }
    }

    /**
     * Deletes a message within a transaction, and removes its id from the deduplication window, so that the id can be
     * used again. The topic must be cached.
     */
    private boolean cancel(Connection connection, String topic, JdbcRecallHandle handle) throws SQLException {
        JdbcTopic cached = topics.cached(topic);
        if (cached == null || cached.deduplicationMs() == 0) {
            return delete(connection, handle);
        }
        JobRows.forgetId(dialect, connection, cached, handle);
        boolean isDeleted = delete(connection, handle);
        if (isDeleted) {
            new SentRows(dialect).forgetDelayed(connection, cached.sentId(handle.id()), handle.seq());
        }
        return isDeleted;
    }

    private boolean delete(Connection connection, JdbcRecallHandle handle) throws SQLException {
        String delete = "DELETE FROM tern_waiting WHERE seq = ? AND id = ? AND half IS NULL";
        return dialect.update(connection, delete, handle.seq(), handle.id()) == 1;
    }

    /**
     * Finds the outcome of a message whose row is gone. Uses one of the engine's connections, because the
     * snapshot of the caller's transaction may be too old to show the delivery.
     */
    private CompletableFuture<RecallResult> outcome(String topic, JdbcRecallHandle handle) {
        return topics.find(topic)
                .thenCompose(found -> session.submit(
                        "finding message " + handle.id(), connection -> outcome(connection, found, handle)));
    }

    private RecallResult outcome(Connection connection, Optional<JdbcTopic> topic, JdbcRecallHandle handle)
            throws SQLException {
        long sinceMs = delayed.deliveredSinceMs(connection, handle);
        List<JdbcPartition> parts = topic.map(JdbcTopic::parts).orElseGet(List::of);
        boolean mayHaveMoved = topic.isPresent()
                && new FenceRows(dialect).get(connection, topic.get().id()).epoch() > 0;
        for (JdbcPartition part : parts) {
            boolean isCandidate =
                    mayHaveMoved || handle.isReserved() || part.partition().id() == handle.partition();
            if (isCandidate && log.findSince(connection, part, handle.id(), sinceMs - EARLY_MS) != null) {
                return RecallResult.DELIVERED;
            }
        }
        // The database's own time, because an estimate lags after a step of its clock.
        boolean wasDue = dialect.number(connection, "SELECT $now").orElseThrow() >= sinceMs;
        return wasDue ? RecallResult.UNKNOWN : RecallResult.CANCELLED;
    }
}
