package io.ternmq.shard.command;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.PartitionMaps;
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

    /** Rejects a change of the partition count that could not be fenced, because an older replica would ignore that. */
    static void requireUpgraded(Decision decision, Topic topic) {
        if (definesTopic(decision, topic) && !decision.areReplicasUpgraded()) {
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "the partition count of the topic '" + topic.name() + "' cannot change while a node runs an"
                            + " earlier version or has not reported its version, because keys would lose their order");
        }
    }

    /** Starts the topic's next epoch, if this is the metadata shard. Call before the topic changes. */
    static void beginEpoch(Decision decision, Topic topic) {
        if (numbersChanges(decision, topic)) {
            Fences fences = withEpoch(decision, topic, stored(decision, topic).epoch() + 1);
            String problem = fences.problem();
            if (problem != null) {
                throw new RejectedException(ErrorCode.ILLEGAL, problem);
            }
            StateCommands.putSetting(decision, TopicFences.key(topic), fences.toString());
        }
    }

    /**
     * Starts the next epoch of each topic with messages that spreads from the only shard to several. No limit applies,
     * because the shards exist already.
     */
    static void beforeSpread(Decision decision) {
        Settings settings = decision.state().settings();
        decision.state().topics().forEach(topic -> {
            if (numbersChanges(decision, topic)
                    && settings.get(PartitionMaps.key(topic)) == null
                    && IntStream.of(topic.queueNos()).anyMatch(queueNo -> decision.nextOffset(queueNo) > 0)) {
                Fences fences =
                        withEpoch(decision, topic, stored(decision, topic).epoch() + 1);
                settings.decidePut(TopicFences.key(topic), fences.toString()).ifPresent(decision::append);
            }
        });
    }

    private static boolean numbersChanges(Decision decision, Topic topic) {
        return definesTopic(decision, topic) && decision.areReplicasUpgraded();
    }

    private static boolean definesTopic(Decision decision, Topic topic) {
        return Names.isShardedTopic(topic.name()) && !decision.state().table().contains(Deletion.APPLIED_VERSION);
    }

    /** Makes the given epoch the topic's current one. It can be lower only after a restore or a rescue. */
    public static void copyEpoch(Decision decision, Topic topic, int epoch) {
        if (epoch == 0) {
            delete(decision, topic);
        } else if (epoch != stored(decision, topic).epoch()) {
            StateCommands.putSetting(
                    decision,
                    TopicFences.key(topic),
                    withEpoch(decision, topic, epoch).toString());
        }
    }

    private static Fences stored(Decision decision, Topic topic) {
        return Fences.parse(decision.state().settings().get(TopicFences.key(topic)));
    }

    private static Fences withEpoch(Decision decision, Topic topic, int epoch) {
        List<Long> ends =
                IntStream.of(topic.queueNos()).mapToObj(decision::nextOffset).toList();
        // A queue that this command has added is not in the index yet.
        return stored(decision, topic)
                .with(
                        new Fences.Fence(epoch, ends),
                        queue -> queue >= ends.size() || ends.get(queue) == 0
                                ? 0
                                : decision.minOffset(topic.queueNo(queue)));
    }

    static void delete(Decision decision, Topic topic) {
        decision.state().settings().decideDelete(TopicFences.key(topic)).ifPresent(decision::append);
    }
}
