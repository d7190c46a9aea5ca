package io.ternmq.cluster.config;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/**
 * The zones of nodes. A node without a zone counts as alone in a zone of its own.
 *
 * @param byNode an empty name, or no entry, for a node without a zone
 */
public record NodeZones(Map<NodeAddress, String> byNode) {
    public static final NodeZones NONE = new NodeZones(Map.of());

    public NodeZones {
        byNode = Map.copyOf(byNode);
    }

    public boolean hasZone(NodeAddress node) {
        return !byNode.getOrDefault(node, "").isEmpty();
    }

    public boolean areTogether(NodeAddress a, NodeAddress b) {
        return a.equals(b) || (hasZone(a) && Objects.equals(byNode.get(a), byNode.get(b)));
    }

    /** Returns how many of a shard's replicas would be lost with the node's zone. */
    public long replicasWith(NodeAddress node, Collection<NodeAddress> replicas) {
        return replicas.stream().filter(replica -> areTogether(node, replica)).count();
    }

    /** Returns whether a majority of the replicas remains after the loss of any one zone. */
    public boolean keepsQuorum(Collection<NodeAddress> replicas) {
        return replicas.stream().allMatch(replica -> 2 * replicasWith(replica, replicas) < replicas.size());
    }
}
