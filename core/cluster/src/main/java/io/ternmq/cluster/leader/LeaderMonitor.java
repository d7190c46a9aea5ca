package io.ternmq.cluster.leader;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.cluster.peer.StatusConnection;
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

    /** It is long, because a new connection would only add to the load of a leader that is too busy to respond. */
    private static final long RESPONSE_TIMEOUT_MS = 2_400;

    public record Leader(RaftPeer node, RaftGroup group) {}

    private final Supplier<@Nullable Leader> leader;
    private final Consumer<@Nullable ServingNode> listener;
    private final Consumer<NodeStatus> statusListener;
    private final LongSupplier roomBytes;
    private final EpochClock clock;
    private final @Nullable NodeIdentity identity;
    private final PeerPoller rounds;
    private @Nullable StatusConnection connection;
    private long nextMs;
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
        this.identity = identity;
        this.rounds = new PeerPoller("tern-leader-monitor", identity, RESPONSE_TIMEOUT_MS);
    }

    public void start() {
        rounds.start(this::poll, ROUND_MS);
    }

    /** A round does not wait long for a response, so that a silent leader cannot delay the switch to its successor. */
    private void poll() {
        Leader current = leader.get();
        if (connection != null && (current == null || !connection.leadsTo(current.node()))) {
            disconnect();
            notifyListener(null);
        }
        if (current == null) {
            return;
        }
        if (connection == null) {
            connection = new StatusConnection(current.node(), current.group(), identity, RESPONSE_TIMEOUT_MS);
            nextMs = 0;
        }
        long nowMs = clock.time();
        if (nowMs < nextMs && nowMs >= nextMs - POLL_INTERVAL_MS) {
            return;
        }
        nextMs = 0;
        try {
            connection.poll(roomBytes, ROUND_MS).ifPresent(this::onStatus);
        } catch (IOException e) {
            // The leader may just be busy, so its proxied connections are not closed here.
            LOG.debug("The leader does not respond", e);
        }
    }

    private void onStatus(NodeStatus status) {
        statusListener.accept(status);
        String host = NodeAddress.parse(status.address()).host();
        notifyListener(status.serves() ? new ServingNode(host, status.ports(), status.relayKey()) : null);
        nextMs = clock.time() + (status.serves() ? POLL_INTERVAL_MS : 0);
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private void notifyListener(@Nullable ServingNode node) {
        if (!Objects.equals(node, lastNotified)) {
            lastNotified = node;
            listener.accept(node);
        }
    }

    @Override
    public void close() {
        rounds.close(this::disconnect);
    }
}
