package io.ternmq.cluster;

import io.ternmq.cluster.Relay.ServingNode;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the leader for its client ports and whether it is serving. It polls continuously, because two nodes that each
 * consider the other the leader would proxy connections in a loop.
 */
final class LeaderWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);
    private static final long ROUND_MS = 50;
    private static final long ASK_AGAIN_MS = 500;
    /** Short, because a leader that is shutting down does not respond and clients wait until the next one is found. */
    private static final long ANSWER_MS_MAX = 300;

    record Leader(RaftPeer node, RaftGroup group) {}

    private final Supplier<@Nullable Leader> leader;
    private final Consumer<@Nullable ServingNode> listener;
    private final Consumer<NodeStatus> heard;
    private final EpochClock clock;
    private final PeerRounds rounds;
    private @Nullable RaftPeer asked;
    private long nextMs;
    private @Nullable ServingNode told;

    /**
     * @param leader supplies the remote leader; null if it is unknown or is this node
     * @param listener notified of each change
     * @param heard receives each status response of the leader
     * @param identity the local TLS identity; null without inter-node TLS
     */
    LeaderWatch(
            Supplier<@Nullable Leader> leader,
            Consumer<@Nullable ServingNode> listener,
            Consumer<NodeStatus> heard,
            EpochClock clock,
            @Nullable NodeIdentity identity) {
        this.leader = leader;
        this.listener = listener;
        this.heard = heard;
        this.clock = clock;
        this.rounds = new PeerRounds("tern-leader-monitor", identity, ANSWER_MS_MAX);
    }

    void start() {
        rounds.start(this::look, ROUND_MS);
    }

    private void look() {
        Leader current = leader.get();
        if (current == null) {
            asked = null;
            rounds.disconnect();
            tell(null);
            return;
        }
        long nowMs = clock.time();
        if (current.node().equals(asked) && nowMs < nextMs && nowMs >= nextMs - ASK_AGAIN_MS) {
            return;
        }
        asked = current.node();
        try {
            NodeStatus status =
                    rounds.peers(current.group()).status(current.node().getId());
            heard.accept(status);
            String host = Address.parse(status.address()).host();
            tell(status.serves() ? new ServingNode(host, status.ports()) : null);
            nextMs = clock.time() + (status.serves() ? ASK_AGAIN_MS : 0);
        } catch (IOException e) {
            // It may just be busy: proxied connections stay open as long as it remains the leader.
            LOG.debug("The leader does not respond", e);
            rounds.disconnect();
            nextMs = 0;
            if (!isStill(current)) {
                tell(null);
            }
        }
    }

    private boolean isStill(Leader current) {
        Leader now = leader.get();
        return now != null && now.node().equals(current.node());
    }

    private void tell(@Nullable ServingNode node) {
        if (!Objects.equals(node, told)) {
            told = node;
            listener.accept(node);
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
