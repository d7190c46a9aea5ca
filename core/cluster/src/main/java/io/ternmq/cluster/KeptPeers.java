package io.ternmq.cluster;

import java.io.IOException;
import org.apache.ratis.protocol.RaftGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the connections to other nodes until the Raft group changes. Thread-safe. */
final class KeptPeers {
    private static final Logger LOG = LoggerFactory.getLogger(KeptPeers.class);

    private final @Nullable NodeIdentity identity;
    private final long answerMsMax;
    private @Nullable RaftGroup group;
    private @Nullable Peers peers;

    /** @param identity the local TLS identity; null without inter-node TLS */
    KeptPeers(@Nullable NodeIdentity identity, long answerMsMax) {
        this.identity = identity;
        this.answerMsMax = answerMsMax;
    }

    synchronized Peers of(RaftGroup nodes) {
        Peers known = peers;
        if (known != null && nodes.equals(group)) {
            return known;
        }
        disconnect();
        Peers made = new Peers(nodes, identity, answerMsMax);
        peers = made;
        group = nodes;
        return made;
    }

    /** Closes the connections; the next use reopens them. */
    synchronized void disconnect() {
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
