package io.ternmq.shard.command;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.state.Progress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the queues in which every group has started behind the first message. The groups' offsets have passed those
 * messages, but nobody has consumed them. Call before the offsets are stored. Shard thread only.
 */
public final class FirstStarts {
    /** By queue number: the lowest offset that any group has had. */
    public static final StateType<Long> TYPE = StateType.of(StateKind.LATE_START, Long.class);

    /** The size of a row's record. */
    static final int ROW_BYTES = 128;

    private FirstStarts() {}

    /** What a group's first offset in a queue says about the messages before it. */
    public enum FirstOffset {
        /** The group starts there. */
        START,
        /** A consumer has committed it, either as its start or after it has consumed them. */
        COMMIT,
        /** An operator has skipped them. */
        SKIP
    }

    public static StateKey<Long> key(int queueNo) {
        return TYPE.key(Integer.toString(queueNo));
    }

    /** Returns the group's offset to a consumer, which may be about to start, or else {@link Progress#NONE}. */
    public static long askForOffset(Decision decision, String group, String topicName, int queueId) {
        long offset = decision.progress().get(group, topicName, queueId);
        Topic topic = offset == Progress.NONE ? decision.state().topics().get(topicName) : null;
        if (topic != null && topic.hasQueue(queueId)) {
            int queueNo = topic.queueNo(queueId);
            decision.progress().firstReads().onNoOffset(queueNo, decision.nextOffset(queueNo), decision.nowMs());
        }
        return offset;
    }

    /** @param offsets at most one for each queue */
    public static void onOffsets(Decision decision, List<CommittedOffset> offsets, FirstOffset meaning) {
        if (!decision.featureLevel().has(Feature.RETENTION_HOLDS)) {
            return;
        }
        boolean hasRows = decision.state().table().count(TYPE) > 0;
        Map<String, Set<String>> groupsByTopic = new HashMap<>();
        for (CommittedOffset offset : offsets) {
            boolean isFirst =
                    decision.progress().get(offset.group(), offset.topic(), offset.queueId()) == Progress.NONE;
            Topic topic = isFirst || hasRows ? decision.state().topics().get(offset.topic()) : null;
            if (topic == null || offset.offset() < 0 || !Names.isConsumerGroup(offset.group())) {
                continue;
            }
            int queueNo = topic.queueNo(offset.queueId());
            boolean isConsumed = isFirst
                    && meaning == FirstOffset.COMMIT
                    && decision.progress().firstReads().take(queueNo);
            Long lowest = hasRows ? decision.state().table().get(key(queueNo)) : null;
            if (isConsumed || offset.offset() <= decision.minOffset(queueNo)) {
                decision.delete(key(queueNo));
            } else if (lowest != null
                    ? offset.offset() < lowest
                    : isFirst && meaning != FirstOffset.SKIP && !hasGroup(decision, offset, groupsByTopic)) {
                decision.put(key(queueNo), offset.offset());
            }
        }
    }

    /** Returns whether an earlier group has an offset in the queue, and so answers for its first messages. */
    private static boolean hasGroup(Decision decision, CommittedOffset start, Map<String, Set<String>> groupsByTopic) {
        return groupsByTopic.computeIfAbsent(start.topic(), decision.progress()::groups).stream()
                .anyMatch(group -> Names.isConsumerGroup(group)
                        && decision.progress().get(group, start.topic(), start.queueId()) != Progress.NONE);
    }
}
