package io.ternmq.shard.upgrade;

import io.ternmq.protocol.legacy.ShardCounts;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.TopicChanges;
import io.ternmq.shard.legacy.LegacyTopics;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.TopicPut;
import java.util.ArrayList;
import java.util.List;

/** Writes each topic's part into its record, and then deletes the settings that it was translated from. */
public final class TopicConversion implements Conversion {
    private static final int STEP_COUNT = 256;

    @Override
    public boolean step(Decision decision) {
        List<TopicPut> topics = new ArrayList<>();
        for (Topic topic : decision.state().topics().translated(STEP_COUNT)) {
            topics.add(new TopicPut(topic.config(), topic.reservedQueueNos(), topic.part()));
        }
        if (!topics.isEmpty()) {
            var _ = TopicChanges.appendSome(decision, topics.iterator());
            return false;
        }
        List<SettingKey> obsolete = new ArrayList<>();
        decision.state().settings().forEach((key, value) -> {
            if (obsolete.size() < STEP_COUNT && LegacyTopics.describesTopics(key)) {
                obsolete.add(key);
            }
        });
        if (obsolete.contains(ShardCounts.KEY)) {
            decision.put(ShardCount.KEY, decision.state().shardCount());
        }
        obsolete.forEach(key -> decision.append(new SettingDeleted(key)));
        return obsolete.isEmpty();
    }
}
