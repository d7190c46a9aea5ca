package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of {@link PeerRpc#STAGE}. The caller repeats a request until it is done, and for as long as it wants the
 * replica: a node that hears no more requests discards it.
 */
public enum StagingRequest {
    /** Copy the shard's log. The node still has no Raft id. */
    COPY,
    /** Bring the copy up to date and start Raft under a new id, without asking to be added. */
    SERVE;

    /** The response until the request is done. */
    public static final String PENDING = "pending";

    private static final String DONE = "done=";
    private static final long TIMEOUT_MS = 5_000;

    /** @param result the node's Raft id; may be empty for {@link #COPY} */
    public static String done(String result) {
        return DONE + result;
    }

    /**
     * Returns the result, or null if the request is not done yet.
     *
     * @throws IOException if the node is unreachable or runs an earlier version
     */
    public @Nullable String send(NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        String response = PeerRpc.STAGE.call(node, identity, name(), TIMEOUT_MS);
        if (response == null) {
            throw new IOException(node + " runs an earlier version; finish the upgrade");
        }
        return response.startsWith(DONE) ? response.substring(DONE.length()) : null;
    }
}
