package io.ternmq.jdbc.sql;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.Outcomes;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs database work in order, acquiring a connection for each unit of work. {@link #submit} is
 * thread-safe; {@link #call} is for the session's own thread.
 */
public final class Session implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private static final int WAITING_MAX = LimitKind.DATABASE_REQUESTS.max();
    private static final int TRIES_MAX = 5;
    private static final Duration CLOSE_TIME = Duration.ofSeconds(10);

    private final String name;
    private final Limits limits;
    private final SessionConnections connections;
    private final Dialect dialect;
    private final BackgroundFailures failures;
    private final LongSupplier nanoTime;
    private final ThreadPoolExecutor thread;
    private @Nullable BorrowedConnection borrowedConnection;
    private volatile boolean closed;

    /** A unit of work on a connection in auto-commit mode. */
    @FunctionalInterface
    public interface Work<T> {

        /** @param connection remains owned by the session */
        T run(Connection connection) throws SQLException;
    }

    @FunctionalInterface
    public interface Action {
        void run(Connection connection) throws SQLException;
    }

    public Session(
            String name,
            SessionConnections connections,
            Dialect dialect,
            BackgroundFailures failures,
            LongSupplier nanoTime,
            Limits limits) {
        this.limits = limits;
        this.name = name;
        this.connections = connections;
        this.failures = failures;
        this.dialect = dialect;
        this.nanoTime = nanoTime;
        this.thread = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), DaemonThreads.named(name));
        limits.get(LimitKind.DATABASE_REQUESTS)
                .measure(name, () -> new Limit.Use(thread.getQueue().size(), WAITING_MAX));
    }

    /** Returns the limits of the engine that this session belongs to. */
    public Limits limits() {
        return limits;
    }

    /**
     * Queues retryable work, which runs in submission order.
     *
     * @param operation the operation for error messages, such as {@code reading topic 'orders'}
     * @param work may run more than once after a rollback or an unknown outcome
     * @return completes on the session thread; fails with a {@link TernMQException}
     */
    public <T> CompletableFuture<T> submit(String operation, Work<T> work) {
        return submit(operation, () -> call(operation, work));
    }

    /** Like {@link #submit}, with the failures of {@link #callChange}. */
    public <T> CompletableFuture<T> submitChange(String operation, Work<T> work) {
        return submit(operation, () -> callChange(operation, work));
    }

    private <T> CompletableFuture<T> submit(String operation, Supplier<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(call.get());
                } catch (RuntimeException | Error e) { // last-resort handler: a caller waits for the future
                    if (!(e instanceof TernMQException)) {
                        failures.record(e);
                    }
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(rejection(operation, e));
        }
        return result;
    }

    /** Like {@link #submit}, for work without a result. */
    public CompletableFuture<Void> run(String operation, Action action) {
        return submit(operation, connection -> {
                    action.run(connection);
                    return true;
                })
                .thenAccept(done -> {});
    }

    /** Runs a task on the session thread. Its exceptions are logged and reported by the health check. */
    public void execute(Runnable task) {
        try {
            thread.execute(() -> failures.guard(task));
        } catch (RejectedExecutionException e) {
            throw rejection(name, e);
        }
    }

    private TernMQException rejection(String operation, RejectedExecutionException e) {
        if (closed) {
            return new ClosedException(operation + ": the queue is closed", e);
        }
        limits.hit(LimitKind.DATABASE_REQUESTS, "");
        return new BusyException(operation + ": " + WAITING_MAX + " requests are already waiting for the database", e);
    }

    /** The synchronous form of {@link #submit}, for the session thread only. */
    public <T> T call(String operation, Work<T> work) {
        return call(operation, work, null);
    }

    /**
     * Like {@link #call}, for a change whose caller must know whether it took effect.
     *
     * @throws OutcomeUnknownException if an attempt may have committed, and no retry succeeded
     */
    public <T> T callChange(String operation, Work<T> work) {
        List<SQLException> unknown = new ArrayList<>();
        try {
            return call(operation, work, unknown::add);
        } catch (TernMQException failure) {
            if (unknown.isEmpty()) {
                throw failure;
            }
            throw Outcomes.afterUnknown(
                    new OutcomeUnknownException(
                            operation + ": " + SqlFailures.describeUnknown(unknown.get(0)), unknown.get(0)),
                    failure);
        }
    }

    /**
     * Repeats work once after a lost connection. A change is also repeated after any other unknown outcome, because its
     * second attempt finds out whether the first took effect.
     *
     * @param onUnknown null unless the work is a change
     */
    private <T> T call(String operation, Work<T> work, @Nullable Consumer<SQLException> onUnknown) {
        boolean hasRepeated = false;
        for (int tries = 1; ; tries++) {
            try {
                acquire();
            } catch (SQLException e) {
                throw SqlFailures.of(operation, e);
            }
            try {
                return callOnce(work);
            } catch (SQLException e) {
                boolean repeatsOnce = SqlFailures.endsConnection(e);
                if (onUnknown != null && SqlFailures.mayHaveCommitted(e)) {
                    onUnknown.accept(e);
                    repeatsOnce = true;
                }
                if (!(repeatsOnce ? !hasRepeated : SqlFailures.isRetryable(e)) || tries == TRIES_MAX) {
                    throw SqlFailures.of(operation, e);
                }
                hasRepeated |= repeatsOnce;
                LOG.debug("{}: retrying after {}", operation, e.toString());
            }
        }
    }

    /**
     * Runs work without retries. Session thread only.
     *
     * @throws SQLException from the driver; the outcome is unknown if {@link SqlFailures#mayHaveCommitted}
     */
    public <T> T callOnce(Work<T> work) throws SQLException {
        BorrowedConnection borrowed = borrowedConnection != null ? borrowedConnection : connections.acquire();
        borrowedConnection = null;
        boolean isUsable = false;
        try {
            T result = work.run(borrowed.connection());
            isUsable = true;
            return result;
        } catch (SQLException e) {
            isUsable = recovers(borrowed.connection(), e);
            throw e;
        } catch (TernMQException e) {
            isUsable = true;
            throw e;
        } finally {
            if (isUsable) {
                connections.release(borrowed);
            } else {
                connections.discard(borrowed);
            }
        }
    }

    /**
     * Acquires the connection for the next call of {@link #callOnce}. The caller must make that call next. If this
     * method fails, nothing was sent to the database.
     */
    public void acquire() throws SQLException {
        if (borrowedConnection == null) {
            borrowedConnection = connections.acquire();
        }
    }

    private boolean recovers(Connection connection, SQLException e) {
        if (SqlFailures.endsConnection(e)) {
            return false;
        }
        try {
            dialect.afterFailure(connection);
            return true;
        } catch (SQLException alsoBroken) {
            return false;
        }
    }

    /** Closes this session's dedicated connection until it is needed again. Session thread only. */
    public void disconnect() {
        connections.disconnect();
    }

    /** Returns true once closing has begun, so that long-running work can stop. */
    public boolean isClosed() {
        return closed;
    }

    /** Completes the queued work and closes the connection. */
    @Override
    public void close() {
        close(CLOSE_TIME);
    }

    /**
     * Closes sessions in order with one shared timeout, so that an unresponsive database delays shutdown only once.
     */
    public static void closeAll(Session... sessions) {
        closeAll(CLOSE_TIME, sessions);
    }

    static void closeAll(Duration time, Session... sessions) {
        LongSupplier nanoTime = sessions[0].nanoTime;
        long beganNanos = nanoTime.getAsLong();
        for (Session session : sessions) {
            session.close(time.minusNanos(nanoTime.getAsLong() - beganNanos));
        }
    }

    private void close(Duration time) {
        if (closed) {
            return;
        }
        closed = true;
        try {
            // on the session thread, because even closing a connection can block on an unresponsive database
            thread.execute(this::disconnect);
        } catch (RejectedExecutionException full) {
            LOG.debug("{}: {} requests are queued; the connection is closed after them", name, WAITING_MAX);
        }
        thread.shutdown();
        try {
            if (thread.awaitTermination(time.toNanos(), TimeUnit.NANOSECONDS)) {
                disconnect(); // a no-op if the queued disconnect has run
            } else {
                LOG.warn("{}: the database does not respond; closing without waiting any longer", name);
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
