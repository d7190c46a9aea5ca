package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the leader for its client ports and for whether it is serving. Polling continues even after a leader is found.
 * If it stopped, two nodes could each mistake the other for the leader and proxy connections in a loop.
 */
public final class LeaderMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderMonitor.class);
    private static final long ROUND_MS = 50;
    private static final long POLL_INTERVAL_MS = 500;
    /**
     * How long to wait for the leader's response to a poll. It is short because a leader that is shutting down does not
     * respond, and clients have to wait until the next leader is found.
     */
    private static final long RESPONSE_TIMEOUT_MS = 300;

    /**
     * The maximum poll timeout. While no leader is known, the timeout doubles each time it expires. Without the
     * doubling, a node that is too busy to connect within the short timeout would never find its leader.
     */
    private static final long SEARCH_TIMEOUT_MS_MAX = 2_400;

    public record Leader(RaftPeer node, RaftGroup group) {}

    private final Supplier<@Nullable Leader> leader;
    private final Consumer<@Nullable ServingNode> listener;
    private final Consumer<NodeStatus> statusListener;
    private final LongSupplier roomBytes;
    private final EpochClock clock;
    private final PeerPoller rounds;
    private @Nullable RaftPeer polled;
    private long nextMs;
    private long timeoutMs = RESPONSE_TIMEOUT_MS;
    private @Nullable ServingNode lastNotified;

    /**
     * @param leader supplies the remote leader; null if it is unknown or is this node
     * @param listener notified of each change
     * @param statusListener receives each status response of the leader
     * @param roomBytes while the disk is full, the size of the largest log that it would hold; otherwise 0
     * @param identity the local TLS identity; null without inter-node TLS
     */
    public LeaderMonitor(
            Supplier<@Nullable Leader> leader,
            Consumer<@Nullable ServingNode> listener,
            Consumer<NodeStatus> statusListener,
            LongSupplier roomBytes,
            EpochClock clock,
            @Nullable NodeIdentity identity) {
        this.leader = leader;
        this.listener = listener;
        this.statusListener = statusListener;
        this.roomBytes = roomBytes;
        this.clock = clock;
        this.rounds = new PeerPoller("tern-leader-monitor", identity, RESPONSE_TIMEOUT_MS);
    }

    public void start() {
        rounds.start(this::poll, ROUND_MS);
    }

    private void poll() {
        Leader current = leader.get();
        if (current == null) {
            polled = null;
            rounds.disconnect();
            notifyListener(null);
            return;
        }
        long nowMs = clock.time();
        if (current.node().equals(polled) && nowMs < nextMs && nowMs >= nextMs - POLL_INTERVAL_MS) {
            return;
        }
        if (lastNotified != null || !current.node().equals(polled)) {
            timeoutMs = RESPONSE_TIMEOUT_MS;
        }
        polled = current.node();
        try {
            NodeStatus status = rounds.peers(current.group(), timeoutMs)
                    .status(current.node().getId(), roomBytes.getAsLong());
            statusListener.accept(status);
            String host = NodeAddress.parse(status.address()).host();
            notifyListener(status.serves() ? new ServingNode(host, status.ports(), status.relayKey()) : null);
            nextMs = clock.time() + (status.serves() ? POLL_INTERVAL_MS : 0);
        } catch (IOException e) {
            // The leader may just be busy, so its proxied connections are not closed here.
            LOG.debug("The leader does not respond", e);
            rounds.disconnect();
            nextMs = 0;
            timeoutMs = Math.min(2 * timeoutMs, SEARCH_TIMEOUT_MS_MAX);
            if (!isStillLeader(current)) {
                notifyListener(null);
            }
        }
    }

    private boolean isStillLeader(Leader current) {
        Leader now = leader.get();
        return now != null && now.node().equals(current.node());
    }

    private void notifyListener(@Nullable ServingNode node) {
        if (!Objects.equals(node, lastNotified)) {
            lastNotified = node;
            listener.accept(node);
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
