package io.ternmq.jdbc.consume;

import io.ternmq.LeaseLostException;
import io.ternmq.TernMQException;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Stores {@link LateAcks} with group commit. One batch at a time waits for the session, so that a wave of dead letters
 * neither fills its queue nor delays the reads of other groups. The partitions' windows bound what waits here.
 * Thread-safe.
 */
final class LateAckQueue {
    private static final int BATCH_COUNT_MAX = 64;

    private final Session session;
    private final Deque<Write> waiting = new ArrayDeque<>();
    private boolean isSubmitted;

    private record Write(Session.Action action, CompletableFuture<Void> stored) {}

    LateAckQueue(Session session) {
        this.session = session;
    }

    /** @param action may run more than once. If it throws a {@link LeaseLostException}, it must have written nothing */
    CompletableFuture<Void> add(Session.Action action) {
        var write = new Write(action, new CompletableFuture<>());
        boolean submits;
        synchronized (this) {
            waiting.add(write);
            submits = !isSubmitted;
            isSubmitted = true;
        }
        if (submits) {
            submit();
        }
        return write.stored;
    }

    private void submit() {
        try {
            session.execute(this::work);
        } catch (TernMQException closedOrBusy) {
            for (List<Write> batch = next(); !batch.isEmpty(); batch = next()) {
                batch.forEach(write -> write.stored.completeExceptionally(closedOrBusy));
            }
        }
    }

    private void work() {
        for (List<Write> batch = next(); !batch.isEmpty(); batch = next()) {
            store(batch);
            if (!session.isClosed()) { // a session that is closing accepts no further task
                submit();
                return;
            }
        }
    }

    private synchronized List<Write> next() {
        List<Write> batch = new ArrayList<>();
        while (!waiting.isEmpty() && batch.size() < BATCH_COUNT_MAX) {
            batch.add(waiting.remove());
        }
        isSubmitted = !batch.isEmpty();
        return batch;
    }

    private void store(List<Write> batch) {
        Map<Write, LeaseLostException> lost;
        try {
            lost = session.callChange(
                    "acknowledging messages", connection -> SqlTransaction.run(connection, open -> run(open, batch)));
        } catch (RuntimeException e) {
            batch.forEach(write -> write.stored.completeExceptionally(e));
            return;
        }
        lost.forEach((write, failure) -> write.stored.completeExceptionally(failure));
        batch.forEach(write -> write.stored.complete(null));
    }

    private static Map<Write, LeaseLostException> run(Connection connection, List<Write> batch) throws SQLException {
        Map<Write, LeaseLostException> lost = new HashMap<>();
        for (Write write : batch) {
            try {
                write.action.run(connection);
            } catch (LeaseLostException e) {
                lost.put(write, e);
            }
        }
        return lost;
    }
}
