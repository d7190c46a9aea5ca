package io.ternmq.cluster.control;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ReplicaPlacement;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One step towards an even placement with the configured replication factor. Each step is derived from the current
 * placement, so no plan is stored. A replica is added before another one is removed.
 *
 * @param shard the shard number
 * @param node the node that gains or loses the replica, addressed as in {@link ReplicaPlacement}
 * @param isAdded whether the replica is added
 */
record ReplicaMove(int shard, NodeAddress node, boolean isAdded) {
    /**
     * Returns the next step, or null if none is needed or possible.
     *
     * @param alive the reachable nodes, including those without any replica
     * @param replicas the replication factor
     */
    static @Nullable ReplicaMove next(ReplicaPlacement replicaPlacement, Collection<NodeAddress> alive, int replicas) {
        Map<NodeAddress, Integer> loads = new HashMap<>();
        alive.forEach(node -> loads.put(node, 0));
        replicaPlacement.members().forEach(nodes -> nodes.forEach(node -> loads.merge(node, 1, Integer::sum)));
        Comparator<NodeAddress> byLoad = Comparator.<NodeAddress>comparingInt(node -> loads.getOrDefault(node, 0))
                .thenComparing(NodeAddress.ORDER);
        for (int shard = 0; shard < replicaPlacement.members().size(); shard++) {
            List<NodeAddress> members = replicaPlacement.members().get(shard);
            if (members.size() > replicas) {
                return new ReplicaMove(shard, surplus(members, alive, byLoad), false);
            }
        }
        for (int shard = 0; shard < replicaPlacement.members().size(); shard++) {
            List<NodeAddress> members = replicaPlacement.members().get(shard);
            NodeAddress target = members.size() < replicas ? leastLoaded(members, alive, byLoad) : null;
            if (target != null) {
                return new ReplicaMove(shard, target, true);
            }
        }
        return alive.containsAll(loads.keySet()) ? rebalance(replicaPlacement, alive, byLoad, loads) : null;
    }

    /** Replicas on unreachable nodes are removed first. */
    private static NodeAddress surplus(
            List<NodeAddress> members, Collection<NodeAddress> alive, Comparator<NodeAddress> byLoad) {
        return members.stream()
                .max(Comparator.<NodeAddress, Boolean>comparing(node -> !alive.contains(node))
                        .thenComparing(byLoad))
                .orElseThrow();
    }

    private static @Nullable NodeAddress leastLoaded(
            List<NodeAddress> members, Collection<NodeAddress> alive, Comparator<NodeAddress> byLoad) {
        return alive.stream()
                .filter(node -> !members.contains(node))
                .min(byLoad)
                .orElse(null);
    }

    /** Moves a replica from the most loaded to the least loaded node if they differ by at least two. */
    private static @Nullable ReplicaMove rebalance(
            ReplicaPlacement replicaPlacement,
            Collection<NodeAddress> alive,
            Comparator<NodeAddress> byLoad,
            Map<NodeAddress, Integer> loads) {
        NodeAddress most = Collections.max(alive, byLoad);
        NodeAddress least = Collections.min(alive, byLoad);
        if (loads.getOrDefault(most, 0) - loads.getOrDefault(least, 0) < 2) {
            return null;
        }
        List<NodeAddress> leaders = replicaPlacement.leaders();
        return IntStream.range(0, replicaPlacement.members().size())
                .filter(shard -> replicaPlacement.members().get(shard).contains(most))
                .filter(shard -> !replicaPlacement.members().get(shard).contains(least))
                .boxed()
                .min(Comparator.comparing(
                        shard -> leaders.get(shard).equals(most))) // prefers shards that this node does not lead
                .map(shard -> new ReplicaMove(shard, least, true))
                .orElse(null);
    }
}
