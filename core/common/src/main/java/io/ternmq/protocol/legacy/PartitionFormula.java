package io.ternmq.protocol.legacy;

import io.ternmq.protocol.partition.PartitionMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The form in which version 0.1 stores and sends a {@link PartitionMap}. A topic has the same number of queues in each of the
 * shards 0 to {@code shardCount - 1}. Partitions are numbered in the order in which they were added; those added
 * together are ordered by queue, then by shard. Adding queues therefore changes neither the map nor any number.
 *
 * <pre>
 * "2"       queue 0  1  2        "2x2,3"   queue 0  1  2
 * shard 0         0  2  4        shard 0         0  2  6
 * shard 1         1  3  5        shard 1         1  3  7
 *                                shard 2         4  5  8
 * </pre>
 *
 * @param earlier the topic's size before each extension to more shards, oldest first
 */
public record PartitionFormula(List<Extent> earlier, int shardCount) {
    private static final Extent EMPTY = new Extent(0, 0);

    /** The first queues of the first shards. */
    public record Extent(int shards, int queues) {
        int partitions() {
            return shards * queues;
        }
    }

    public PartitionFormula {
        earlier = List.copyOf(earlier);
        Extent inner = EMPTY;
        for (int i = 0; i < earlier.size(); i++) {
            Extent extent = earlier.get(i);
            if (extent.shards <= inner.shards || extent.queues < Math.max(1, inner.queues)) {
                throw new IllegalArgumentException("earlier: " + earlier + " (expected: extents that grow)");
            }
            inner = extent;
        }
        if (shardCount <= inner.shards) {
            throw new IllegalArgumentException(
                    "shardCount: " + shardCount + " (expected: more than " + inner.shards + ")");
        }
    }

    /** Returns the map of a topic that has always had this many shards. */
    public static PartitionFormula over(int shardCount) {
        return new PartitionFormula(List.of(), shardCount);
    }

    /** Parses the result of {@link #toString}. */
    public static PartitionFormula parse(String text) {
        String[] parts = text.split(",", -1);
        List<Extent> earlier = new ArrayList<>();
        for (int i = 0; i < parts.length - 1; i++) {
            String[] sizes = parts[i].split("x", -1);
            if (sizes.length != 2) {
                throw new IllegalArgumentException("partition map: " + text + " (expected: a form like 2x8,3)");
            }
            earlier.add(new Extent(Integer.parseInt(sizes[0]), Integer.parseInt(sizes[1])));
        }
        return new PartitionFormula(earlier, Integer.parseInt(parts[parts.length - 1]));
    }

    /**
     * Returns a map that appends partitions on more shards.
     *
     * @param queues the queues that the topic has in each of its present shards, retired ones included
     */
    public PartitionFormula extendedTo(int newShardCount, int queues) {
        List<Extent> all = new ArrayList<>(earlier);
        all.add(new Extent(shardCount, queues));
        return new PartitionFormula(all, newShardCount);
    }

    /** Returns null if no formula describes the map. */
    public static @Nullable PartitionFormula of(PartitionMap map) {
        int shards = map.initialShardCount();
        int queues = 1;
        PartitionFormula formula = over(shards);
        for (int first = 0; first < map.count() && shards < map.shardCount(); first++) {
            if (map.shard(first) == shards) {
                queues = Math.max(queues, first / shards);
                for (int next = first; map.shard(next) == shards; next++) {
                    shards++;
                }
                formula = formula.extendedTo(shards, queues);
            }
        }
        return formula.toMap(map.queuesMax()).equals(map) ? formula : null;
    }

    /** Returns the map's formula, which every version reads, or else its list. */
    public static String text(PartitionMap map) {
        return Objects.toString(Objects.requireNonNullElse(of(map), map));
    }

    /**
     * Parses the result of {@link #text}.
     *
     * @throws IllegalArgumentException if it is malformed, or has another number of partitions
     */
    public static PartitionMap parseMap(String text, int total) {
        if (text.startsWith("[")) {
            return PartitionMap.parse(text, total);
        }
        PartitionMap.checkTotal(total);
        PartitionFormula formula = parse(text);
        if (formula.shardCount > PartitionMap.SHARDS_MAX
                || total % formula.shardCount != 0
                || formula.earlier.stream().anyMatch(extent -> extent.queues() > total / formula.shardCount)) {
            throw new IllegalArgumentException("partition map: " + text + " (expected: one for " + total
                    + " partitions in at most " + PartitionMap.SHARDS_MAX + " shards)");
        }
        return formula.toMap(total / formula.shardCount);
    }

    /** Parses the result of {@link #text} for a topic whose total is unknown, and which has at most so many queues a shard. */
    public static PartitionMap parseReported(String text, int queuesMax) {
        return text.startsWith("[")
                ? PartitionMap.parse(text, text.split(",", -1).length)
                : parse(text).toMap(queuesMax);
    }

    /** @param queues the queues that the topic has in each of its shards, retired ones included */
    public PartitionMap toMap(int queues) {
        PartitionMap map = PartitionMap.uniform(shardsOf(0), earlier.isEmpty() ? queues : earlier.get(0).queues);
        for (int step = 1; step <= earlier.size(); step++) {
            map = map.filledTo(shardsOf(step), step < earlier.size() ? earlier.get(step).queues : queues);
        }
        return map;
    }

    public boolean hasShard(int shard) {
        return shard >= 0 && shard < shardCount;
    }

    /** Returns the number of shards with which the topic was created. */
    public int initialShardCount() {
        return shardsOf(0);
    }

    /** Returns the number of partitions up to the last one that is among the first queues of a shard. */
    public int partitionCount(int queues) {
        return queues == 0 ? 0 : partition(shardCount - 1, queues - 1) + 1;
    }

    public int partition(int shard, int queue) {
        if (!hasShard(shard)) {
            throw new IllegalArgumentException("shard: " + shard + " (expected: 0.." + (shardCount - 1) + ")");
        }
        int step = 0;
        while (step < earlier.size() && (shard >= earlier.get(step).shards || queue >= earlier.get(step).queues)) {
            step++;
        }
        Extent inner = before(step);
        int shards = shardsOf(step);
        return queue >= inner.queues
                ? queue * shards + shard
                : inner.partitions() + queue * (shards - inner.shards) + (shard - inner.shards);
    }

    /** @param partition 0 or more */
    public int shard(int partition) {
        int step = stepOf(partition);
        Extent inner = before(step);
        int shards = shardsOf(step);
        return partition >= inner.queues * shards
                ? partition % shards
                : inner.shards + (partition - inner.partitions()) % (shards - inner.shards);
    }

    /** @param partition 0 or more */
    public int queue(int partition) {
        int step = stepOf(partition);
        Extent inner = before(step);
        int shards = shardsOf(step);
        return partition >= inner.queues * shards
                ? partition / shards
                : (partition - inner.partitions()) / (shards - inner.shards);
    }

    /** Returns how many extensions the topic had when it got the partition. */
    private int stepOf(int partition) {
        int step = 0;
        while (step < earlier.size() && partition >= earlier.get(step).partitions()) {
            step++;
        }
        return step;
    }

    private Extent before(int step) {
        return step == 0 ? EMPTY : earlier.get(step - 1);
    }

    private int shardsOf(int step) {
        return step < earlier.size() ? earlier.get(step).shards : shardCount;
    }

    /** Returns the stored form. */
    @Override
    public String toString() {
        return earlier.stream()
                        .map(extent -> extent.shards + "x" + extent.queues + ",")
                        .collect(Collectors.joining())
                + shardCount;
    }
}
