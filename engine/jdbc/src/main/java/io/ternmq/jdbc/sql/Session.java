package io.ternmq.jdbc.sql;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.TernMQException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs database work in order, acquiring a connection for each unit of work. {@link #ask} is
 * thread-safe; {@link #now} is for the session's own thread.
 */
public final class Session implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private static final int WAITING_MAX = 10_000;
    private static final int TRIES_MAX = 5;
    private static final Duration CLOSE_TIME = Duration.ofSeconds(10);

    private final String name;
    private final Connections connections;
    private final Dialect dialect;
    private final BackgroundFailures failures;
    private final LongSupplier nanoTime;
    private final ThreadPoolExecutor thread;
    private @Nullable Loan loan;
    private volatile boolean closed;

    /**
     * A unit of work on a connection in auto-commit mode.
     *
     * @param <T> the result type
     */
    @FunctionalInterface
    public interface Work<T> {

        /** @param connection remains owned by the session */
        T with(Connection connection) throws SQLException;
    }

    /** Creates a session with a dedicated connection, opened on first use. */
    public Session(String name, ConnectionSource source, Dialect dialect, LongSupplier nanoTime) {
        this(
                name,
                new DedicatedConnection(() -> Loan.of(source.open()).with(dialect), nanoTime),
                dialect,
                new BackgroundFailures(nanoTime),
                nanoTime);
    }

    /** Creates a session whose connections may be shared with other sessions. */
    public Session(
            String name, Connections connections, Dialect dialect, BackgroundFailures failures, LongSupplier nanoTime) {
        this.name = name;
        this.connections = connections;
        this.failures = failures;
        this.dialect = dialect;
        this.nanoTime = nanoTime;
        this.thread =
                new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), task -> {
                    Thread made = new Thread(task, name);
                    made.setDaemon(true);
                    return made;
                });
    }

    /**
     * Queues retryable work, which runs in submission order.
     *
     * @param what the operation for error messages, such as {@code reading topic 'orders'}
     * @param work may run more than once after a rollback or a lost connection
     * @return completes on the session thread; fails with a {@link TernMQException}
     */
    public <T> CompletableFuture<T> ask(String what, Work<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(now(what, work));
                } catch (RuntimeException | Error e) { // last-resort handler: a caller waits for the future
                    if (!(e instanceof TernMQException)) {
                        failures.record(e);
                    }
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(refusal(what, e));
        }
        return result;
    }

    /** Runs a task on the session thread. Its exceptions are logged and reported by the health check. */
    public void execute(Runnable task) {
        try {
            thread.execute(() -> failures.guard(task));
        } catch (RejectedExecutionException e) {
            throw refusal(name, e);
        }
    }

    private TernMQException refusal(String what, RejectedExecutionException e) {
        return closed
                ? new ClosedException(what + ": the queue is closed", e)
                : new BusyException(what + ": " + WAITING_MAX + " requests are already waiting for the database", e);
    }

    /** The synchronous form of {@link #ask}, for the session thread only. */
    public <T> T now(String what, Work<T> work) {
        boolean hasReconnected = false;
        for (int tries = 1; ; tries++) {
            try {
                Connection unused = opened();
            } catch (SQLException e) {
                throw SqlFailures.of(what, e);
            }
            try {
                return once(work);
            } catch (SQLException e) {
                boolean isLost = SqlFailures.endsConnection(e);
                if (!(isLost ? !hasReconnected : SqlFailures.isWorthRepeating(e)) || tries == TRIES_MAX) {
                    throw SqlFailures.of(what, e);
                }
                hasReconnected |= isLost;
                LOG.debug("{}: retrying after {}", what, e.toString());
            }
        }
    }

    /**
     * Runs work without retries. Session thread only.
     *
     * @throws SQLException from the driver; the outcome is unknown if {@link SqlFailures#endsConnection}
     */
    public <T> T once(Work<T> work) throws SQLException {
        Loan taken = loan != null ? loan : connections.take();
        loan = null;
        boolean isUsable = false;
        try {
            T result = work.with(taken.connection());
            isUsable = true;
            return result;
        } catch (SQLException e) {
            isUsable = recovers(taken.connection(), e);
            throw e;
        } catch (TernMQException e) {
            isUsable = true;
            throw e;
        } finally {
            if (isUsable) {
                connections.release(taken);
            } else {
                connections.discard(taken);
            }
        }
    }

    /**
     * Acquires the connection for the next call of {@link #once}, which must follow. A failure here means that nothing
     * was sent.
     */
    public Connection opened() throws SQLException {
        if (loan == null) {
            loan = connections.take();
        }
        return loan.connection();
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
    public static void closeInTurn(Session... sessions) {
        closeInTurn(CLOSE_TIME, sessions);
    }

    static void closeInTurn(Duration time, Session... sessions) {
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
            thread.execute(this::disconnect); // on the session thread, because an unresponsive database blocks this call too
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
