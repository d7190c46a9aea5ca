package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A topic's partitions, in the two orders in which producers count them.
 *
 * @param route sorted by broker and queue, as the Java API, the server and RocketMQ's clients count them
 * @param byNumber as Kafka's clients count them
 * @param shards the broker names by shard number; empty if there are no shards
 */
record NumberedPartitions(List<Partition> route, List<Partition> byNumber, List<String> shards) {
    static NumberedPartitions of(List<Partition> partitions, List<String> shards, PartitionMap map) {
        List<Partition> route = partitions.stream().sorted().toList();
        Comparator<Partition> byNumber = Comparator.comparingLong(
                partition -> Integer.toUnsignedLong(map.partition(shards.indexOf(partition.broker()), partition.id())));
        return new NumberedPartitions(route, route.stream().sorted(byNumber).toList(), shards);
    }

    /** For partitions that Kafka's producers do not write. */
    static NumberedPartitions inRouteOrder(List<Partition> partitions) {
        List<Partition> route = partitions.stream().sorted().toList();
        return new NumberedPartitions(route, route, List.of());
    }

    int size() {
        return route.size();
    }

    private int routeIndex(Partition partition) {
        return Collections.binarySearch(route, partition);
    }

    /** Returns whether partitions with the same number also have the same index in their routes. */
    boolean isCountedLike(NumberedPartitions other) {
        return size() == other.size()
                && IntStream.range(0, size())
                        .allMatch(i -> routeIndex(byNumber.get(i)) == other.routeIndex(other.byNumber.get(i)));
    }

    /** Maps each partition to the other topic's of the same number, if there is one. */
    Map<Partition, Partition> toSameNumber(NumberedPartitions other) {
        return IntStream.range(0, Math.min(size(), other.size()))
                .boxed()
                .collect(Collectors.toMap(byNumber::get, other.byNumber::get));
    }

    /** Returns the map with the same shards as here, if a server with so many shards has them. */
    Optional<PartitionMap> inSameShards(int shardCount) {
        List<String> names = shards.isEmpty()
                ? route.stream().map(Partition::broker).distinct().toList()
                : shards;
        int[] placed = route.stream()
                .mapToInt(partition -> names.indexOf(partition.broker()))
                .toArray();
        return IntStream.of(placed).allMatch(shard -> shard >= 0 && shard < shardCount)
                ? Optional.of(map(placed))
                : Optional.empty();
    }

    /**
     * Returns the map that divides the route evenly among consecutive shards of a server.
     *
     * @param brokers that server's broker names by shard number
     * @param first any number; it wraps around
     */
    PartitionMap spreadOver(List<String> brokers, int first, int count) {
        List<Integer> chosen = IntStream.range(0, count)
                .mapToObj(i -> Math.floorMod((long) first + i, brokers.size()))
                .sorted(Comparator.comparing(brokers::get))
                .toList();
        return map(IntStream.range(0, size())
                .map(index -> chosen.get(index * count / size()))
                .toArray());
    }

    /** Returns the map that keeps both orders, given each partition's shard by its index in the route. */
    private PartitionMap map(int[] placed) {
        int[] queues = new int[placed.length];
        for (int i = 1; i < placed.length; i++) {
            queues[i] = placed[i] == placed[i - 1] ? queues[i - 1] + 1 : 0;
        }
        return PartitionMap.of(
                byNumber.stream()
                        .mapToInt(partition -> placed[routeIndex(partition)])
                        .toArray(),
                byNumber.stream()
                        .mapToInt(partition -> queues[routeIndex(partition)])
                        .toArray());
    }
}
