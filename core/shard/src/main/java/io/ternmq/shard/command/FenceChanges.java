package io.ternmq.shard.command;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicFences;
import io.ternmq.shard.state.Settings;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides the records that change a topic's {@link Fences}. The metadata shard numbers the changes, and each shard
 * stores its own end offsets when it applies one.
 */
public final class FenceChanges {

    private FenceChanges() {}

    /** Starts the topic's next epoch, if this is the metadata shard. Call before the topic changes. */
    static void beginEpoch(Decision decision, Topic topic) {
        Settings settings = decision.state().settings();
        if (Names.isShardedTopic(topic.name())
                && settings.get(Deletion.APPLIED_VERSION) == null
                && decision.areReplicasUpgraded()) {
            copyEpoch(decision, topic, Fences.epoch(settings.get(TopicFences.key(topic))) + 1);
        }
    }

    /** Makes the given epoch the topic's current one. It can be lower only after a restore or a rescue. */
    public static void copyEpoch(Decision decision, Topic topic, int epoch) {
        SettingKey key = TopicFences.key(topic);
        Fences fences = Fences.parse(decision.state().settings().get(key));
        if (epoch == 0) {
            delete(decision, topic);
        } else if (epoch != fences.epoch()) {
            List<Long> ends = IntStream.of(topic.queueNos())
                    .mapToObj(decision::nextOffset)
                    .toList();
            StateCommands.putSetting(
                    decision, key, fences.with(new Fences.Fence(epoch, ends)).toString());
        }
    }

    static void delete(Decision decision, Topic topic) {
        decision.state().settings().decideDelete(TopicFences.key(topic)).ifPresent(decision::append);
    }
}
