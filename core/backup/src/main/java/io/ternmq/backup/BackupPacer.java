package io.ternmq.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/** Limits a backup's rate, and aborts it on request. {@link #stop} is thread-safe. */
public final class BackupPacer {
    /**
     * After a stall, such as an fsync, a backup may exceed its rate limit to catch up. It catches up by at most this
     * much time.
     */
    private static final long BURST_MS = 250;

    private static final double SECOND_MS = 1_000;

    private final long bytesPerSecond;
    private final EpochClock clock;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private double dueMs;

    /** @param bytesPerSecond 0 for no limit */
    public BackupPacer(long bytesPerSecond, EpochClock clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.dueMs = (double) clock.time();
    }

    public void stop() {
        stopped.countDown();
    }

    /** Waits as long as the rate limit requires for this many bytes. A clock change cannot lengthen the wait. */
    void pass(int bytes) throws IOException {
        double costMs = bytesPerSecond == 0 ? 0 : bytes * SECOND_MS / (double) bytesPerSecond;
        double nowMs = (double) clock.time();
        dueMs = Math.min(nowMs, Math.max(dueMs, nowMs - BURST_MS)) + costMs;
        pause((long) Math.ceil(dueMs - nowMs));
    }

    /** @throws InterruptedIOException if the backup was stopped */
    public void pause(long ms) throws IOException {
        try {
            if (stopped.await(ms, TimeUnit.MILLISECONDS)) {
                throw new InterruptedIOException("stopped");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    public long nowMs() {
        return clock.time();
    }
}
