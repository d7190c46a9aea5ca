package io.ternmq.shard.catalog;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import org.jspecify.annotations.Nullable;

/**
 * One shard's part of a topic.
 *
 * @param shard the shard's number; without meaning if the partitioning has no map
 * @param queueCount the shard's queues. It never falls, so it can exceed the shard's partitions: version 0.1 created a
 *     topic's queues in every shard, and a restore can shorten the list.
 * @param hasUnifiedQueues like {@link Partitioning#isUnified}, for the choice of a queue within this shard. Version 0.1
 *     decided that in each shard separately.
 * @param fences with this shard's offsets
 */
public record TopicPart(Partitioning partitioning, int shard, int queueCount, boolean hasUnifiedQueues, Fences fences) {
    /** Returns the part of a topic that has its queues in every shard, and has never changed. */
    public static TopicPart of(int[] queueNos) {
        return new TopicPart(new Partitioning(queueNos[0], null, true, false), 0, queueNos.length, true, Fences.NONE);
    }

    /** Returns how many partitions a shard has. Each shard writes to an internal topic, whatever its list says. */
    public static int partitionCount(String topic, @Nullable PartitionMap map, int shard, int withoutMap) {
        return map == null ? withoutMap : Names.isInternalTopic(topic) ? map.queuesMax() : map.queueCount(shard);
    }
}
