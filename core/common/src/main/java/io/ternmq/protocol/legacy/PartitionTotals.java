package io.ternmq.protocol.legacy;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;

/**
 * Fits an exact number of partitions to a {@link PartitionFormula}. A topic has the same number of queues in each of its
 * shards, so it uses only as many shards as divide that number.
 */
public final class PartitionTotals {

    private PartitionTotals() {}

    /** @throws IllegalArgumentException if the total is out of range */
    public static PartitionFormula create(int total, int shardsMax) {
        PartitionMap.checkTotal(total);
        return PartitionFormula.over(shardsFor(total, 1, 1, shardsMax));
    }

    /**
     * Parses the map of a new topic.
     *
     * @throws IllegalArgumentException if it is malformed, or does not {@linkplain #fits fit}
     */
    public static PartitionFormula parse(String text, int total, int shardsMax) {
        PartitionMap.checkTotal(total);
        PartitionFormula map = PartitionFormula.parse(text);
        if (!fits(map, total, shardsMax)) {
            throw new IllegalArgumentException("partition map: " + text + " (expected: one for " + total
                    + " partitions in at most " + shardsMax + " shards)");
        }
        return map;
    }

    /** Returns whether a new topic can have this map and total. */
    public static boolean fits(PartitionFormula map, int total, int shardsMax) {
        return map.shardCount() <= shardsMax
                && total % map.shardCount() == 0
                && map.earlier().stream().allMatch(extent -> extent.queues() <= total / map.shardCount());
    }

    /**
     * Returns the map of a topic that grows to the total. It can gain shards and queues, but lose neither.
     *
     * @param level one that stores formulas; its rejection is thrown if no formula has the total
     */
    public static PartitionMap grow(PartitionMap map, int total, int shardsMax, FeatureLevel level) {
        int shards = shardsFor(total, map.shardCount(), map.queuesMax(), shardsMax);
        if (shards == 0) {
            level.require(
                    Feature.PARTITION_MAPS,
                    "partitions: " + total + ", which the topic's shards cannot share equally,");
        }
        return map.filledTo(shards, total / shards);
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
}
