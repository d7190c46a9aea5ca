package io.ternmq.jdbc.outbox;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Awaiting;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the rows whose messages the target has, while the relay may already send the next page. Pages are deleted one
 * at a time, so that a crash repeats a key's last messages and not earlier ones alone. For the relay's thread.
 */
final class RelayedRows {

    private static final int UNDELETED_MAX = 4 * OutboxRows.PAGE_ROWS_MAX;

    private final OutboxRows table;
    private final Session session;

    /** Relayed messages whose rows may still exist, here or in the log. If they are read again, they are only deleted. */
    private final Set<Fingerprint> undeleted = new LinkedHashSet<>();

    private List<Row> deleting = List.of();
    private CompletableFuture<Boolean> deletion = CompletableFuture.completedFuture(true);

    /** @param retrySeq tells the retries of a dead letter apart, which are equal otherwise; 0 for other rows */
    private record Fingerprint(String id, long sentMs, int propertiesHash, int bodyHash, long retrySeq) {
        static Fingerprint of(Row row) {
            MessageRow message = row.message();
            return new Fingerprint(
                    message.id(),
                    message.sentMs(),
                    message.all().hashCode(),
                    Arrays.hashCode(message.body()),
                    message.all().containsKey(PropertyNames.RETRY_GROUP) ? row.seq() : 0);
        }
    }

    RelayedRows(OutboxRows table, Session session) {
        this.table = table;
        this.session = session;
    }

    /** Returns the rows of the last deletion, until it has been awaited. The next page must leave them out. */
    List<Row> deleting() {
        return deleting;
    }

    /** Returns whether the row's message was relayed before, and forgets that. */
    boolean remove(Row row) {
        return !undeleted.isEmpty() && undeleted.remove(Fingerprint.of(row));
    }

    /** Waits for the last deletion, and starts the next unless that one has failed. */
    void startDeleting(List<Row> rows) {
        try {
            boolean unused = awaitDeletion();
        } catch (RuntimeException e) {
            remember(rows);
            throw e;
        }
        if (!rows.isEmpty()) {
            deleting = rows;
            deletion = session.submit("relaying the outbox", connection -> table.delete(connection, rows));
        }
    }

    /** Returns false if a row was locked, or had gone to the log. */
    boolean awaitDeletion() {
        boolean isDeleted = false;
        try {
            isDeleted = deleting.isEmpty() || Awaiting.get(deletion);
            return isDeleted;
        } finally {
            if (!isDeleted) {
                remember(deleting);
            }
            deleting = List.of();
        }
    }

    private void remember(List<Row> rows) {
        rows.forEach(row -> undeleted.add(Fingerprint.of(row)));
        for (Iterator<Fingerprint> oldest = undeleted.iterator(); undeleted.size() > UNDELETED_MAX; ) {
            oldest.next();
            oldest.remove();
        }
    }
}
