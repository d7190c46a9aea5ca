package io.ternmq.cluster.recovery;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies log entries that Ratis fails to replicate. Ratis cannot send the leader's oldest retained entry, because
 * AppendEntries must name the entry before it. A follower that needs this entry next fetches the missing data from
 * another node, and then restarts Ratis from the end of the fetched data. So does a follower whose disk is too
 * full for the entries that would free it.
 */
public final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

    private final ClusterSettings settings;
    private final RatisNode ratis;
    private final LocalMembership membership;
    private final Replica replica;
    private final AppliedIndexTracker appliedIndexTracker;
    private final LogFetcher logFetcher;
    private final RaftRestarter raftRestarter;
    private final StallDetector stallDetector;
    /** A copy is scheduled or running. */
    private volatile boolean isCopying;

    /** Restarts Ratis from the end of the shard's log. */
    @FunctionalInterface
    public interface RaftRestarter {
        void restart() throws IOException;
    }

    public CatchUp(
            ClusterSettings settings,
            RatisNode ratis,
            LocalMembership membership,
            Replica replica,
            AppliedIndexTracker appliedIndexTracker,
            LogFetcher logFetcher,
            RaftRestarter raftRestarter,
            EpochClock clock) {
        this.settings = settings;
        this.ratis = ratis;
        this.membership = membership;
        this.replica = replica;
        this.appliedIndexTracker = appliedIndexTracker;
        this.logFetcher = logFetcher;
        this.raftRestarter = raftRestarter;
        this.stallDetector =
                new StallDetector(clock, StallDetector.STALLED_TIMEOUTS_MAX * settings.electionTimeoutMs());
    }

    /**
     * Detects that replication to this node has stalled. Called by the thread that polls the leader.
     *
     * @param leader the leader's latest status
     * @param isReplicating whether this node is in the Raft group and has free disk space
     */
    public void check(NodeStatus leader, boolean isReplicating) {
        boolean canCopy = isReplicating || logFetcher.fitsOnlyAsCopy(leader);
        long index = appliedIndexTracker.written().index();
        boolean isCaughtUp = leader.applied().index() <= index;
        if (stallDetector.isStalled(isCaughtUp || !canCopy || isCopying, index)) {
            isCopying = true;
            if (isReplicating) {
                replica.execute(() -> copyAndRestart(index));
            } else {
                replica.executeWhileFull(() -> copyAndRestart(index));
            }
        }
    }

    private void copyAndRestart(long stalledIndex) {
        try {
            if (appliedIndexTracker.written().index() == stalledIndex) {
                LOG.warn("This follower lags and receives no entries from the leader; copying the missing entries");
                var _ = copy();
                replica.reopen();
                raftRestarter.restart();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            isCopying = false;
        }
    }

    /**
     * Copies the missing data on the replica thread and leaves the log closed. Lists Raft's leader first, so that the
     * search for it does not wait for a node that is down.
     *
     * @return the new applied index
     */
    public AppliedIndex copy() throws IOException {
        RaftPeerId first = ratis.division().getInfo().getLeaderId();
        RaftGroup configured = ratis.division().getGroup(); // empty while this node joins
        RaftGroup group = configured.getPeers().isEmpty() ? membership.get().group() : configured;
        List<RaftPeer> nodes = new ArrayList<>(Peers.without(group, settings.own()));
        nodes.sort(Comparator.comparing(node -> !node.getId().equals(first)));
        ratis.purge(Long.MAX_VALUE); // the copy may need that space, which the leader's Raft log has given up
        replica.closeLog();
        try (var peers = new Peers(group, settings.identity())) {
            return logFetcher.run(LogSource.of(nodes, peers));
        }
    }
}
