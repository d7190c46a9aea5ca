package io.ternmq.cluster;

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
 * @param node the node that gains or loses the replica, addressed as in {@link Placement}
 * @param isAdded whether the replica is added
 */
record ReplicaMove(int shard, Address node, boolean isAdded) {
    /**
     * Returns the next step, or null if none is needed or possible.
     *
     * @param alive the reachable nodes, including those without any replica
     * @param replicas the replication factor
     */
    static @Nullable ReplicaMove next(Placement placement, Collection<Address> alive, int replicas) {
        Map<Address, Integer> loads = new HashMap<>();
        alive.forEach(node -> loads.put(node, 0));
        placement.members().forEach(nodes -> nodes.forEach(node -> loads.merge(node, 1, Integer::sum)));
        Comparator<Address> byLoad = Comparator.<Address>comparingInt(node -> loads.getOrDefault(node, 0))
                .thenComparing(Address.ORDER);
        for (int shard = 0; shard < placement.members().size(); shard++) {
            List<Address> members = placement.members().get(shard);
            if (members.size() > replicas) {
                return new ReplicaMove(shard, surplus(members, alive, byLoad), false);
            }
        }
        for (int shard = 0; shard < placement.members().size(); shard++) {
            List<Address> members = placement.members().get(shard);
            Address taker = members.size() < replicas ? taker(members, alive, byLoad) : null;
            if (taker != null) {
                return new ReplicaMove(shard, taker, true);
            }
        }
        return alive.containsAll(loads.keySet()) ? relief(placement, alive, byLoad, loads) : null;
    }

    /** Replicas on unreachable nodes are removed first. */
    private static Address surplus(List<Address> members, Collection<Address> alive, Comparator<Address> byLoad) {
        return members.stream()
                .max(Comparator.<Address, Boolean>comparing(node -> !alive.contains(node))
                        .thenComparing(byLoad))
                .orElseThrow();
    }

    private static @Nullable Address taker(
            List<Address> members, Collection<Address> alive, Comparator<Address> byLoad) {
        return alive.stream()
                .filter(node -> !members.contains(node))
                .min(byLoad)
                .orElse(null);
    }

    /** Moves a replica from the most loaded to the least loaded node if they differ by at least two. */
    private static @Nullable ReplicaMove relief(
            Placement placement, Collection<Address> alive, Comparator<Address> byLoad, Map<Address, Integer> loads) {
        Address most = Collections.max(alive, byLoad);
        Address least = Collections.min(alive, byLoad);
        if (loads.getOrDefault(most, 0) - loads.getOrDefault(least, 0) < 2) {
            return null;
        }
        List<Address> leaders = placement.leaders();
        return IntStream.range(0, placement.members().size())
                .filter(shard -> placement.members().get(shard).contains(most))
                .filter(shard -> !placement.members().get(shard).contains(least))
                .boxed()
                .min(Comparator.comparing(shard -> leaders.get(shard).equals(most))) // shards that the node leads are moved last
                .map(shard -> new ReplicaMove(shard, least, true))
                .orElse(null);
    }
}
