package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.legacy.PartitionTotals;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A topic's partitions, in the two orders in which producers count them.
 *
 * @param route sorted by broker and queue, as the Java API, the server and RocketMQ's clients count them
 * @param byNumber as Kafka's clients count them
 */
record NumberedPartitions(List<Partition> route, List<Partition> byNumber, PartitionFormula map) {
    /** With more shards, the order of the brokers' names is not that of their numbers. */
    private static final int SORTED_SHARDS_MAX = 10;

    /** @param shards the broker names by shard number */
    static NumberedPartitions of(List<Partition> partitions, List<String> shards, PartitionFormula map) {
        List<Partition> route = partitions.stream().sorted().toList();
        Comparator<Partition> byNumber = Comparator.comparingInt(partition -> {
            int shard = shards.indexOf(partition.broker());
            return map.hasShard(shard) ? map.partition(shard, partition.id()) : Integer.MAX_VALUE;
        });
        return new NumberedPartitions(route, route.stream().sorted(byNumber).toList(), map);
    }

    /** For partitions that Kafka's producers do not write. */
    static NumberedPartitions inRouteOrder(List<Partition> partitions) {
        return of(partitions, List.of(), PartitionFormula.over(1));
    }

    int size() {
        return route.size();
    }

    int routeIndex(Partition partition) {
        return Collections.binarySearch(route, partition);
    }

    /** Returns whether partitions with the same number also have the same index in their routes. */
    boolean isCountedLike(NumberedPartitions other) {
        return size() == other.size()
                && IntStream.range(0, size())
                        .allMatch(i -> routeIndex(byNumber.get(i)) == other.routeIndex(other.byNumber.get(i)));
    }

    /** Returns the map for a copy on a server with so many shards. It keeps both orders if a map can. */
    PartitionFormula mapFor(int shardCount) {
        if (map.shardCount() > 1 && PartitionTotals.fits(map, size(), shardCount)) {
            return map;
        }
        int shards = PartitionTotals.create(size(), Math.min(shardCount, SORTED_SHARDS_MAX))
                .shardCount();
        // A topic that has gained one shard at a time is numbered in the order of its route.
        return new PartitionFormula(
                IntStream.range(1, shards)
                        .mapToObj(earlier -> new PartitionFormula.Extent(earlier, size() / shards))
                        .toList(),
                shards);
    }
}
