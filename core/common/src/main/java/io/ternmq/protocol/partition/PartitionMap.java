package io.ternmq.protocol.partition;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The list of a topic's partitions: for each number, a shard and a queue in that shard. A topic grows by appending to
 * the list, so no number ever changes. Immutable.
 *
 * <pre>
 * "[0,1,2,0,1]"   queue 0  1
 * shard 0               0  3
 * shard 1               1  4
 * shard 2               2
 * </pre>
 *
 * A topic shrinks by limiting the queues that it uses in each shard. The partitions beyond that limit are
 * <i>retired</i> and stay in the list; the others are <i>active</i>.
 */
public final class PartitionMap {
    /** The result for a partition or queue that is not in the list. */
    public static final int NONE = -1;

    /** The most partitions that a client can ask for as a total. */
    public static final int TOTAL_MAX = 65_535;

    /** Limits what a malformed list can allocate. A server allows fewer shards. */
    public static final int SHARDS_MAX = 1_024;

    private static final int QUEUE_BITS = 16;
    private static final int QUEUE_MASK = (1 << QUEUE_BITS) - 1;
    private static final int[] EMPTY = {};
    private static final int[][] NO_NUMBERS = {};
    private static final int ARRAY_BYTES = 24;

    private final int count;
    private final int shardCount;
    private final int initialShardCount;

    /** Shard and queue by partition. The three arrays are empty if the list equals a {@link #uniform} one. */
    private final int[] places;

    /** The partitions by shard and queue. */
    private final int[][] numbers;

    private final int[] shards;

    private PartitionMap(
            int count, int shardCount, int initialShardCount, int[] places, int[][] numbers, int[] shards) {
        if (initialShardCount < 1 || initialShardCount > shardCount || count < shardCount) {
            throw new IllegalArgumentException("partition map: " + count + " partitions in " + shardCount
                    + " shards, at first " + initialShardCount + " (expected: a partition in each, and no shard lost)");
        }
        this.count = count;
        this.shardCount = shardCount;
        this.initialShardCount = initialShardCount;
        this.places = places;
        this.numbers = numbers;
        this.shards = shards;
    }

    /** Returns the list in which queue {@code q} of shard {@code s} is partition {@code q * shardCount + s}. */
    public static PartitionMap uniform(int shardCount, int queues) {
        return uniform(shardCount, queues, shardCount);
    }

    private static PartitionMap uniform(int shardCount, int queues, int initialShardCount) {
        return new PartitionMap(shardCount * queues, shardCount, initialShardCount, EMPTY, NO_NUMBERS, EMPTY);
    }

    /** Numbers every possible queue, for a topic that does not exist yet or that each shard creates by itself. */
    public static PartitionMap over(int shardCount) {
        return uniform(shardCount, QUEUE_MASK);
    }

    /** @param shards the shard of each partition, in which it gets the next queue */
    public static PartitionMap of(int... shards) {
        Map<Integer, Integer> used = new HashMap<>();
        return of(
                shards,
                IntStream.of(shards)
                        .map(shard -> used.merge(shard, 1, Integer::sum) - 1)
                        .toArray());
    }

    /** @throws IllegalArgumentException unless each shard's queues are numbered from 0, without gaps or repeats */
    public static PartitionMap of(int[] shards, int[] queues) {
        return ofPlaces(
                IntStream.range(0, shards.length)
                        .map(i -> place(shards[i], queues[i]))
                        .toArray(),
                (int) IntStream.of(shards).distinct().count());
    }

    private static int place(int shard, int queue) {
        if (shard < 0 || shard >= SHARDS_MAX || queue < 0 || queue >= QUEUE_MASK) {
            throw new IllegalArgumentException("partition map: queue " + queue + " of shard " + shard
                    + " (expected: queue 0.." + (QUEUE_MASK - 1) + " of shard 0.." + (SHARDS_MAX - 1) + ")");
        }
        return shard << QUEUE_BITS | queue;
    }

    private static PartitionMap ofPlaces(int[] places, int initialShardCount) {
        int[] shards = IntStream.of(places)
                .map(place -> place >>> QUEUE_BITS)
                .distinct()
                .toArray();
        int width = shards.length;
        if (width > 0
                && places.length % width == 0
                && IntStream.range(0, places.length).allMatch(i -> places[i] == place(i % width, i / width))) {
            return uniform(width, places.length / width, initialShardCount);
        }
        int[] counts = new int[IntStream.of(shards).max().orElse(NONE) + 1];
        IntStream.of(places).forEach(place -> counts[place >>> QUEUE_BITS]++);
        int[][] numbers = new int[counts.length][];
        for (int shard = 0; shard < counts.length; shard++) {
            numbers[shard] = counts[shard] == 0 ? EMPTY : new int[counts[shard]];
            Arrays.fill(numbers[shard], NONE);
        }
        for (int partition = 0; partition < places.length; partition++) {
            int[] ofShard = numbers[places[partition] >>> QUEUE_BITS];
            int queue = places[partition] & QUEUE_MASK;
            if (queue >= ofShard.length || ofShard[queue] != NONE) {
                throw new IllegalArgumentException("partition map: queue " + queue + " for partition " + partition
                        + " (expected: each of its shard's queues 0.." + (ofShard.length - 1) + " once)");
            }
            ofShard[queue] = partition;
        }
        return new PartitionMap(places.length, width, initialShardCount, places, numbers, shards);
    }

    /**
     * Places the partitions of a new topic. Each goes to the shard with the fewest partitions of this topic, and among
     * those to the one with the lowest load.
     *
     * @param loads for each shard that may be used, the number of its partitions of all topics
     * @throws IllegalArgumentException if the total is out of range
     */
    public static PartitionMap placed(int total, long[] loads) {
        checkTotal(total);
        return ofPlaces(added(new int[loads.length], total, loads).toArray(), Math.min(total, loads.length));
    }

    /** Appends partitions up to a total, by the rule of {@link #placed}. */
    public PartitionMap grownTo(int total, long[] loads) {
        checkTotal(total);
        return with(added(IntStream.range(0, loads.length).map(this::queueCount).toArray(), total - count, loads));
    }

    /** Appends partitions until the first shards, and those of the topic, have that many queues each. */
    public PartitionMap filledTo(int firstShards, int queues) {
        int[] had = IntStream.range(0, Math.max(firstShards, shardLimit()))
                .map(this::queueCount)
                .toArray();
        int[] wanted = new int[had.length];
        Arrays.setAll(wanted, shard -> shard < firstShards || had[shard] > 0 ? queues : 0);
        return with(between(had, wanted));
    }

    private PartitionMap with(IntStream added) {
        IntStream present = IntStream.range(0, count).map(partition -> place(shard(partition), queue(partition)));
        return ofPlaces(IntStream.concat(present, added).toArray(), initialShardCount);
    }

    private static IntStream added(int[] had, int addedCount, long[] loads) {
        int[] wanted = had.clone();
        for (int i = 0; i < addedCount; i++) {
            int best = 0;
            for (int shard = 1; shard < wanted.length; shard++) {
                if (wanted[shard] < wanted[best]
                        || (wanted[shard] == wanted[best] && loads[shard] - had[shard] < loads[best] - had[best])) {
                    best = shard;
                }
            }
            wanted[best]++;
        }
        return between(had, wanted);
    }

    /** Partitions that are added together are numbered by queue, then by shard. */
    private static IntStream between(int[] had, int[] wanted) {
        return IntStream.range(0, IntStream.of(wanted).max().orElse(0))
                .flatMap(queue -> IntStream.range(0, had.length)
                        .filter(shard -> queue >= had[shard] && queue < wanted[shard])
                        .map(shard -> place(shard, queue)));
    }

    /** @throws IllegalArgumentException if no topic can be given this total */
    public static void checkTotal(int total) {
        if (total < 1 || total > TOTAL_MAX) {
            throw new IllegalArgumentException("partitions: " + total + " (expected: 1.." + TOTAL_MAX + ")");
        }
    }

    /** Returns the number of partitions, retired ones included. */
    public int count() {
        return count;
    }

    public boolean has(int partition) {
        return partition >= 0 && partition < count;
    }

    /** Returns the partition's shard, or {@link #NONE}. */
    public int shard(int partition) {
        return !has(partition) ? NONE : isUniform() ? partition % shardCount : places[partition] >>> QUEUE_BITS;
    }

    /** Returns the partition's queue within its shard, or {@link #NONE}. */
    public int queue(int partition) {
        return !has(partition) ? NONE : isUniform() ? partition / shardCount : places[partition] & QUEUE_MASK;
    }

    /** Returns the number of a shard's queue, or {@link #NONE}. */
    public int partition(int shard, int queue) {
        if (queue < 0 || queue >= queueCount(shard)) {
            return NONE;
        }
        return isUniform() ? queue * shardCount + shard : numbers[shard][queue];
    }

    /** Returns the number of partitions in a shard, retired ones included. */
    public int queueCount(int shard) {
        return shard < 0 || shard >= shardLimit() ? 0 : isUniform() ? count / shardCount : numbers[shard].length;
    }

    /** Returns the number of active partitions in a shard, if each shard uses at most that many queues. */
    public int queueCount(int shard, int queues) {
        return Math.min(queueCount(shard), queues);
    }

    /** Returns the most partitions that a shard has. */
    public int queuesMax() {
        return shards().map(this::queueCount).max().orElseThrow();
    }

    /** Returns the number of active partitions, if each shard uses at most that many queues. */
    public int activeCount(int queues) {
        int active = 0;
        for (int i = 0; i < shardCount; i++) {
            active += queueCount(shardAt(i), queues);
        }
        return active;
    }

    /** Like {@link #activeCount}, but with the retired partitions that precede an active one. */
    public int partitionCount(int queues) {
        int end = isUniform() ? activeCount(queues) : count;
        while (end > 0 && queue(end - 1) >= queues) {
            end--;
        }
        return end;
    }

    public boolean hasShard(int shard) {
        return queueCount(shard) > 0;
    }

    /** Returns how many shards have partitions. They need not be the first ones. */
    public int shardCount() {
        return shardCount;
    }

    /** Returns one more than the highest shard with a partition. */
    public int shardLimit() {
        return isUniform() ? shardCount : numbers.length;
    }

    /** Returns one of the topic's shards, which are ordered by their first partitions. */
    public int shardAt(int index) {
        return isUniform() ? index : shards[index];
    }

    /** Returns the topic's shards, in the order of {@link #shardAt}. */
    public IntStream shards() {
        return IntStream.range(0, shardCount).map(this::shardAt);
    }

    /** Returns how many of its {@link #shards} the topic was created with. */
    public int initialShardCount() {
        return initialShardCount;
    }

    /** Returns the heap size of the list's arrays. */
    public long heapBytes() {
        return isUniform() ? 0 : 2L * Integer.BYTES * (count + numbers.length) + ARRAY_BYTES * (shardCount + 3L);
    }

    private boolean isUniform() {
        return places.length == 0;
    }

    /**
     * Returns the stored form: the initial shard count, and then {@code shard << 16 | queue} for each partition. A
     * uniform list is shortened to its negated shard count and its queue count.
     */
    public int[] encode() {
        return isUniform()
                ? new int[] {initialShardCount, -shardCount, count / shardCount}
                : IntStream.concat(IntStream.of(initialShardCount), IntStream.of(places))
                        .toArray();
    }

    /** @throws IllegalArgumentException if the values are no result of {@link #encode} */
    public static PartitionMap decode(int[] values) {
        if (values.length < 2) {
            throw new IllegalArgumentException("partition map: empty (expected: at least one partition)");
        }
        return values.length == 3 && values[1] < 0
                ? uniform(-values[1], values[2], values[0])
                : ofPlaces(Arrays.copyOfRange(values, 1, values.length), values[0]);
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if it is malformed, or has another number of partitions
     */
    public static PartitionMap parse(String text, int total) {
        checkTotal(total);
        boolean hasQueues = text.contains(":");
        Pattern form = Pattern.compile(hasQueues ? "\\d{1,5}:\\d{1,5}" : "\\d{1,5}");
        List<String> items = text.startsWith("[") && text.endsWith("]")
                ? List.of(text.substring(1, text.length() - 1).split(",", total + 1))
                : List.of();
        if (items.size() != total || !items.stream().allMatch(form.asMatchPredicate())) {
            throw new IllegalArgumentException(
                    "partition map: " + text + " (expected: the shards of " + total + " partitions, like [0,1,0])");
        }
        return hasQueues ? of(column(items, 0), column(items, 1)) : of(column(items, 0));
    }

    private static int[] column(List<String> items, int index) {
        return items.stream()
                .mapToInt(item -> Integer.parseInt(item.split(":", -1)[index]))
                .toArray();
    }

    /** Lists each partition's shard, and also its queue if the queues do not rise with the numbers: {@code [0:1,0:0]}. */
    @Override
    public String toString() {
        boolean isRising = IntStream.range(0, count).allMatch(i -> partition(shard(i), queue(i) - 1) < i);
        return IntStream.range(0, count)
                .mapToObj(i -> shard(i) + (isRising ? "" : ":" + queue(i)))
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PartitionMap map
                && count == map.count
                && shardCount == map.shardCount
                && initialShardCount == map.initialShardCount
                && Arrays.equals(places, map.places);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encode());
    }
}
