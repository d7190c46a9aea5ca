package io.ternmq.cluster.legacy;

import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.NodeStatus;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** Finds the replicas that may run an older version. Older versions report no {@link NodeStatus.Phase}. */
public final class OlderReplicas {
    private OlderReplicas() {}

    /** Fetches a replica's status, and throws if the replica does not respond. */
    @FunctionalInterface
    public interface StatusSource {
        NodeStatus status(RaftPeerId replica) throws IOException;
    }

    /** Describes the first replica that runs an older version or does not respond; null if there is none. */
    public static @Nullable String find(List<RaftPeer> replicas, StatusSource source) {
        for (RaftPeer replica : replicas) {
            try {
                if (source.status(replica.getId()).phase() == NodeStatus.Phase.OLDER_VERSION) {
                    return NodeMembership.address(replica) + " runs an earlier version";
                }
            } catch (IOException unreachable) {
                return NodeMembership.address(replica) + " does not respond";
            }
        }
        return null;
    }
}
