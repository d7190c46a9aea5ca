package io.ternmq.shard.retention;

import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.state.ShardState;
import java.util.List;
import java.util.stream.IntStream;

/** The system topics in which delayed, timed and forwarded messages wait, and are needed until their delivery. */
public final class WaitingTopics {
    private WaitingTopics() {}

    public static boolean contains(String topic) {
        return topic.equals(Names.TIMER_TOPIC)
                || topic.equals(Names.SCHEDULE_TOPIC)
                || topic.equals(Names.FORWARD_TOPIC);
    }

    /** Receives a queue's number, and the offset of its first message that is not delivered. */
    interface CursorVisitor {
        void visit(int queueNo, long offset);
    }

    /** Shard thread only. */
    static void forEachCursor(ShardState state, CursorVisitor visitor) {
        for (String name : List.of(Names.TIMER_TOPIC, Names.SCHEDULE_TOPIC, Names.FORWARD_TOPIC)) {
            Topic topic = state.topics().get(name);
            long[] offsets = topic == null ? new long[0] : delivered(topic, state);
            for (int queueId = 0; topic != null && queueId < offsets.length; queueId++) {
                visitor.visit(topic.queueNo(queueId), offsets[queueId]);
            }
        }
    }

    /** Returns, by queue id, the offset below which all messages have been delivered. Shard thread only. */
    public static long[] delivered(Topic topic, ShardState state) {
        if (topic.name().equals(Names.FORWARD_TOPIC)) {
            return IntStream.range(0, topic.queueCount())
                    .mapToLong(shard -> ForwardQueues.cursor(state, shard))
                    .toArray();
        }
        boolean isTimer = topic.name().equals(Names.TIMER_TOPIC);
        return IntStream.range(0, topic.queueCount())
                .mapToLong(queueId -> isTimer
                        ? state.timers().cursor(queueId)
                        : state.delayCursors().next(queueId + 1))
                .toArray();
    }
}
