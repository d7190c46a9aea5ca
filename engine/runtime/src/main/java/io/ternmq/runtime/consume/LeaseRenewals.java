package io.ternmq.runtime.consume;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One round of lease renewals. Each is a request, so only some are in flight at a time: a hundred thousand at once
 * would overflow the engine's queues. Thread-safe.
 */
final class LeaseRenewals {

    static final int IN_FLIGHT_MAX = 2_048;

    private final Iterator<HeldMessage> due;
    private final Duration leaseTime;

    /** The renewals that may start. The thread that raises this from 0 starts them, and owns the iterator. */
    private final AtomicInteger permits = new AtomicInteger();

    private LeaseRenewals(List<HeldMessage> due, Duration leaseTime) {
        this.due = due.iterator();
        this.leaseTime = leaseTime;
    }

    static void start(List<HeldMessage> due, Duration leaseTime) {
        new LeaseRenewals(due, leaseTime).grant(Math.min(IN_FLIGHT_MAX, due.size()));
    }

    private void grant(int count) {
        if (count == 0 || permits.getAndAdd(count) > 0) {
            return;
        }
        do {
            if (due.hasNext()) {
                CompletableFuture<?> _ = due.next().renew(leaseTime).whenComplete((_, _) -> grant(1));
            }
        } while (permits.decrementAndGet() > 0);
    }
}
