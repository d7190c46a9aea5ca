package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.engine.Engine;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.protocol.send.JobOutcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the requests for keyed jobs, each in a transaction of its own or in the caller's. The engine's connection never
 * waits for a key that another transaction holds. That key's requests try again after a pause, in their order, while
 * the other keys go on. Thread-safe.
 */
public final class JobSends {
    private static final Duration PAUSE = Duration.ofMillis(10);

    /** How long a request waits for a key that another transaction holds. It is less than a send's default timeout. */
    private static final long LOCK_WAIT_MS = 2_000;

    /** The most bytes of requests that wait for such keys. Further ones are rejected at once. */
    private static final long HELD_BYTES_MAX = 16 << 20;

    /** The heap size of a request without its message. */
    private static final int REQUEST_BYTES = 512;

    private final Session session;
    private final JobRows rows;
    private final DueMover mover;
    private final DatabaseClock clock;
    private final Engine.Scheduler scheduler;
    private final SendQueue<Request> queue;

    /** The requests of the keys that are locked, oldest first. Session thread only. */
    private final Map<SentId, Deque<Request>> held = new HashMap<>();

    private long heldBytes;

    private record Request(JobRows.Change change, long deadlineMs, CompletableFuture<JobOutcome> result) {
        long bytes() {
            return REQUEST_BYTES + change.message().sizeBytes();
        }
    }

    public JobSends(Session session, JobRows rows, DueMover mover, DatabaseClock clock, Engine.Scheduler scheduler) {
        this.session = session;
        this.rows = rows;
        this.mover = mover;
        this.clock = clock;
        this.scheduler = scheduler;
        this.queue = new SendQueue<>("keyed jobs", session, rows.dialect(), 1, batch -> batch.forEach(this::start));
    }

    public CompletableFuture<JobOutcome> submit(JobRows.Change change) {
        rows.dialect().requireVersion3("a keyed job");
        var request = new Request(change, clock.nowMs() + LOCK_WAIT_MS, new CompletableFuture<>());
        return queue.add(request, List.of(change.message()), request.result);
    }

    /** Runs within the caller's transaction, on the caller's thread. */
    public JobOutcome join(Connection connection, JobRows.Change change) {
        rows.dialect().requireVersion3("a keyed job");
        try {
            JobOutcome outcome = rows.apply(connection, change).outcome();
            mover.expect();
            return outcome;
        } catch (SQLException e) {
            throw SqlFailures.of("changing a keyed job within a transaction", e);
        }
    }

    private void start(Request request) {
        SentId key = request.change.key();
        boolean isFirst = !held.containsKey(key);
        if (isFirst && tryComplete(request)) {
            return;
        }
        if (heldBytes + request.bytes() > HELD_BYTES_MAX) {
            session.limits()
                    .hit(LimitKind.DATABASE_SENDS, request.change.topic().name());
            throw locked(request.change);
        }
        heldBytes += request.bytes();
        held.computeIfAbsent(key, any -> new ArrayDeque<>()).add(request);
        if (isFirst) {
            retryLater(key);
        }
    }

    private void retryLater(SentId key) {
        scheduler.schedule(PAUSE, () -> {
            try {
                session.execute(() -> retry(key));
            } catch (BusyException full) {
                retryLater(key);
            }
        });
    }

    private void retry(SentId key) {
        Deque<Request> requests = Objects.requireNonNull(held.get(key));
        while (!requests.isEmpty() && tryComplete(requests.element())) {
            heldBytes -= requests.remove().bytes();
        }
        long nowMs = clock.nowMs();
        while (!requests.isEmpty() && requests.element().deadlineMs <= nowMs) {
            Request expired = requests.remove();
            heldBytes -= expired.bytes();
            expired.result.completeExceptionally(locked(expired.change));
        }
        if (requests.isEmpty()) {
            held.remove(key);
        } else {
            retryLater(key);
        }
    }

    /** Returns false, with nothing changed, if another transaction holds the key. */
    private boolean tryComplete(Request request) {
        try {
            JobRows.Result result =
                    session.callChange("changing a keyed job", connection -> transact(connection, request.change));
            mover.expect(result.dueMs());
            request.result.complete(result.outcome());
        } catch (BusyException locked) {
            return false;
        } catch (RuntimeException e) {
            request.result.completeExceptionally(e);
        }
        return true;
    }

    private JobRows.Result transact(Connection connection, JobRows.Change change) throws SQLException {
        try {
            return SqlTransaction.run(connection, open -> {
                new SentRows(rows.dialect()).failIfHeld(open, change.key());
                return rows.apply(open, change);
            });
        } catch (SQLException e) {
            if (SqlFailures.isLocked(e)) {
                throw locked(change);
            }
            throw e;
        }
    }

    private static BusyException locked(JobRows.Change change) {
        return new BusyException("job key: '" + change.request().key()
                + "' is held by an open transaction; try again after it ends, or join it");
    }
}
