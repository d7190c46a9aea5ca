package io.ternmq.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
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
public record Placement(List<List<Address>> members) {
    /** The replicas of at least one shard are unknown. */
    public static final Placement UNKNOWN = new Placement(List.of());

    /** Sorts the replicas of each shard, so that input order does not matter. */
    public Placement {
        members = members.stream()
                .map(nodes -> nodes.stream().sorted(Address.ORDER).toList())
                .toList();
    }

    /**
     * Assigns the shards of a new cluster so that replica counts per node differ by at most one.
     *
     * @param nodes all nodes, in any order
     * @param replicas the replication factor; a node that bootstraps alone has all shards until others join
     */
    static Placement spread(Collection<Address> nodes, int shards, int replicas) {
        List<Address> sorted = nodes.stream().sorted(Address.ORDER).toList();
        int each = Math.min(replicas, sorted.size());
        return new Placement(IntStream.range(0, shards)
                .mapToObj(number -> IntStream.range(number * each, (number + 1) * each)
                        .mapToObj(place -> sorted.get(place % sorted.size()))
                        .toList())
                .toList());
    }

    /**
     * Returns the preferred leader of each shard, so that leader counts differ by at most one as far as the placement
     * allows.
     */
    List<Address> leaders() {
        Map<Address, Integer> counts = new HashMap<>();
        List<Address> leaders = new ArrayList<>();
        for (List<Address> nodes : members) {
            Address least = nodes.get(0);
            for (Address node : nodes) {
                least = count(counts, node) < count(counts, least) ? node : least;
            }
            leaders.add(least);
            counts.merge(least, 1, Integer::sum);
        }
        boolean isEven = false;
        while (!isEven) {
            isEven = counts.keySet().stream().sorted(Address.ORDER).noneMatch(node -> relieve(node, leaders));
            counts.clear();
            leaders.forEach(node -> counts.merge(node, 1, Integer::sum));
        }
        return leaders;
    }

    private static int count(Map<Address, Integer> counts, Address node) {
        return counts.getOrDefault(node, 0);
    }

    /**
     * Moves one leadership from a busy node to a node that leads at least two shards fewer, possibly through
     * intermediate nodes that each give up one shard and take another.
     *
     * @return whether such a node was found
     */
    private boolean relieve(Address busy, List<Address> leaders) {
        long most = leaders.stream().filter(busy::equals).count();
        Map<Address, Integer> shardFor = new HashMap<>(); // the shard through which each node was reached
        Set<Address> seen = new HashSet<>(Set.of(busy));
        Deque<Address> next = new ArrayDeque<>(List.of(busy));
        while (!next.isEmpty()) {
            Address giver = next.remove();
            for (int shard = 0; shard < leaders.size(); shard++) {
                for (Address taker : leaders.get(shard).equals(giver) ? members.get(shard) : List.<Address>of()) {
                    if (seen.add(taker)) {
                        shardFor.put(taker, shard);
                        next.add(taker);
                        if (leaders.stream().filter(taker::equals).count() + 1 < most) {
                            pass(taker, busy, shardFor, leaders);
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    private static void pass(Address last, Address first, Map<Address, Integer> shardFor, List<Address> leaders) {
        for (Address taker = last; !taker.equals(first); ) {
            int shard = Objects.requireNonNull(shardFor.get(taker));
            taker = leaders.set(shard, taker); // continues with the shard's previous leader
        }
    }

    /** Returns a shard's replicas in order of leader preference. */
    List<Address> order(int shard) {
        List<Address> nodes = members.get(shard);
        int first = nodes.indexOf(leaders().get(shard));
        List<Address> order = new ArrayList<>(nodes.subList(first, nodes.size()));
        order.addAll(nodes.subList(0, first));
        return order;
    }
}
