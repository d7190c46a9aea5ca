package io.ternmq.jdbc.outbox;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Awaiting;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * Deletes the rows whose messages the target has, while the relay may already send the next page. Pages are deleted one
 * at a time, so that a crash repeats a key's last messages and not earlier ones alone. For the relay's thread.
 */
final class RelayedRows {

    /** The relay waits while more rows than this are being deleted, because a crash would repeat their messages. */
    private static final int DELETING_MAX = 2 * OutboxRows.PAGE_ROWS_MAX;

    private static final int UNDELETED_MAX = DELETING_MAX + 2 * OutboxRows.PAGE_ROWS_MAX;

    private final OutboxRows table;
    private final Session session;

    /** Relayed messages whose rows may still exist, here or in the log. If they are read again, they are only deleted. */
    private final Set<Fingerprint> undeleted = new LinkedHashSet<>();

    /** Oldest first, until their results have been seen. */
    private final Deque<Deletion> deletions = new ArrayDeque<>();

    /** @param isComplete false if a row was locked, or had gone to the log */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Deletion(long[] seqs, List<Fingerprint> messages, CompletableFuture<Boolean> isComplete) {}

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
        this.session = session;
    }

    /** Returns the keys of the rows that the next page must leave out. */
    LongStream deleting() {
        return deletions.stream().flatMapToLong(deletion -> Arrays.stream(deletion.seqs()));
    }

    boolean isDeleting() {
        return !deletions.isEmpty();
    }

    /** Returns whether the row's message was relayed before, and forgets that. */
    boolean remove(Row row) {
        return !undeleted.isEmpty() && undeleted.remove(Fingerprint.of(row));
    }

    /** Deletes the rows after the earlier ones, unless their deletion fails. Waits if too many rows are being deleted. */
    void startDeleting(List<Row> rows) {
        if (rows.isEmpty()) {
            return;
        }
        long[] seqs = rows.stream().mapToLong(Row::seq).toArray();
        boolean isInKeyOrder = rows.stream().noneMatch(row -> row.isTaken() || row.isCancellable());
        CompletableFuture<Boolean> earlier = deletions.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : deletions.getLast().isComplete();
        CompletableFuture<Boolean> isComplete = earlier.thenCompose(any ->
                session.submit("relaying the outbox", connection -> table.delete(connection, seqs, isInKeyOrder)));
        deletions.add(new Deletion(seqs, rows.stream().map(Fingerprint::of).toList(), isComplete));
        while (deletions.size() > 1 && (deletions.getFirst().isComplete().isDone() || deletingCount() > DELETING_MAX)) {
            boolean unused = awaitOldest();
        }
    }

    private int deletingCount() {
        return deletions.stream().mapToInt(deletion -> deletion.seqs().length).sum();
    }

    /** Returns false if a row was locked, or had gone to the log. */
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
        } catch (RuntimeException e) {
            deletions.forEach(this::remember);
            deletions.clear();
            throw e;
        }
    }

    private void remember(Deletion deletion) {
        undeleted.addAll(deletion.messages());
        for (Iterator<Fingerprint> oldest = undeleted.iterator(); undeleted.size() > UNDELETED_MAX; ) {
            oldest.next();
            oldest.remove();
        }
    }
}
