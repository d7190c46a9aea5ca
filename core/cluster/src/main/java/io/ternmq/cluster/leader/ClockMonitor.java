package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.peer.Peers;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks this node's clock for skew against its peers. Every replica's log carries the leader's
 * timestamps, so a node with a skewed clock should not be leader: scheduled messages and timeouts would fire early or
 * late. Thread-safe.
 */
public final class ClockMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClockMonitor.class);
    /** The tolerated clock skew. Clocks synchronized by NTP differ by less. */
    private static final long SKEW_MS_MAX = 1_000;

    private static final long INTERVAL_MS = 10_000;
    /** The number of clocks needed to detect skew. With only two, the wrong one cannot be identified. */
    private static final int CLOCKS_MIN = 3;

    /** A new leader whose clock is further ahead of the log's time would move that time noticeably, and for good. */
    private static final long LOG_TIME_JUMP_MS = 60_000;
    /** How long a new leader waits for the other nodes' clocks. */
    private static final long ELECTION_WAIT_MS = 2_000;

    /** The Raft group and the local node's id. */
    public record Nodes(RaftGroup group, RaftPeerId own) {}

    private final Supplier<@Nullable Nodes> nodes;
    private final EpochClock clock;
    private final PeerPoller rounds;
    private volatile boolean isSkewed;
    private volatile boolean hasCompared;

    /**
     * @param nodes supplies null while this node belongs to no cluster
     * @param identity the local TLS identity; null without inter-node TLS
     */
    public ClockMonitor(Supplier<@Nullable Nodes> nodes, EpochClock clock, @Nullable NodeIdentity identity) {
        this.nodes = nodes;
        this.clock = clock;
        this.rounds = new PeerPoller("tern-clock-monitor", identity, Peers.RESPONSE_TIMEOUT_MS);
    }

    public void start() {
        rounds.start(this::check, INTERVAL_MS);
    }

    /** Returns whether this node's clock is skewed against the majority. Thread-safe. */
    public boolean isSkewed() {
        return isSkewed;
    }

    /**
     * Like {@link #isSkewed()}, for a node that has just won an election. If it started before its peers, it has not
     * seen their clocks yet, so it asks them now. Blocks for up to {@value #ELECTION_WAIT_MS} ms.
     *
     * @param logTimeMs the newest timestamp in the log; 0 or less if the log is empty
     */
    public boolean isSkewedAsLeader(long logTimeMs) {
        if (!hasCompared && logTimeMs > 0 && clock.time() - logTimeMs > LOG_TIME_JUMP_MS) {
            try {
                rounds.once(this::reconnectAndCheck).get(ELECTION_WAIT_MS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("The other nodes' clocks are unknown", e);
            }
        }
        return isSkewed;
    }

    private void reconnectAndCheck() {
        rounds.disconnect(); // a connection that was refused waits before it tries again
        check();
    }

    private void check() {
        Nodes current = nodes.get();
        if (current != null && current.group().getPeers().size() >= CLOCKS_MIN) {
            compare(current, rounds.peers(current.group()));
        }
    }

    private void compare(Nodes current, Peers peers) {
        var aheadMs = new long[current.group().getPeers().size() + 1]; // a joining node is not in the group yet
        int count = 1; // slot 0 is this node, with offset 0
        for (RaftPeer other : Peers.others(current.group(), current.own())) {
            long unusedMs =
                    peers.timeMs(other.getId()); // connects first, so that the measurement excludes connection setup
            long requestMs = clock.time();
            long otherMs = peers.timeMs(other.getId());
            long responseMs = clock.time();
            if (otherMs > 0) { // the peer read its clock between the request and the response
                aheadMs[count++] = requestMs > otherMs ? requestMs - otherMs : Math.min(responseMs - otherMs, 0);
            }
        }
        update(skewMs(Arrays.copyOf(aheadMs, count)));
        if (count >= CLOCKS_MIN) {
            hasCompared = true;
        }
    }

    /**
     * Computes this node's clock skew.
     *
     * @param aheadMs how far the local clock is ahead of each node's clock, including a 0 for the local node
     * @return the offset from the median clock; 0 if the offset is within tolerance or there are too few clocks
     */
    static long skewMs(long... aheadMs) {
        if (aheadMs.length < CLOCKS_MIN) {
            return 0;
        }
        long[] sorted = aheadMs.clone();
        Arrays.sort(sorted);
        long low = sorted[(sorted.length - 1) / 2];
        long high = sorted[sorted.length / 2];
        long nearest = low > 0 ? low : Math.min(high, 0);
        return Math.abs(nearest) > SKEW_MS_MAX ? nearest : 0;
    }

    private void update(long skewMs) {
        if (skewMs != 0 && !isSkewed) {
            LOG.error(
                    "This node's clock is {} {} those of the other nodes, so it avoids leadership while "
                            + "another node is eligible. Synchronize the clock",
                    Duration.ofMillis(Math.abs(skewMs)),
                    skewMs > 0 ? "ahead of" : "behind");
        } else if (skewMs == 0 && isSkewed) {
            LOG.info("Clock skew is no longer detected; this node is eligible for leadership again");
        }
        isSkewed = skewMs != 0;
    }

    @Override
    public void close() {
        rounds.close();
    }
}
