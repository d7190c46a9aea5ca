package io.ternmq.shard.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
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

    @Property(seed = "1")
    void shardAndQueueTogetherAreOneIndexIntoAllPartitions(
            @ForAll String key,
            @ForAll @IntRange(min = 1, max = 16) int shards,
            @ForAll @IntRange(min = 1, max = 64) int queues) {
        Catalog catalog = new Catalog();
        catalog.publishSetting(Partitioner.FIRST_UNIFIED_QUEUE, "0");

        int index = Partitioner.unifiedShard(key, shards, queues) * queues
                + Partitioner.queue(catalog, topic(0, queues), key);

        assertThat(index).isEqualTo(Partitioner.queue(catalog, topic(0, shards * queues), key));
    }

    @Property(seed = "1")
    void aTopicFromBeforeTheMarkKeepsItsMapping(@ForAll String key) {
        Catalog catalog = new Catalog();
        assertThat(Partitioner.queue(catalog, topic(10, 8), key)).isEqualTo(Partitioner.legacyQueue(key, 8));

        catalog.publishSetting(Partitioner.FIRST_UNIFIED_QUEUE, "18");

        assertThat(Partitioner.queue(catalog, topic(10, 8), key)).isEqualTo(Partitioner.legacyQueue(key, 8));
        assertThat(Partitioner.isUnified(catalog, topic(18, 8))).isTrue();
    }

    private static Topic topic(int firstQueueNo, int queues) {
        return new Topic(
                TopicConfig.of("orders", queues),
                IntStream.range(firstQueueNo, firstQueueNo + queues).toArray());
    }
}
