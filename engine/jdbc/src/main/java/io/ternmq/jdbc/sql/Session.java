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
 * A thread that runs database work in order. It takes a connection for each unit of work. Any thread may call {@link #ask}; {@link #now}
 * is for the session's own thread.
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
     * Work with a connection that commits each statement by itself.
     *
     * @param <T> what it yields
     */
    @FunctionalInterface
    public interface Work<T> {

        /**
         * Does it.
         *
         * @param connection stays the session's
         * @return what it yields
         * @throws SQLException as the driver throws it
         */
        T with(Connection connection) throws SQLException;
    }

    /**
     * Begins without a connection.
     *
     * @param name     of the thread
     * @param source   opens connections
     * @param dialect  sets them up
     * @param nanoTime measures time
     */
    public Session(String name, ConnectionSource source, Dialect dialect, LongSupplier nanoTime) {
        this(
                name,
                new DedicatedConnection(() -> Loan.of(source.open()).with(dialect), nanoTime),
                dialect,
                new BackgroundFailures(nanoTime),
                nanoTime);
    }

    /**
     * Creates a session whose connections may be shared with others.
     *
     * @param name        of the thread
     * @param connections supplies connections
     * @param dialect     of the database
     * @param failures    records unexpected exceptions
     * @param nanoTime    a monotonic clock
     */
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
     * Has something done that may be repeated, in the order of the calls.
     *
     * @param what for messages, such as {@code reading topic 'orders'}
     * @param work may run more than once, where the database undid it
     * @param <T>  what it yields
     * @return completes on the session's thread; fails with a {@link TernMQException}
     */
    public <T> CompletableFuture<T> ask(String what, Work<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(now(what, work));
                } catch (RuntimeException | Error e) { // the top of the thread: somebody waits for the future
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

    /**
     * Runs something on the session's thread.
     *
     * @param task what it throws is logged, and reported by the health check
     */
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
                : new BusyException(what + ": " + WAITING_MAX + " requests to the database wait already", e);
    }

    /**
     * As {@link #ask}, for the session's own thread.
     *
     * @param what for messages
     * @param work may run more than once
     * @param <T>  what it yields
     * @return what it yields
     */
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
                LOG.debug("{}: again after {}", what, e.toString());
            }
        }
    }

    /**
     * Does something once, on the session's own thread.
     *
     * @param work is not repeated
     * @param <T>  what it yields
     * @return what it yields
     * @throws SQLException as the driver throws it; what became of the work is not known where {@link SqlFailures#endsConnection}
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
     * Takes the connection for the next call of {@link #once}, which must follow. A failure here means that nothing was sent.
     *
     * @return the connection
     * @throws SQLException when there is none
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

    /** Closes a connection that this session has to itself, until it is needed again. On the session's own thread. */
    public void disconnect() {
        connections.disconnect();
    }

    /**
     * Tells long-running work to stop.
     *
     * @return true once closing has begun
     */
    public boolean isClosed() {
        return closed;
    }

    /** Does what was asked before, and closes the connection. */
    @Override
    public void close() {
        close(CLOSE_TIME);
    }

    /**
     * Closes sessions one after the other. Together they wait for a database that does not answer as long as one would, since who ends an
     * application then waits for it.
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
            thread.execute(this::disconnect); // not here: a database that does not answer holds this up as well
        } catch (RejectedExecutionException full) {
            LOG.debug("{}: {} requests wait; the connection is closed after them", name, WAITING_MAX);
        }
        thread.shutdown();
        try {
            if (thread.awaitTermination(time.toNanos(), TimeUnit.NANOSECONDS)) {
                disconnect(); // unless that is done
            } else {
                LOG.warn("{}: the database does not answer, and is not waited for any longer", name);
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
