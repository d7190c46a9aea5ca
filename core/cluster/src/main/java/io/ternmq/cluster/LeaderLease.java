package io.ternmq.cluster;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * How long a node that leads may be sure that no other one does. Who has just heard of it elects nobody for the shortest election time-out, so
 * a majority's word counts for a little less than that, from the moment at which it was asked for. The thread of the node's shard, but for
 * who begins to lead.
 *
 * <p>Ratis applies that rule to pre-votes only, so a heartbeat between a pre-vote and its vote can let two leases overlap. The lease
 * therefore covers only responses that write no record; see docs/decisions.md.
 */
final class LeaderLease {
    private final NanoClock clock;
    private final long lengthNanos;
    private long endNanos;

    private LeaderLease(NanoClock clock, long lengthNanos) {
        this.clock = clock;
        this.lengthNanos = lengthNanos;
        this.endNanos = clock.nanoTime();
    }

    /** @param electionMsMin the shortest election time-out: a lease ends a fifth sooner, since clocks are not equally fast */
    static LeaderLease below(long electionMsMin, NanoClock clock) {
        return new LeaderLease(clock, TimeUnit.MILLISECONDS.toNanos(electionMsMin) / 5 * 4);
    }

    long nowNanos() {
        return clock.nanoTime();
    }

    /** @param askedNanos when a majority was asked that has agreed by now */
    void begin(long askedNanos) {
        endNanos = askedNanos + lengthNanos;
    }

    boolean isHeld() {
        return clock.nanoTime() - endNanos < 0;
    }
}
