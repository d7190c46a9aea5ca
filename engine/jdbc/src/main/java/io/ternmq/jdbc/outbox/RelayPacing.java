package io.ternmq.jdbc.outbox;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets an idle relay wait: briefly after a send of this instance, whose commit is near, and then longer each time.
 * Thread-safe; only the relay's thread waits.
 */
final class RelayPacing {

    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    /** A scan is slow behind a long transaction or a topic that waits. It then gets a fifth of the time at most. */
    private static final long SCAN_COST_FACTOR = 4;

    /** The least time from one page to the next, unless there is a backlog. A page's statements cost more than its rows. */
    private static final long PAGE_NANOS_MIN = Duration.ofMillis(10).toNanos();

    private static final long REST_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final long pauseNanosMax;
    private final LongSupplier nanoTime;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private volatile boolean isExpected;
    private volatile boolean isClosing;

    RelayPacing(Duration poll, LongSupplier nanoTime) {
        this.pauseNanosMax = poll.toNanos();
        this.nanoTime = nanoTime;
    }

    void expect() {
        if (!isExpected) {
            synchronized (this) {
                isExpected = true;
                notifyAll();
            }
        }
    }

    synchronized void close() {
        isClosing = true;
        notifyAll();
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Waits after a scan that has found nothing to relay. */
    synchronized void idle(long scanNanos) throws InterruptedException {
        long restNanos = Math.min(REST_NANOS_MAX, Math.max(FIRST_PAUSE_NANOS, SCAN_COST_FACTOR * scanNanos));
        await(restNanos, false);
        await(pauseNanos - restNanos, true);
        pauseNanos = isExpected ? FIRST_PAUSE_NANOS : Math.min(pauseNanosMax, 2 * pauseNanos);
        isExpected = false;
    }

    /** Lets more messages gather after a page that had all that were due. */
    synchronized void caughtUp(long pageNanos) throws InterruptedException {
        await(PAGE_NANOS_MIN - pageNanos, false);
        pauseNanos = FIRST_PAUSE_NANOS;
    }

    synchronized void pause(Duration time) throws InterruptedException {
        await(time.toNanos(), false);
    }

    /** Waits briefly while the relay closes, when the other methods return at once. */
    synchronized void pauseWhileClosing(Duration time) throws InterruptedException {
        await(time.toNanos(), () -> false);
    }

    private void await(long nanos, boolean endsAtSend) throws InterruptedException {
        await(nanos, () -> isClosing || (endsAtSend && isExpected));
    }

    private void await(long nanos, BooleanSupplier isOver) throws InterruptedException {
        long endNanos = nanoTime.getAsLong() + nanos;
        for (long left = nanos; left > 0 && !isOver.getAsBoolean(); left = endNanos - nanoTime.getAsLong()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }
}
