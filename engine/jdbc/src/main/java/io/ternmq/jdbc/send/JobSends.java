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
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the requests for keyed jobs, in the caller's transaction or in batches of one transaction each. The engine's
 * connection never waits long for a key that another transaction holds. The batch is split until that key is alone. Its
 * requests then try again after a pause, in their order, while the other keys continue. Thread-safe.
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

    private record Request(JobChange change, long deadlineMs, CompletableFuture<JobOutcome> result) {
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
        this.queue =
                new SendQueue<>("keyed jobs", session, rows.dialect(), WaitingMessages.BATCH_COUNT_MAX, this::start);
    }

    public CompletableFuture<JobOutcome> submit(JobChange change) {
        var request = new Request(change, clock.nowMs() + LOCK_WAIT_MS, new CompletableFuture<>());
        return queue.add(request, List.of(change.message()), request.result);
    }

    /** Runs within the caller's transaction, on the caller's thread. */
    public JobOutcome join(Connection connection, JobChange change) {
        try {
            JobOutcome outcome = rows.join(connection, change).outcome();
            mover.expect();
            return outcome;
        } catch (SQLException e) {
            throw SqlFailures.of("changing a keyed job within a transaction", e);
        }
    }

    private void start(List<Request> batch) {
        List<Request> free = new ArrayList<>();
        for (Request request : batch) {
            if (held.containsKey(request.change.key())) {
                hold(request);
            } else {
                free.add(request);
            }
        }
        // A batch is repeated after a lost response, when a request without an id would undo the ones after it.
        boolean isRepeatable = free.size() == 1 || free.stream().allMatch(each -> each.change.requestId() != null);
        if (free.isEmpty() || (isRepeatable && tryComplete(free))) {
            return;
        }
        if (free.size() == 1) {
            hold(free.get(0));
        } else {
            start(free.subList(0, free.size() / 2));
            start(free.subList(free.size() / 2, free.size()));
        }
    }

    private void hold(Request request) {
        if (heldBytes + request.bytes() > HELD_BYTES_MAX) {
            session.limits()
                    .hit(LimitKind.DATABASE_SENDS, request.change.topic().name());
            request.result.completeExceptionally(locked(request.change));
            return;
        }
        SentId key = request.change.key();
        boolean isFirst = !held.containsKey(key);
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
        while (!requests.isEmpty() && tryComplete(List.of(requests.element()))) {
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

    /** Returns false, with nothing changed, if another transaction holds a key, or if the batch must be split. */
    private boolean tryComplete(List<Request> batch) {
        List<JobChange> changes = batch.stream().map(Request::change).toList();
        try {
            List<JobChange.Result> results =
                    session.callChange("changing a keyed job", connection -> transact(connection, changes));
            mover.expect(
                    results.stream().mapToLong(JobChange.Result::dueMs).min().orElseThrow());
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).result.complete(results.get(i).outcome());
            }
        } catch (BusyException locked) {
            return false;
        } catch (RuntimeException e) {
            batch.forEach(each -> each.result.completeExceptionally(e));
        }
        return true;
    }

    private List<JobChange.Result> transact(Connection connection, List<JobChange> changes) throws SQLException {
        try {
            return SqlTransaction.run(connection, open -> rows.applyAll(open, changes));
        } catch (SQLException e) {
            // The database may have rejected only one of the requests, which must not fail the others.
            boolean splits = changes.size() > 1 && !SqlFailures.mayHaveCommitted(e) && !SqlFailures.endsConnection(e);
            if (splits || SqlFailures.isLocked(e)) {
                throw locked(changes.get(0));
            }
            throw e;
        }
    }

    private static BusyException locked(JobChange change) {
        return new BusyException("job key: '" + change.request().key()
                + "' is held by an open transaction; try again after it ends, or join it");
    }
}
