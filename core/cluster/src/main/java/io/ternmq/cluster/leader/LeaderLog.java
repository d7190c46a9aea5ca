package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.ShardSpec;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each leader change with its reason. A change counts as a leadership transfer only if the previous leader
 * announced a transfer. Thread-safe.
 */
public final class LeaderLog {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLog.class);

    /**
     * How long a transfer announcement stays valid. This is longer than a transfer takes, so an older announcement
     * belongs to a transfer that failed.
     */
    static final long ANNOUNCEMENT_MS = 15_000;

    private final EpochClock clock;
    private final String shardSuffix;
    private @Nullable RaftPeerId leader;
    private @Nullable RaftPeerId transferring;
    private long announcedMs;

    public LeaderLog(EpochClock clock, ShardSpec shard) {
        this.shardSuffix = shard.count() == 1 ? "" : " of shard " + shard.number();
        this.clock = clock;
    }

    /** Records that the leader, which may be this node, is about to transfer leadership. */
    public synchronized void transferAnnounced(RaftPeerId from) {
        transferring = from;
        announcedMs = clock.time();
    }

    public synchronized void changed(RaftPeerId newLeader, RaftPeerId own, long term) {
        if (!newLeader.equals(leader)) {
            LOG.info(
                    "{} is the leader{}, in term {}{}",
                    newLeader.equals(own) ? "This node" : newLeader,
                    shardSuffix,
                    term,
                    reason(own));
        }
        leader = newLeader;
        transferring = null;
    }

    /** Returns why the current leader is being replaced, as a suffix for the log line. */
    synchronized String reason(RaftPeerId own) {
        RaftPeerId before = leader;
        if (before == null) {
            return "";
        }
        boolean isTransfer = before.equals(transferring) && clock.time() - announcedMs < ANNOUNCEMENT_MS;
        if (before.equals(own)) {
            return isTransfer ? ": this node transferred leadership" : ": this node lost its quorum or stepped down";
        }
        return ": " + before + (isTransfer ? " transferred leadership" : " was unreachable or stepped down");
    }
}
