package io.ternmq.jdbc.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that one session keeps open when there is no pool. Connects on first use. Confined to the session
 * thread.
 */
public final class DedicatedConnection implements SessionConnections {

    private static final long LIFETIME_NANOS = Duration.ofMinutes(30).toNanos();

    /** The pause after a failed connection attempt. During the pause, all work fails with that attempt's error. */
    private static final long RECONNECT_PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    private final BorrowedConnection.Source source;
    private final LongSupplier nanoTime;
    private @Nullable BorrowedConnection open;
    private long openedNanos;
    private @Nullable SQLException failure;
    private long failedNanos;

    public DedicatedConnection(BorrowedConnection.Source source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
    }

    @Override
    public BorrowedConnection acquire() throws SQLException {
        if (open != null) {
            return open;
        }
        if (failure != null && nanoTime.getAsLong() - failedNanos < RECONNECT_PAUSE_NANOS) {
            throw failure;
        }
        try {
            open = source.open();
            openedNanos = nanoTime.getAsLong();
            failure = null;
            return open;
        } catch (SQLException e) {
            failure = e;
            failedNanos = nanoTime.getAsLong();
            throw e;
        }
    }

    @Override
    public void release(BorrowedConnection borrowed) {
        if (nanoTime.getAsLong() - openedNanos > LIFETIME_NANOS) {
            disconnect();
        }
    }

    @Override
    public void discard(BorrowedConnection borrowed) {
        disconnect();
    }

    @Override
    public void disconnect() {
        BorrowedConnection closing = open;
        open = null;
        if (closing != null) {
            closing.close();
        }
    }
}
