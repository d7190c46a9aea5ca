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
     * Returns the number of the newest level that the node's version supports.
     *
     * @throws IOException if the node is unreachable
     */
    public static int newestOf(NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        String newest = PeerRpc.APPENDS.call(node, identity, "", TIMEOUT_MS);
        return newest == null ? FeatureLevel.OLDEST.number() : Integer.parseInt(newest);
    }
}
