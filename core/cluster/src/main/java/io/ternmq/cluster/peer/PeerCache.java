package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import java.io.IOException;
import org.apache.ratis.protocol.RaftGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the connections to other nodes until the Raft group changes. Thread-safe. */
public final class PeerCache {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCache.class);

    private final @Nullable NodeIdentity identity;
    private final long timeoutMs;
    private @Nullable RaftGroup group;
    private @Nullable Peers peers;

    /** @param identity the local TLS identity; null without inter-node TLS */
    public PeerCache(@Nullable NodeIdentity identity, long timeoutMs) {
        this.identity = identity;
        this.timeoutMs = timeoutMs;
    }

    public synchronized Peers of(RaftGroup nodes) {
        Peers known = peers;
        if (known != null && isCached(nodes)) {
            return known;
        }
        disconnect();
        Peers created = new Peers(nodes, identity, timeoutMs);
        peers = created;
        group = nodes;
        return created;
    }

    private boolean isCached(RaftGroup nodes) {
        RaftGroup known = group;
        return known != null
                && known.getGroupId().equals(nodes.getGroupId())
                && NodeMembership.addressesById(known).equals(NodeMembership.addressesById(nodes));
    }

    /** Closes the connections; the next use reopens them. */
    public synchronized void disconnect() {
        Peers known = peers;
        peers = null;
        if (known != null) {
            try {
                known.close();
            } catch (IOException e) {
                LOG.debug("Failed to close the connections to other nodes", e);
            }
        }
    }
}
