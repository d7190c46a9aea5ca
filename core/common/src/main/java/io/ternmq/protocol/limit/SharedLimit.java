package io.ternmq.protocol.limit;

import io.ternmq.admin.problem.Limit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Counts something that all clients of a port share, such as its connections. The {@linkplain Owners largest owners} are
 * rejected at the limit, and the others may exceed it by a sixteenth. Thread-safe.
 */
public final class SharedLimit {
    private static final int MAX_PER_RESERVE = 16;

    private final Limit limit;
    private final LongSupplier max;
    private final AtomicLong used = new AtomicLong();
    private final Owners owners = new Owners();

    /** @param max may change at any time; lowering it takes nothing away */
    public SharedLimit(Limit limit, LongSupplier max) {
        this.limit = limit;
        this.max = max;
    }

    /** Returns by how much small owners may exceed a limit of this size. */
    public static long reserveOf(long max) {
        return max / MAX_PER_RESERVE;
    }

    /** Reports the use under a name such as "port 10911". */
    public void measure(String place) {
        limit.measure(place, this::use);
    }

    public Limit.Use use() {
        return new Limit.Use(used.get(), max.getAsLong(), owners.largest());
    }

    /** Adds the amount, or else counts a rejection and returns false. */
    public boolean tryAdd(Owner owner, long amount) {
        long size = max.getAsLong();
        while (true) {
            // Checked before it is added, or else the attempts of a rejected owner would fill the reserve for a moment.
            long before = used.get();
            if (!owners.admits(owner, amount, before, size, reserveOf(size))) {
                limit.hit(owner.name());
                return false;
            }
            if (used.compareAndSet(before, before + amount)) {
                return true;
            }
            owners.release(owner, amount);
        }
    }

    public void remove(Owner owner, long amount) {
        used.addAndGet(-amount);
        owners.release(owner, amount);
    }

    public long used() {
        return used.get();
    }

    /** Returns whether the limit is nearly full, and the owner's party has taken little of it. */
    public boolean isSmall(Owner owner) {
        return owners.isCounting() && owners.takenBy(owner) <= reserveOf(max.getAsLong()) / 2;
    }
}
