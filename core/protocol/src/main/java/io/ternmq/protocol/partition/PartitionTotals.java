package io.ternmq.protocol.partition;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fits a topic with an exact number of partitions to the shards. A topic has the same number of queues in each of its
 * shards, so it uses only as many shards as divide that number.
 */
public final class PartitionTotals {
    public static final int TOTAL_MAX = 65_535;

    private static final int SUGGESTIONS = 5;

    private PartitionTotals() {}

    /** @throws IllegalArgumentException if the total is out of range */
    public static PartitionMap create(int total, int shardsMax) {
        requireInRange(total);
        return PartitionMap.over(shardsFor(total, 1, 1, shardsMax));
    }

    /**
     * Parses the map of a new topic.
     *
     * @throws IllegalArgumentException if it is malformed, or does not {@linkplain #fits fit}
     */
    public static PartitionMap parse(String text, int total, int shardsMax) {
        requireInRange(total);
        PartitionMap map = PartitionMap.parse(text);
        if (!fits(map, total, shardsMax)) {
            throw new IllegalArgumentException("partition map: " + text + " (expected: one for " + total
                    + " partitions in at most " + shardsMax + " shards)");
        }
        return map;
    }

    /** Returns whether a new topic can have this map and total. */
    public static boolean fits(PartitionMap map, int total, int shardsMax) {
        return map.shardCount() <= shardsMax
                && total % map.shardCount() == 0
                && map.earlier().stream().allMatch(extent -> extent.queues() <= total / map.shardCount());
    }

    /**
     * Returns the map of a topic that grows to the total. It can gain shards and queues, but lose neither.
     *
     * @param queues the queues that the topic has in each of its shards
     * @throws IllegalArgumentException if the topic cannot grow to the total
     */
    public static PartitionMap grow(PartitionMap map, int queues, int total, int shardsMax) {
        requireInRange(total);
        int present = map.partitionCount(queues);
        if (total <= present) {
            throw new IllegalArgumentException(
                    "partitions: " + total + " (expected: more than the topic's " + present + ")");
        }
        int shards = shardsFor(total, map.shardCount(), queues, shardsMax);
        if (shards == 0) {
            String possible = IntStream.rangeClosed(present + 1, TOTAL_MAX)
                    .filter(count -> shardsFor(count, map.shardCount(), queues, shardsMax) > 0)
                    .limit(SUGGESTIONS)
                    .mapToObj(count -> count + ", ")
                    .collect(Collectors.joining());
            throw new IllegalArgumentException("partitions: " + total + " (expected: " + possible
                    + "or another multiple of " + map.shardCount() + ", since the topic has equally many in each of"
                    + " its shards)");
        }
        return shards == map.shardCount() ? map : map.extendedTo(shards, queues);
    }

    /** Returns the most shards that share the total equally; 0 if there is no such number. */
    private static int shardsFor(int total, int shardsMin, int queuesMin, int shardsMax) {
        for (int shards = Math.max(shardsMin, shardsMax); shards >= shardsMin; shards--) {
            if (total % shards == 0 && total / shards >= queuesMin) {
                return shards;
            }
        }
        return 0;
    }

    private static void requireInRange(int total) {
        if (total < 1 || total > TOTAL_MAX) {
            throw new IllegalArgumentException("partitions: " + total + " (expected: 1.." + TOTAL_MAX + ")");
        }
    }
}
