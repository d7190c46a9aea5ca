package io.ternmq.jdbc.outbox;

import io.ternmq.LeaseLostException;
import io.ternmq.jdbc.consume.DeadLetterCopy;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.WaitingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Awaiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the rows whose messages the target has, while the relay may already send the next page. Pages are deleted one
 * at a time, so that a crash repeats a key's last messages and not earlier ones alone. For the relay's thread.
 *
 * <p>The next read leaves out these rows by their keys and not by a cursor, because a row that commits late may lie
 * between them. A deletion holds no lock between its statements, because a relay whose host has died would keep it.
 */
final class RelayedRows {

    /** The relay waits while more rows than this are being deleted, because a crash would repeat their messages. */
    private static final int DELETING_MAX = 2 * OutboxRows.PAGE_ROWS_MAX;

    private static final int UNDELETED_MAX = DELETING_MAX + 2 * OutboxRows.PAGE_ROWS_MAX;

    private final OutboxRows table;
    private final LogTableReader log;
    private final Session session;

    /** Relayed messages whose rows may still exist, here or in the log. If they are read again, they are only deleted. */
    private final Map<Fingerprint, Optional<DeadLetterCopy>> undeleted = new LinkedHashMap<>();

    /** Oldest first, until their results have been seen. */
    private final Deque<Deletion> deletions = new ArrayDeque<>();

    /** The oldest row of the last complete deletion. It returns if a failover loses that. Session thread only. */
    private @Nullable WaitingKey lastDeleted;

    /** @param deadLetter empty if the target has the message */
    record Relayed(Row row, Optional<DeadLetterCopy> deadLetter) {}

    /** @param isComplete false if a row was locked, had gone to the log, or was lost in a failover */
    private record Deletion(
            List<WaitingKey> keys,
            Map<Fingerprint, Optional<DeadLetterCopy>> messages,
            CompletableFuture<Boolean> isComplete) {}

    /** @param retrySeq tells the retries of a dead letter apart, which are equal otherwise; 0 for other rows */
    private record Fingerprint(String id, long sentMs, int propertiesHash, int bodyHash, long retrySeq) {
        static Fingerprint of(Row row) {
            MessageRow message = row.message();
            var body = new CRC32C();
            body.update(message.body());
            return new Fingerprint(
                    message.id(),
                    message.sentMs(),
                    message.all().hashCode(),
                    (int) body.getValue(),
                    message.all().containsKey(PropertyNames.RETRY_GROUP) ? row.seq() : 0);
        }
    }

    RelayedRows(OutboxRows table, Session session) {
        this.table = table;
        this.log = new LogTableReader(table.dialect());
        this.session = session;
    }

    /** Returns the keys of the rows that the next page must leave out. */
    List<WaitingKey> deleting() {
        return deletions.stream().flatMap(deletion -> deletion.keys().stream()).toList();
    }

    boolean isDeleting() {
        return !deletions.isEmpty();
    }

    /** Returns the row if its message was relayed before, and forgets that. */
    Optional<Relayed> remove(Row row) {
        return undeleted.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(undeleted.remove(Fingerprint.of(row))).map(copy -> new Relayed(row, copy));
    }

    /** Deletes the rows after the earlier ones, unless their deletion fails. Waits if too many rows are being deleted. */
    void startDeleting(List<Relayed> rows) {
        if (rows.isEmpty()) {
            return;
        }
        List<WaitingKey> keys = rows.stream().map(each -> each.row().key()).toList();
        List<DeadLetterCopy> deadLetters =
                rows.stream().flatMap(each -> each.deadLetter().stream()).toList();
        Map<Fingerprint, Optional<DeadLetterCopy>> messages = new LinkedHashMap<>(2 * rows.size());
        rows.forEach(each -> messages.put(Fingerprint.of(each.row()), each.deadLetter()));
        CompletableFuture<Boolean> earlier = deletions.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : deletions.getLast().isComplete();
        CompletableFuture<Boolean> isComplete = earlier.thenCompose(
                any -> session.submit("relaying the outbox", connection -> delete(connection, keys, deadLetters)));
        deletions.add(new Deletion(keys, messages, isComplete));
        while (deletions.size() > 1 && (deletions.getFirst().isComplete().isDone() || deletingCount() > DELETING_MAX)) {
            var _ = awaitOldest();
        }
    }

    /**
     * @throws LeaseLostException if a failover has lost what this deletion builds on. Without their dead letters,
     *     rejected messages would vanish. Without the last deletion, a key's earlier messages would be repeated alone
     */
    private boolean delete(Connection connection, List<WaitingKey> keys, List<DeadLetterCopy> deadLetters)
            throws SQLException {
        if (lastDeleted != null && table.exists(connection, lastDeleted)) {
            lastDeleted = null;
            throw new LeaseLostException("the database has lost commits, as in a failover; messages are relayed again");
        }
        for (DeadLetterCopy each : deadLetters) {
            each.requireNotLost(connection, log);
        }
        boolean isComplete = table.delete(connection, keys);
        if (isComplete) {
            lastDeleted = Collections.min(keys, Comparator.comparingLong(WaitingKey::seq));
        }
        return isComplete;
    }

    private int deletingCount() {
        return deletions.stream().mapToInt(deletion -> deletion.keys().size()).sum();
    }

    /** Returns false if a deletion was incomplete. */
    boolean awaitDeletion() {
        boolean isComplete = true;
        while (isDeleting()) {
            isComplete &= awaitOldest();
        }
        return isComplete;
    }

    private boolean awaitOldest() {
        try {
            boolean isComplete = Awaiting.get(deletions.getFirst().isComplete());
            Deletion oldest = deletions.removeFirst();
            if (!isComplete) {
                remember(oldest);
            }
            return isComplete;
        } catch (LeaseLostException e) {
            undeleted.clear();
            deletions.clear();
            throw e;
        } catch (RuntimeException e) {
            deletions.forEach(this::remember);
            deletions.clear();
            throw e;
        }
    }

    private void remember(Deletion deletion) {
        undeleted.putAll(deletion.messages());
        for (Iterator<Fingerprint> oldest = undeleted.keySet().iterator(); undeleted.size() > UNDELETED_MAX; ) {
            oldest.next();
            oldest.remove();
        }
    }
}
