package io.ternmq.jdbc;

import io.ternmq.engine.DaemonThreads;
import io.ternmq.jdbc.sql.BorrowedConnection;
import io.ternmq.jdbc.sql.PooledConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The address of an outbox that is not open yet. It keeps one connection of the application's pool, because the
 * transactions that will wait for the opening may hold all the others. Thread-safe.
 */
final class SpareConnection implements DatabaseAddress, AutoCloseable {

    /** Only a pool that is too small makes the start wait so long. */
    private static final Duration PROBE_TIME = Duration.ofSeconds(3);

    private static final int VALID_SECONDS = 2;

    private final DatabaseAddress address;
    private final LongSupplier nanoTime;
    private volatile @Nullable PooledConnections spare;
    private boolean isDecided;

    SpareConnection(DatabaseAddress address, LongSupplier nanoTime) {
        this.address = address;
        this.nanoTime = nanoTime;
    }

    /** Begins to keep a connection if the address is a pool that can spare one. Only the first call counts. */
    void keep() throws SQLException {
        synchronized (this) {
            if (isDecided) {
                return;
            }
            isDecided = true;
        }
        if (address instanceof OfDataSource source && canSpare(source)) {
            var kept = new PooledConnections(address::borrow, nanoTime);
            spare = kept;
            kept.release(kept.acquire());
        }
    }

    /** The application may need two connections at once, for example to run its migrations. */
    private static boolean canSpare(OfDataSource source) {
        FutureTask<Boolean> probe = new FutureTask<>(() -> {
            try (Connection first = source.connect()) {
                return source.isPool(first) && hasTwoMore(source, first);
            }
        });
        DaemonThreads.start("ternmq-pool-check", probe);
        try {
            return probe.get(PROBE_TIME.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException tooSmall) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            probe.cancel(true);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a DataSource that has only one connection returns the same object
    private static boolean hasTwoMore(OfDataSource source, Connection first) throws SQLException {
        try (Connection second = source.connect();
                Connection third = source.connect()) {
            // getMetaData() forces a lazy proxy to actually borrow a connection
            return second != first
                    && first.getMetaData() != null
                    && second.getMetaData() != null
                    && third.getMetaData() != null;
        }
    }

    boolean isKept() {
        return spare != null;
    }

    @Override
    public Connection connect() throws SQLException {
        return address.connect();
    }

    @Override
    public BorrowedConnection borrow() throws SQLException {
        PooledConnections kept = spare;
        if (kept == null) {
            return address.borrow();
        }
        BorrowedConnection borrowed = kept.acquire();
        return borrowed.lend(() -> {
            if (isValid(borrowed)) {
                kept.release(borrowed);
            } else {
                kept.discard(borrowed);
            }
        });
    }

    private static boolean isValid(BorrowedConnection borrowed) {
        try {
            return borrowed.connection().isValid(VALID_SECONDS);
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public boolean checkPool(Connection held) {
        return isKept() || address.checkPool(held);
    }

    /** Gives the connection back to the pool. If it is lent, that happens once it is returned. */
    @Override
    public void close() {
        synchronized (this) {
            isDecided = true;
        }
        PooledConnections kept = spare;
        spare = null;
        if (kept != null) {
            kept.close();
        }
    }
}
