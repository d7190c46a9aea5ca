package io.ternmq.cluster.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The assignment of shards to nodes. A node is identified by its address for the metadata shard. All methods are
 * deterministic, so all nodes compute the same results.
 *
 * @param members the replicas of each shard, by shard number
 */
public record ReplicaPlacement(List<List<NodeAddress>> members) {
    /** The replicas of at least one shard are unknown. */
    public static final ReplicaPlacement UNKNOWN = new ReplicaPlacement(List.of());

    /** Sorts the replicas of each shard, so that input order does not matter. */
    public ReplicaPlacement {
        members = members.stream()
                .map(nodes -> nodes.stream().sorted(NodeAddress.ORDER).toList())
                .toList();
    }

    /**
     * Assigns the shards of a new cluster so that replica counts per node differ by at most one.
     *
     * @param nodes all nodes, in any order
     * @param replicas the replication factor; a node that bootstraps alone has all shards until others join
     */
    public static ReplicaPlacement spread(Collection<NodeAddress> nodes, int shards, int replicas) {
        List<NodeAddress> sorted = nodes.stream().sorted(NodeAddress.ORDER).toList();
        int each = Math.min(replicas, sorted.size());
        return new ReplicaPlacement(IntStream.range(0, shards)
                .mapToObj(number -> IntStream.range(number * each, (number + 1) * each)
                        .mapToObj(place -> sorted.get(place % sorted.size()))
                        .toList())
                .toList());
    }

    /**
     * Assigns the shards of a new cluster so that each shard's replicas are spread over the zones as evenly as
     * possible. Ignores zones unless every node has one.
     */
    public static ReplicaPlacement spread(Collection<NodeAddress> nodes, int shards, int replicas, NodeZones zones) {
        if (!nodes.stream().allMatch(zones::hasZone)) {
            return spread(nodes, shards, replicas);
        }
        Map<NodeAddress, Integer> loads = new HashMap<>();
        List<List<NodeAddress>> all = new ArrayList<>();
        for (int shard = 0; shard < shards; shard++) {
            List<NodeAddress> chosen = new ArrayList<>();
            List<NodeAddress> left = new ArrayList<>(nodes);
            while (chosen.size() < replicas && !left.isEmpty()) {
                NodeAddress best = Collections.min(
                        left,
                        Comparator.<NodeAddress>comparingLong(node -> zones.replicasWith(node, chosen))
                                .thenComparingInt(node -> count(loads, node))
                                .thenComparing(NodeAddress.ORDER));
                left.remove(best);
                chosen.add(best);
                loads.merge(best, 1, Integer::sum);
            }
            all.add(chosen);
        }
        return new ReplicaPlacement(all);
    }

    /**
     * Returns the preferred leader of each shard, so that leader counts differ by at most one as far as the placement
     * allows.
     */
    public List<NodeAddress> leaders() {
        Map<NodeAddress, Integer> counts = new HashMap<>();
        List<NodeAddress> leaders = new ArrayList<>();
        for (List<NodeAddress> nodes : members) {
            NodeAddress least = nodes.get(0);
            for (NodeAddress node : nodes) {
                least = count(counts, node) < count(counts, least) ? node : least;
            }
            leaders.add(least);
            counts.merge(least, 1, Integer::sum);
        }
        boolean isEven = false;
        while (!isEven) {
            isEven = counts.keySet().stream().sorted(NodeAddress.ORDER).noneMatch(node -> relieve(node, leaders));
            counts.clear();
            leaders.forEach(node -> counts.merge(node, 1, Integer::sum));
        }
        return leaders;
    }

    private static int count(Map<NodeAddress, Integer> counts, NodeAddress node) {
        return counts.getOrDefault(node, 0);
    }

    /**
     * Moves one leadership from a busy node to a node that leads at least two fewer shards. The move may pass through a
     * chain of nodes, each of which gives up one shard and takes another.
     *
     * @return whether such a node was found
     */
    private boolean relieve(NodeAddress busy, List<NodeAddress> leaders) {
        long most = leaders.stream().filter(busy::equals).count();
        Map<NodeAddress, Integer> shardFor = new HashMap<>(); // the shard through which each node was reached
        Set<NodeAddress> seen = new HashSet<>(Set.of(busy));
        Deque<NodeAddress> next = new ArrayDeque<>(List.of(busy));
        while (!next.isEmpty()) {
            NodeAddress source = next.remove();
            for (int shard = 0; shard < leaders.size(); shard++) {
                for (NodeAddress target :
                        leaders.get(shard).equals(source) ? members.get(shard) : List.<NodeAddress>of()) {
                    if (seen.add(target)) {
                        shardFor.put(target, shard);
                        next.add(target);
                        if (leaders.stream().filter(target::equals).count() + 1 < most) {
                            shiftLeaders(target, busy, shardFor, leaders);
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    private static void shiftLeaders(
            NodeAddress last, NodeAddress first, Map<NodeAddress, Integer> shardFor, List<NodeAddress> leaders) {
        for (NodeAddress target = last; !target.equals(first); ) {
            int shard = Objects.requireNonNull(shardFor.get(target));
            // set() returns the shard's previous leader, which is the next node in the chain
            target = leaders.set(shard, target);
        }
    }

    /** Returns a shard's replicas in order of leader preference. */
    public List<NodeAddress> preferredLeaders(int shard) {
        List<NodeAddress> nodes = members.get(shard);
        int first = nodes.indexOf(leaders().get(shard));
        List<NodeAddress> order = new ArrayList<>(nodes.subList(first, nodes.size()));
        order.addAll(nodes.subList(0, first));
        return order;
    }
}
