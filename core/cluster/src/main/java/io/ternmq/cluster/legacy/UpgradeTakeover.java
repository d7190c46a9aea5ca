package io.ternmq.cluster.legacy;

import io.ternmq.cluster.leader.LeaderBalance;
import io.ternmq.cluster.peer.NodeStatus;
import org.agrona.concurrent.EpochClock;

/**
 * Decides when a follower takes over leadership from a node of an older version. An older leader cannot exchange
 * requests with the upgraded leaders of other shards, so the first upgraded node takes over all shards at once.
 * Single-threaded.
 */
public final class UpgradeTakeover {
    static final long RETRY_MS = 5_000;

    private final EpochClock clock;
    private long lastAttemptMs = -RETRY_MS;

    public UpgradeTakeover(EpochClock clock) {
        this.clock = clock;
    }

    /**
     * Returns whether to request a leadership transfer now. Call only on a voter that has started.
     *
     * @param appliedIndex the last Raft index in the local log
     */
    public boolean isDue(NodeStatus leader, long appliedIndex) {
        boolean isDue = leader.phase() == NodeStatus.Phase.OLDER_VERSION
                && leader.shards() > 1
                && leader.serves()
                && leader.applied().index() - appliedIndex <= LeaderBalance.LAG_BATCHES_MAX
                && Math.abs(clock.time() - lastAttemptMs) >= RETRY_MS;
        if (isDue) {
            lastAttemptMs = clock.time();
        }
        return isDue;
    }
}
