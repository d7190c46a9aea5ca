package io.ternmq.shard;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Shard time: follows the wall clock, but never goes backwards and never stops.
 *
 * <p>The wall clock may be set back, or may have been ahead when the last log entry was written. Shard time is then
 * ahead and advances at 7/8 of real time, so that timeouts still expire, none expires early, and the wall clock
 * catches up.
 *
 * <p>{@link #timeMs}, {@link #aheadMs} and {@link #timeAtMs} are thread-safe; the rest is for the shard thread only.
 */
final class ShardClock {
    /** Slows shard time while it is ahead of the wall clock. With a value of 8, shard time runs at 7/8 of real time. */
    static final long SLOWDOWN_DIVISOR = 8;

    /** The largest clock difference that counts as normal slewing rather than as a jump. */
    private static final long SLEW_MS_MAX = 1_000;

    private final EpochClock clock;
    private final NanoClock nanoClock;
    private volatile Sample sample;
    /** Total forward jump of the wall clock, not yet reported. */
    private long jumpMs;

    private long downtimeMs;

    private long readClockMs;
    private long readNanos;

    /** A shard time and the monotonic clock reading taken with it. */
    private record Sample(long timeMs, long nanos) {}

    /** @param lastMs timestamp of the last log entry */
    ShardClock(EpochClock clock, NanoClock nanoClock, long lastMs) {
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.sample = new Sample(Math.max(clock.time(), lastMs), nanoClock.nanoTime());
        this.downtimeMs = lastMs > 0 ? sample.timeMs - lastMs : 0;
    }

    /** Advances and returns the shard time, in epoch milliseconds. Never decreases. */
    long advance() {
        // Read the wall clock before the monotonic clock. In the opposite order, the time between the two reads would
        // count twice and shard time would run ahead.
        long clockMs = clock.time();
        long nanos = nanoClock.nanoTime();
        readClockMs = clockMs;
        readNanos = nanos;
        long atLeastMs = atLeastMs(sample, nanos);
        if (clockMs <= atLeastMs) {
            return atLeastMs;
        }
        long aheadMs = clockMs - sample.timeMs - TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos - sample.nanos));
        if (aheadMs > SLEW_MS_MAX) {
            jumpMs += aheadMs;
        }
        sample = new Sample(clockMs, nanos);
        return clockMs;
    }

    /** Returns the wall clock's reading in the last {@link #advance}. */
    long readClockMs() {
        return readClockMs;
    }

    /** Returns the monotonic clock's reading in the last {@link #advance}. */
    long readNanos() {
        return readNanos;
    }

    boolean hasPausedSinceRead(long pauseMs) {
        return Math.abs(clock.time() - readClockMs) > pauseMs;
    }

    /** Returns and resets the time from the last log entry to the startup, which may include a jump. */
    long drainDowntimeMs() {
        long result = downtimeMs;
        downtimeMs = 0;
        return result;
    }

    /** Returns and resets the total forward clock jump since the last call. */
    long drainJumpMs() {
        long result = jumpMs;
        jumpMs = 0;
        return result;
    }

    /** Returns the current shard time, in epoch milliseconds. */
    long timeMs() {
        return Math.max(clock.time(), atLeastMs(sample, nanoClock.nanoTime()));
    }

    /** Returns how far shard time is ahead of the wall clock; normally 0. */
    long aheadMs() {
        return Math.max(0, atLeastMs(sample, nanoClock.nanoTime()) - clock.time());
    }

    /**
     * Converts a wall-clock time to shard time. The two differ while shard time is ahead.
     *
     * @param wallClockMs epoch milliseconds
     * @return the shard time at that instant, assuming the clock is not adjusted again; a past time is returned
     *     unchanged
     */
    long timeAtMs(long wallClockMs) {
        // Read the wall clock after the monotonic clock. In the opposite order, the time between the two reads would
        // count twice and the result would be too late.
        long atLeastMs = atLeastMs(sample, nanoClock.nanoTime());
        long waitMs = wallClockMs - clock.time();
        return waitMs <= 0 ? wallClockMs : Math.max(wallClockMs, atLeastMs + waitMs - waitMs / SLOWDOWN_DIVISOR);
    }

    private static long atLeastMs(Sample from, long nanos) {
        long passedMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos - from.nanos));
        return from.timeMs + passedMs - passedMs / SLOWDOWN_DIVISOR;
    }
}
