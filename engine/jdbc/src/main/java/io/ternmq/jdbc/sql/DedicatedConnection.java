package io.ternmq.jdbc.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that one session keeps open when there is no pool. Connects on first use. Confined to the session
 * thread.
 */
public final class DedicatedConnection implements Connections {

    private static final long LIFETIME_NANOS = Duration.ofMinutes(30).toNanos();
    private static final long RECONNECT_PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    private final Loan.Source source;
    private final LongSupplier nanoTime;
    private @Nullable Loan open;
    private long openedNanos;
    private @Nullable SQLException failure;
    private long failedNanos;

    public DedicatedConnection(Loan.Source source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
    }

    @Override
    public Loan take() throws SQLException {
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
    public void release(Loan loan) {
        if (nanoTime.getAsLong() - openedNanos > LIFETIME_NANOS) {
            disconnect();
        }
    }

    @Override
    public void discard(Loan loan) {
        disconnect();
    }

    @Override
    public void disconnect() {
        Loan closing = open;
        open = null;
        if (closing != null) {
            closing.close();
        }
    }
}
