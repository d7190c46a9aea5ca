package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Both ends of {@link PeerRpc#APPENDS}, which asks a node for the newest feature level that it supports. */
public final class LevelQuery {
    private static final long TIMEOUT_MS = 5_000;

    private LevelQuery() {}

    public static String response() {
        return Integer.toString(FeatureLevel.NEWEST.number());
    }

    /**
     * Returns whether the node's version supports the level.
     *
     * @param leaderId the caller's Raft id if it asks as the node's leader; otherwise empty
     * @throws IOException if the node is unreachable
     */
    public static boolean supports(
            NodeAddress node, @Nullable NodeIdentity identity, String leaderId, FeatureLevel level) throws IOException {
        String newest = PeerRpc.APPENDS.call(node, identity, leaderId, TIMEOUT_MS);
        return newest != null && Integer.parseInt(newest) >= level.number();
    }
}
