package io.ternmq.shard.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.legacy.LegacyTopics;
import io.ternmq.shard.record.TopicPut;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PartitionerTest {
    @Property(seed = "1")
    void aKeyHasOneQueueOfThoseThatThereAre(@ForAll String key, @ForAll @IntRange(min = 1, max = 65_535) int queues) {
        int queue = Partitioner.legacyQueue(key, queues);
        assertThat(queue).isBetween(0, queues - 1).isEqualTo(Partitioner.legacyQueue(key, queues));
    }

    @Property(seed = "1")
    void oneMoreQueueTakesKeysAndMovesNoneBetweenTheOthers(
            @ForAll String key, @ForAll @IntRange(min = 1, max = 1_000) int queues) {
        int before = Partitioner.legacyQueue(key, queues);
        assertThat(Partitioner.legacyQueue(key, queues + 1)).isIn(before, queues);
    }

    @Test
    void keysAreSpreadOverAllQueues() {
        long used = IntStream.range(0, 1_000)
                .map(i -> Partitioner.legacyQueue("order " + i, 8))
                .distinct()
                .count();
        assertThat(used).isEqualTo(8);
    }

    @Property(seed = "1", tries = 3_000)
    void everyKeyStaysWhereReleaseD2330f2aPutIt(
            @ForAll String key,
            @ForAll @IntRange(min = 1, max = 128) int shards,
            @ForAll @IntRange(min = 1, max = 1_024) int queues,
            @ForAll boolean isUnified) {
        PartitionMap map = PartitionMap.over(shards);

        int partition = Partitioner.partition(map, key, queues, isUnified);

        assertThat(map.shard(partition)).isEqualTo(Released.shard(key, shards, queues, isUnified));
        assertThat(map.queue(partition))
                .isEqualTo(Released.queue(key, queues, isUnified))
                .isEqualTo(Partitioner.queue(topic(0, queues, isUnified ? "0" : null), key));
    }

    /** The key functions of that release, which its nodes and clients still use. Do not change them. */
    private static final class Released {
        static int shard(String key, int shards, int queues, boolean isUnified) {
            if (!isUnified) {
                return (int) (((key.hashCode() * 0x9E3779B97F4A7C15L) >>> 33) % shards);
            }
            return IntStream.range(0, shards)
                    .boxed()
                    .sorted(Comparator.comparing(shard -> shard == 0 ? "broker-a" : "broker-a-shard-" + shard))
                    .toList()
                    .get(Math.floorMod(spread(key), shards * queues) / queues);
        }

        static int queue(String key, int queues, boolean isUnified) {
            if (isUnified) {
                return Math.floorMod(spread(key), queues);
            }
            long state = key.hashCode();
            long queue = 0;
            long next = 0;
            while (next < queues) {
                queue = next;
                state = state * 2_862_933_555_777_941_757L + 1;
                next = (long) ((queue + 1) * ((double) (1L << 31) / ((state >>> 33) + 1)));
            }
            return (int) queue;
        }

        private static int spread(String key) {
            int mixed = key.hashCode() * 0x9E3779B9;
            return mixed ^ (mixed >>> 16);
        }
    }

    @Property(seed = "1")
    void aTopicFromBeforeTheMarkKeepsItsMapping(@ForAll String key) {

        assertThat(Partitioner.queue(topic(10, 8, null), key)).isEqualTo(Partitioner.legacyQueue(key, 8));
        assertThat(Partitioner.queue(topic(10, 8, "18"), key)).isEqualTo(Partitioner.legacyQueue(key, 8));
        assertThat(topic(18, 8, "18").partitioning().isUnified()).isTrue();
    }

    @Property(seed = "1", tries = 300)
    void aKeyOfAnUnevenTopicGoesWhereClientsHashItOverTheRoute(@ForAll String key, @ForAll long seed) {
        var random = new Random(seed);
        PartitionMap map = PartitionMap.of(
                random.ints(1 + random.nextInt(40), 0, 1 + random.nextInt(32)).toArray());
        int queues = 1 + random.nextInt(map.queuesMax());
        List<Integer> route = IntStream.range(0, map.count())
                .filter(partition -> map.queue(partition) < queues)
                .boxed()
                .sorted(Comparator.comparing(partition -> "broker-a-shard-" + map.shard(partition)))
                .toList();

        assertThat(Partitioner.partition(map, key, queues, true))
                .isEqualTo(route.get(Math.floorMod(Released.spread(key), route.size())));
    }

    private static Topic topic(int firstQueueNo, int queues, @Nullable String firstUnified) {
        return new LegacyTopics(key -> key.equals(LegacyTopics.FIRST_UNIFIED_QUEUE) ? firstUnified : null)
                .read(new TopicPut(
                        TopicConfig.of("orders", queues),
                        IntStream.range(firstQueueNo, firstQueueNo + queues).toArray()));
    }
}
