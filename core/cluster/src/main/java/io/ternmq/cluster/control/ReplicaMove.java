package io.ternmq.cluster.control;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeZones;
import io.ternmq.cluster.config.ReplicaPlacement;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change of a shard's Raft configuration: towards the replication factor, then towards an even spread of each shard
 * over the zones, and then towards even loads. Each step is derived from the current placement, so no plan is stored.
 *
 * <p>A step normally adds or removes one replica, and a replica is added before another one is removed. If the shard
 * survives the loss of any zone and would not after that step, the step includes the next one: it adds two replicas,
 * removes two, or swaps one for another.
 *
 * @param shard the shard number
 * @param added the nodes that gain a replica, addressed as in {@link ReplicaPlacement}
 * @param removed the nodes that lose theirs
 */
public record ReplicaMove(int shard, List<NodeAddress> added, List<NodeAddress> removed) {
    private static ReplicaMove adding(int shard, NodeAddress node) {
        return new ReplicaMove(shard, List.of(node), List.of());
    }

    private static ReplicaMove removing(int shard, NodeAddress node) {
        return new ReplicaMove(shard, List.of(), List.of(node));
    }

    /** Returns the shard's replicas after this step. */
    List<NodeAddress> applyTo(List<NodeAddress> members) {
        return Stream.concat(members.stream().filter(node -> !removed.contains(node)), added.stream())
                .toList();
    }

    /**
     * Returns whether this unfinished swap should go on although the next step is now another swap, as happens when a
     * node joins. Changing course would waste the copy.
     */
    boolean precedes(ReplicaMove next, ReplicaPlacement placement, Collection<NodeAddress> alive, NodeZones zones) {
        List<NodeAddress> members = placement.members().get(shard);
        return isSwap()
                && next.isSwap()
                && members.containsAll(removed)
                && Collections.disjoint(members, added)
                && alive.containsAll(added)
                && zones.keepsQuorum(members)
                && zones.keepsQuorum(applyTo(members));
    }

    private boolean isSwap() {
        return !added.isEmpty() && !removed.isEmpty();
    }

    private ReplicaMove and(ReplicaMove next) {
        return new ReplicaMove(
                shard,
                Stream.concat(added.stream(), next.added.stream()).toList(),
                Stream.concat(removed.stream(), next.removed.stream()).toList());
    }

    /**
     * Returns the next step, or null if none is needed or possible.
     *
     * @param alive the reachable nodes, including those without any replica
     * @param replicas the replication factor
     */
    static @Nullable ReplicaMove next(
            ReplicaPlacement placement, Collection<NodeAddress> alive, int replicas, NodeZones zones) {
        Map<NodeAddress, Integer> loads = new HashMap<>();
        alive.forEach(node -> loads.put(node, 0));
        placement.members().forEach(nodes -> nodes.forEach(node -> loads.merge(node, 1, Integer::sum)));
        Comparator<NodeAddress> byLoad = Comparator.<NodeAddress>comparingInt(node -> loads.getOrDefault(node, 0))
                .thenComparing(NodeAddress.ORDER);
        ReplicaMove first = first(placement, alive, replicas, zones, byLoad, loads);
        if (first == null) {
            return null;
        }
        List<NodeAddress> before = placement.members().get(first.shard);
        List<NodeAddress> after = first.applyTo(before);
        if (!addsRisk(before, after, alive, zones)) {
            return first;
        }
        Comparator<NodeAddress> order = byCrowding(after, zones, byLoad);
        if (after.size() > replicas) {
            List<NodeAddress> old = after.stream().filter(before::contains).toList();
            return first.and(removing(first.shard, surplus(old, alive, order)));
        }
        NodeAddress second = best(after, alive, order);
        return second == null ? null : first.and(adding(first.shard, second));
    }

    /** Returns the next addition or removal of a single replica, or null. */
    private static @Nullable ReplicaMove first(
            ReplicaPlacement placement,
            Collection<NodeAddress> alive,
            int replicas,
            NodeZones zones,
            Comparator<NodeAddress> byLoad,
            Map<NodeAddress, Integer> loads) {
        List<List<NodeAddress>> shards = placement.members();
        for (int shard = 0; shard < shards.size(); shard++) {
            List<NodeAddress> members = shards.get(shard);
            if (members.size() > replicas) {
                return removing(shard, surplus(members, alive, byCrowding(members, zones, byLoad)));
            }
        }
        for (int shard = 0; shard < shards.size(); shard++) {
            List<NodeAddress> members = shards.get(shard);
            NodeAddress target =
                    members.size() < replicas ? best(members, alive, byCrowding(members, zones, byLoad)) : null;
            if (target != null && !awaitsSecondNode(members, target, alive, zones)) {
                return adding(shard, target);
            }
        }
        if (!alive.containsAll(loads.keySet())) {
            return null;
        }
        ReplicaMove overZones = spreadOverZones(placement, alive, zones, byLoad);
        return overZones == null ? rebalance(placement, zones, byLoad, loads) : overZones;
    }

    /** Returns whether the target is the only node to add, and adding it would make the quorum depend on its zone. */
    private static boolean awaitsSecondNode(
            List<NodeAddress> members, NodeAddress target, Collection<NodeAddress> alive, NodeZones zones) {
        List<NodeAddress> after =
                Stream.concat(members.stream(), Stream.of(target)).toList();
        return after.containsAll(alive) && addsRisk(members, after, alive, zones);
    }

    /**
     * Returns whether adding or removing one replica may make the quorum depend on a zone, which takes an even number
     * of replicas. A member that has been down since this node became the leader has not reported its zone.
     */
    private static boolean addsRisk(
            List<NodeAddress> before, List<NodeAddress> after, Collection<NodeAddress> alive, NodeZones zones) {
        boolean lacksAZone =
                !zones.byNode().keySet().containsAll(after) && alive.stream().allMatch(zones::hasZone);
        return after.size() % 2 == 0 && zones.keepsQuorum(before) && (lacksAZone || !zones.keepsQuorum(after));
    }

    /** Orders nodes by the shard's replicas in their zones, and then by load. */
    private static Comparator<NodeAddress> byCrowding(
            List<NodeAddress> members, NodeZones zones, Comparator<NodeAddress> byLoad) {
        return Comparator.<NodeAddress>comparingLong(node -> zones.replicasWith(node, members))
                .thenComparing(byLoad);
    }

    /** Replicas on unreachable nodes are removed first. */
    private static NodeAddress surplus(
            List<NodeAddress> members, Collection<NodeAddress> alive, Comparator<NodeAddress> order) {
        return members.stream()
                .max(Comparator.<NodeAddress, Boolean>comparing(node -> !alive.contains(node))
                        .thenComparing(order))
                .orElseThrow();
    }

    private static @Nullable NodeAddress best(
            List<NodeAddress> members, Collection<NodeAddress> alive, Comparator<NodeAddress> order) {
        return alive.stream().filter(node -> !members.contains(node)).min(order).orElse(null);
    }

    /** Adds a replica in a zone that has at least two fewer than another one. The next step removes one there. */
    private static @Nullable ReplicaMove spreadOverZones(
            ReplicaPlacement placement,
            Collection<NodeAddress> alive,
            NodeZones zones,
            Comparator<NodeAddress> byLoad) {
        for (int shard = 0; shard < placement.members().size(); shard++) {
            List<NodeAddress> members = placement.members().get(shard);
            NodeAddress target = best(members, alive, byCrowding(members, zones, byLoad));
            if (target != null
                    && members.stream()
                            .anyMatch(member ->
                                    zones.replicasWith(member, members) > zones.replicasWith(target, members) + 1)) {
                return adding(shard, target);
            }
        }
        return null;
    }

    /** Moves a replica to a node that has at least two fewer, beginning with the least and the most loaded nodes. */
    private static @Nullable ReplicaMove rebalance(
            ReplicaPlacement placement,
            NodeZones zones,
            Comparator<NodeAddress> byLoad,
            Map<NodeAddress, Integer> loads) {
        List<NodeAddress> ascending = loads.keySet().stream().sorted(byLoad).toList();
        List<NodeAddress> descending =
                loads.keySet().stream().sorted(byLoad.reversed()).toList();
        for (NodeAddress target : ascending) {
            for (NodeAddress source : descending) {
                boolean isUneven = loads.getOrDefault(source, 0) - loads.getOrDefault(target, 0) >= 2;
                ReplicaMove move = isUneven ? between(source, target, placement, zones) : null;
                if (move != null) {
                    return move;
                }
            }
        }
        return null;
    }

    /** Chooses a shard that stays as evenly spread over the zones, preferably one that the source does not lead. */
    private static @Nullable ReplicaMove between(
            NodeAddress source, NodeAddress target, ReplicaPlacement placement, NodeZones zones) {
        List<NodeAddress> leaders = placement.leaders();
        return IntStream.range(0, placement.members().size())
                .filter(shard -> {
                    List<NodeAddress> members = placement.members().get(shard);
                    return members.contains(source)
                            && !members.contains(target)
                            && (zones.areTogether(source, target)
                                    || zones.replicasWith(source, members) > zones.replicasWith(target, members));
                })
                .boxed()
                .min(Comparator.comparing(shard -> leaders.get(shard).equals(source)))
                .map(shard -> adding(shard, target))
                .orElse(null);
    }
}
