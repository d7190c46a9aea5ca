package io.ternmq.cluster.replica;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * The period in which a leader can assume that no other leader exists. After a heartbeat, a follower grants no vote
 * for the minimum election timeout. A quorum's acknowledgement is therefore valid for slightly less than that timeout,
 * counted from when the request was sent. Confined to the shard thread, except while the node becomes leader.
 *
 * <p>Ratis applies the no-vote rule only to pre-votes. A heartbeat that arrives between a pre-vote and the real vote
 * can therefore let the leases of two leaders overlap. For that reason the lease is relied on only for responses that
 * write no record; see docs/internals/decisions.md.
 */
public final class LeaderLease {
    private final NanoClock clock;
    private final long lengthNanos;
    private long endNanos;

    private LeaderLease(NanoClock clock, long lengthNanos) {
        this.clock = clock;
        this.lengthNanos = lengthNanos;
        this.endNanos = clock.nanoTime();
    }

    /** @param electionMsMin the minimum election timeout; the lease is 20 % shorter to allow for clock drift */
    public static LeaderLease below(long electionMsMin, NanoClock clock) {
        return new LeaderLease(clock, TimeUnit.MILLISECONDS.toNanos(electionMsMin) / 5 * 4);
    }

    long nowNanos() {
        return clock.nanoTime();
    }

    /** @param sentNanos when the request that a quorum has now acknowledged was sent */
    public void begin(long sentNanos) {
        endNanos = sentNanos + lengthNanos;
    }

    boolean isHeld() {
        return clock.nanoTime() - endNanos < 0;
    }
}
