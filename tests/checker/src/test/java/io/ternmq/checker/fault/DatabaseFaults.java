package io.ternmq.checker.fault;

import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.DatabaseTarget;
import java.time.Duration;

/** A database that runs, but refuses to work. */
final class DatabaseFaults {
    private DatabaseFaults() {}

    static void failOver(Injection fault) {
        if (fault.target instanceof DatabaseTarget queue) {
            queue.failOver(fault.duration);
        } else {
            fault.outbox().failOver(fault.duration);
        }
    }

    static void readOnly(Injection fault) {
        fault.target.servers().forEach(fault::impair);
        fault.database().setReadOnly(true);
        fault.healLater(() -> fault.database().setReadOnly(false));
    }

    static void lockOut(Injection fault) {
        fault.target.servers().forEach(fault::impair);
        fault.database().setLockedOut(true);
        fault.healLater(() -> fault.database().setLockedOut(false));
    }

    static void deadlocks(Injection fault) {
        fault.target.servers().forEach(fault::impair);
        boolean _ = Time.await(fault.duration, Duration.ZERO, () -> {
            fault.database().lockInReverseOrder();
            return false;
        });
    }
}
