package io.ternmq.jdbc.sql;

import io.ternmq.engine.DaemonThreads;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares connections from the application's pool among all sessions.
 *
 * <p>This class always keeps one connection in reserve. Without the reserve, application threads could hold every
 * connection of the pool while they wait for a send, and deadlock with the engine. The reserve connection is exchanged
 * for a new one every second, so that the pool can retire it and does not report a leak. Further connections are
 * borrowed while sessions wait, and returned within about {@link #EXTRA_LOAN}. If statements are slow, a busy
 * one stays for {@link #USES_MIN} uses or a second, because configuring the next takes several round trips.
 *
 * <p>Thread-safe. Only the threads of this class block on the pool. Sessions queue in FIFO order and take whichever
 * connection is free first.
 */
public final class PooledConnections implements SessionConnections, AutoCloseable {

    private static final Duration EXTRA_LOAN = Duration.ofMillis(50);
    private static final int USES_MIN = 16;
    private static final Duration RESERVE_LOAN = Duration.ofSeconds(1);
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(200);
    private static final Duration WAIT_MAX = Duration.ofSeconds(40);
    private static final Duration CLOSE_TIME = Duration.ofSeconds(2);

    private final BorrowedConnection.Source source;
    private final LongSupplier nanoTime;

    /** One thread may be blocked in the pool while the other returns connections to it. */
    private final ScheduledThreadPoolExecutor threads =
            new ScheduledThreadPoolExecutor(2, DaemonThreads.named("ternmq-pool"));

    private final Map<BorrowedConnection, Loan> loans = new HashMap<>();
    private final Deque<BorrowedConnection> idle = new ArrayDeque<>();
    private final Deque<Thread> waiting = new ArrayDeque<>();
    private @Nullable Future<?> borrowing;
    private @Nullable SQLException failure;
    private long failedNanos;
    private boolean closed;

    private static final class Loan {
        final long sinceNanos;
        int uses;

        Loan(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    public PooledConnections(BorrowedConnection.Source source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
        long periodMs = EXTRA_LOAN.toMillis();
        Future<?> _ = threads.scheduleWithFixedDelay(this::maintain, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized BorrowedConnection acquire() throws SQLException {
        Thread self = Thread.currentThread();
        long beganNanos = nanoTime.getAsLong();
        waiting.add(self);
        try {
            while (idle.isEmpty() || !self.equals(waiting.peek())) {
                if (loans.isEmpty() && failure != null && !hasPassed(RECONNECT_PAUSE, failedNanos)) {
                    throw failure;
                }
                if (closed || hasPassed(WAIT_MAX, beganNanos)) {
                    throw new SQLTransientConnectionException(
                            closed ? "the queue is closed" : "no connection within " + WAIT_MAX.toSeconds() + " s");
                }
                if (waiting.size() > idle.size()) {
                    requestAnother();
                }
                wait(EXTRA_LOAN.toMillis());
            }
            return idle.pop();
        } catch (InterruptedException e) {
            self.interrupt();
            throw new SQLTransientConnectionException("interrupted while waiting for a connection", e);
        } finally {
            waiting.remove(self);
            notifyAll();
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
    }

    private void requestAnother() {
        if (borrowing == null && !closed && (failure == null || hasPassed(RECONNECT_PAUSE, failedNanos))) {
            borrowing = threads.submit(this::borrow);
        }
    }

    private void borrow() {
        BorrowedConnection borrowed = null;
        SQLException failed = null;
        try {
            borrowed = source.open();
        } catch (SQLException e) {
            failed = e;
        } catch (RuntimeException | Error e) { // last-resort handler: sessions wait for the result
            failed = new SQLException("the DataSource failed: " + e, e);
        }
        synchronized (this) {
            borrowing = null;
            failure = failed;
            failedNanos = nanoTime.getAsLong();
            if (borrowed != null) {
                loans.put(borrowed, new Loan(nanoTime.getAsLong()));
            }
            notifyAll();
        }
        if (borrowed != null) {
            release(borrowed);
        }
    }

    @Override
    public void release(BorrowedConnection borrowed) {
        synchronized (this) {
            Loan loan = loanOf(borrowed);
            if (!closed && !isSurplus(loan, ++loan.uses < USES_MIN ? RESERVE_LOAN : EXTRA_LOAN)) {
                idle.push(borrowed);
                notifyAll();
                return;
            }
            loans.remove(borrowed);
        }
        borrowed.close();
    }

    private Loan loanOf(BorrowedConnection borrowed) {
        return Objects.requireNonNull(loans.get(borrowed));
    }

    private boolean isSurplus(Loan loan, Duration after) {
        return loans.size() > 1 && hasPassed(after, loan.sinceNanos);
    }

    /**
     * Closes a broken connection. Also discards the idle connections, because they lead to the same server and are
     * probably broken too.
     */
    @Override
    public void discard(BorrowedConnection borrowed) {
        synchronized (this) {
            loans.remove(borrowed);
        }
        borrowed.close();
        returnIdle();
    }

    private void returnIdle() {
        List<BorrowedConnection> returned;
        synchronized (this) {
            returned = List.copyOf(idle);
            idle.clear();
            returned.forEach(loans::remove);
            notifyAll();
        }
        returned.forEach(BorrowedConnection::close);
    }

    private void maintain() {
        List<BorrowedConnection> returned = new ArrayList<>();
        synchronized (this) {
            List<BorrowedConnection> oldestFirst = new ArrayList<>(idle);
            oldestFirst.sort(Comparator.comparingLong(each -> loanOf(each).sinceNanos));
            for (BorrowedConnection each : oldestFirst) {
                if (idle.size() > waiting.size() && isSurplus(loanOf(each), EXTRA_LOAN)) {
                    idle.remove(each);
                    loans.remove(each);
                    returned.add(each);
                }
            }
            if (loans.size() == 1
                    && hasPassed(RESERVE_LOAN, loans.values().iterator().next().sinceNanos)) {
                requestAnother();
            }
        }
        returned.forEach(BorrowedConnection::close);
    }

    /** Returns all connections to the pool, without waiting long for a database that does not respond. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            if (borrowing != null) {
                borrowing.cancel(true);
            }
            notifyAll();
        }
        threads.execute(this::returnIdle);
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_TIME.toNanos(), TimeUnit.NANOSECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
