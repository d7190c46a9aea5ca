package io.ternmq.jdbc.read;

import io.ternmq.engine.DaemonThreads;
import io.ternmq.jdbc.sql.BorrowedConnection;
import io.ternmq.jdbc.sql.PostgresDriver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the notifications of {@link NotifySender} to the poller. Has a thread, and holds a connection while a consumer
 * of this process is idle. Polling continues, so a lost notification only delays a message.
 */
public final class NotifyListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NotifyListener.class);

    /** A pool gets its connection back after this time, so that it reports no leak. Any other is checked. */
    private static final long LOAN_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long IDLE_CHECK_NANOS = Duration.ofMillis(250).toNanos();
    private static final long FAILURE_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

    /** The driver's wait cannot be interrupted, so this is how long closing takes. */
    private static final int WAIT_MS = 50;

    private static final int CHECK_SECONDS = 10;
    private static final Duration CLOSE_TIME = Duration.ofSeconds(1);

    private final BorrowedConnection.Source source;
    private final boolean isPooled;
    private final NotifyChannel channel;
    private final LogPoller poller;
    private final LongSupplier nanoTime;
    private final Thread thread = DaemonThreads.named("ternmq-listen").newThread(this::run);
    private volatile boolean closed;

    public NotifyListener(
            BorrowedConnection.Source source,
            boolean isPooled,
            NotifyChannel channel,
            LogPoller poller,
            LongSupplier nanoTime) {
        this.source = source;
        this.isPooled = isPooled;
        this.channel = channel;
        this.poller = poller;
        this.nanoTime = nanoTime;
    }

    public void start() {
        thread.start();
    }

    private void run() {
        boolean isFailing = false;
        while (!closed) {
            if (!poller.isIdle()) {
                LockSupport.parkNanos(IDLE_CHECK_NANOS);
                continue;
            }
            try (BorrowedConnection borrowed = source.open()) {
                PostgresDriver driver = borrowed.listen(channel.name(), channel.queueKey(), channel.processKey());
                poller.pollNow(); // for what was stored while nobody listened
                isFailing = false;
                do {
                    forward(driver);
                } while (!isPooled && isNeeded() && borrowed.connection().isValid(CHECK_SECONDS));
            } catch (SQLException | RuntimeException e) { // a DataSource may throw anything
                if (!isFailing && !closed) {
                    LOG.info("Consumers only poll until LISTEN works again: {}", e.toString());
                }
                isFailing = true;
                LockSupport.parkNanos(FAILURE_PAUSE_NANOS);
            }
        }
    }

    private boolean isNeeded() {
        return !closed && poller.isIdle();
    }

    private void forward(PostgresDriver driver) throws SQLException {
        long beganNanos = nanoTime.getAsLong();
        while (!closed && nanoTime.getAsLong() - beganNanos < LOAN_NANOS) {
            driver.notifications(WAIT_MS).forEach(payload -> poller.onStored(channel.partitions(payload)));
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            if (thread.isAlive() && !thread.join(CLOSE_TIME)) {
                thread.interrupt(); // it may be waiting for the pool
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
