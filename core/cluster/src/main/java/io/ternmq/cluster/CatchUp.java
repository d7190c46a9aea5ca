package io.ternmq.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies to this node's log what Ratis does not bring. For as long as it runs, Ratis sends a follower nothing when the next batch is the first one
 * that the leader still has: the leader cannot name the batch before it, which each message must. Such a follower copies what it lacks, and starts
 * Ratis anew behind that.
 */
final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

    private final ClusterSettings settings;
    private final RatisNode ratis;
    private final LocalMembership membership;
    private final Replica replica;
    private final Marks marks;
    private final Filling filling;
    private final Order order;
    private final Stall stall;
    /** This node is about to copy batches. */
    private volatile boolean copies;

    /** Starts Ratis anew, behind what the log has. */
    @FunctionalInterface
    interface Order {
        void beginAgain() throws IOException;
    }

    CatchUp(
            ClusterSettings settings,
            RatisNode ratis,
            LocalMembership membership,
            Replica replica,
            Marks marks,
            Filling filling,
            Order order,
            EpochClock clock) {
        this.settings = settings;
        this.ratis = ratis;
        this.membership = membership;
        this.replica = replica;
        this.marks = marks;
        this.filling = filling;
        this.order = order;
        this.stall = new Stall(clock, ClusterNode.STALLED_TIMEOUTS_MAX * settings.electionTimeoutMs());
    }

    /**
     * Notices when this node gets nothing for too long; one thread, which asks the leader again and again.
     *
     * @param leader what it has just said
     * @param canCopy whether this node has the shard, a part in the order, and room on its disk
     */
    void look(NodeStatus leader, boolean canCopy) {
        long index = marks.written().index();
        boolean lacksNothing = leader.applied().index() <= index;
        if (stall.isStalled(lacksNothing || !canCopy || copies, index)) {
            copies = true;
            replica.execute(() -> copyAndBeginAgain(index));
        }
    }

    private void copyAndBeginAgain(long stalledIndex) {
        try {
            if (marks.written().index() == stalledIndex) {
                LOG.warn("This node lacks batches and gets none from the leader: it copies them");
                Mark unused = copy(ratis.division().getInfo().getLeaderId());
                replica.reopen();
                order.beginAgain();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            copies = false;
        }
    }

    /**
     * The replica's thread; the log is closed afterwards.
     *
     * @param first is asked before the other nodes; null when it does not matter
     * @return up to where the log goes now
     */
    Mark copy(@Nullable RaftPeerId first) throws IOException {
        RaftGroup configured = ratis.division().getGroup(); // empty while this node joins
        RaftGroup group = configured.getPeers().isEmpty() ? membership.get().group() : configured;
        List<RaftPeer> nodes = new ArrayList<>(Peers.without(group, settings.own()));
        nodes.sort(Comparator.comparing(node -> !node.getId().equals(first)));
        replica.closeLog();
        try (var peers = new Peers(group, settings.identity())) {
            return filling.run(nodes, peers);
        }
    }
}
