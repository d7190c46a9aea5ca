package io.ternmq.log.fault;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the corrupt ranges found in the log, so that each is counted and reported once, and so that readers can wait
 * for its repair. Thread-safe.
 */
public final class CorruptionTracker {
    /**
     * The maximum number of corrupt ranges that are counted and reported. A limit is needed because a destroyed file
     * yields one range per message.
     */
    static final int RANGES_MAX = 10_000;

    /** Long enough for a repair that first asks two unreachable replicas. */
    private static final long REPAIR_WAIT_MS_MAX = 10_000;

    private final LogListener listener;

    /** By the range's position, a latch that opens when the first repair attempt has ended. */
    private final Map<Long, CountDownLatch> ranges = new HashMap<>();

    private volatile boolean expectsRepairs;

    public CorruptionTracker(LogListener listener) {
        this.listener = listener;
    }

    public void report(long position, long bytes, String reason) {
        boolean last;
        synchronized (this) {
            if (ranges.size() == RANGES_MAX || ranges.putIfAbsent(position, new CountDownLatch(1)) != null) {
                return;
            }
            last = ranges.size() == RANGES_MAX;
        }
        listener.onCorruption(position, bytes, last ? reason + "; further corrupt ranges are not reported" : reason);
    }

    public void expectRepairs() {
        expectsRepairs = true;
    }

    /** Waits for the first attempt to repair a reported range, and returns whether it is worth reading again. */
    public boolean awaitRepair(long position) {
        CountDownLatch attempt = attempt(position);
        try {
            if (expectsRepairs && attempt != null && !attempt.await(REPAIR_WAIT_MS_MAX, TimeUnit.MILLISECONDS)) {
                attempt.countDown(); // so that later reads do not wait again
            }
            return expectsRepairs;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized @Nullable CountDownLatch attempt(long position) {
        return ranges.get(position);
    }

    public void endRepairAttempt(long position) {
        CountDownLatch attempt = attempt(position);
        if (attempt != null) {
            attempt.countDown();
        }
    }

    public synchronized void markRepaired(long position) {
        endRepairAttempt(position);
        ranges.remove(position);
    }

    public synchronized long count() {
        return ranges.size();
    }
}
