package io.ternmq.checker.history;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The time of a run. On Linux, all processes share the monotonic clock, and no fault changes it. */
public final class Time {
    public static final long SECOND_MICROS = 1_000_000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private Time() {}

    public static long nowMicros() {
        return System.nanoTime() / 1_000;
    }

    public static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }

    /** For the length of a fault and the pace of a workload. To wait for a result, use {@link #await}. */
    public static void letPass(Duration duration) {
        long endNanos = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() < endNanos) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }

    /** Returns whether the condition became true in time. */
    public static boolean await(Duration timeout, BooleanSupplier condition) {
        return await(timeout, POLL_INTERVAL, condition);
    }

    public static boolean await(Duration timeout, Duration interval, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > endNanos) {
                return false;
            }
            letPass(interval);
        }
        return true;
    }
}
