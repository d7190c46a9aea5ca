package io.ternmq.jdbc.send;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Back-off between reconnection attempts, for a thread that cannot work without the database. */
final class Pauses {

    private static final long REST_NANOS = Duration.ofMillis(250).toNanos();

    private Pauses() {}

    static void backOff() {
        LockSupport.parkNanos(REST_NANOS);
    }
}
