package io.ternmq.shard.command;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.AddedShard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.TopicTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Decides the records that change the {@link ShardCount}. Metadata shard only. */
public final class ShardCountChanges {
    private ShardCountChanges() {}

    /**
     * Stores the shard count for new partitions. The first count that is stored also spreads the topics without a list;
     * a later one changes no topic.
     *
     * @return false if topics are left to spread, so that another command must repeat the call
     */
    public static boolean set(Decision decision, int count) {
        ShardCount stored = decision.state().shardCount();
        if (stored.latest() == count) {
            return true;
        }
        decision.requireSpace(Decision.RECORDS_BYTES);
        if (stored.latest() == 0 && count > 1 && !spread(decision, count)) {
            return false;
        }
        decision.put(ShardCount.KEY, new ShardCount(stored.first() == 0 ? count : stored.first(), count));
        return true;
    }

    /** Fences the topics with messages that leave the only shard. No limit applies, because the shards exist already. */
    private static boolean spread(Decision decision, int count) {
        TopicTable topics = decision.state().topics();
        List<Topic> spreading = new ArrayList<>();
        topics.forEach(topic -> {
            if (topic.map() == null
                    && TopicChanges.definesTopic(decision, topic)
                    && IntStream.of(topic.queueNos()).anyMatch(queueNo -> decision.nextOffset(queueNo) > 0)) {
                spreading.add(topic);
            }
        });
        return TopicChanges.appendSome(
                decision,
                spreading.stream()
                        .map(topic ->
                                TopicPut.of(fenced(decision, topic, PartitionMap.uniform(count, topic.queueCount()))))
                        .iterator());
    }

    private static Topic fenced(Decision decision, Topic topic, PartitionMap map) {
        return TopicChanges.changed(
                decision,
                topic.config(),
                topic.partitioning().withMap(map),
                0,
                topic.fences().epoch() + 1);
    }

    /** Stores the decision to add a shard, after the count that keeps existing topics off it. Returns like {@link #set}. */
    public static boolean beginAddition(Decision decision, AddedShard added) {
        int stored = decision.state().shardCount().latest();
        if (stored > added.number()) {
            return true;
        }
        if (stored > 0 && stored < added.number()) {
            throw new RejectedException(
                    ErrorCode.BUSY, "shard " + stored + " is still being added; try again once it has a leader");
        }
        if (!set(decision, added.number())) {
            return false;
        }
        decision.requireSpace(Decision.RECORDS_BYTES);
        decision.put(Catalog.ADDED_SHARD, added);
        return true;
    }
}
