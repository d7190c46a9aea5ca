package io.ternmq.shard.copy;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Destination;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.TopicChanges;
import io.ternmq.shard.state.ShardState;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queues in which messages wait that this shard has released for a partition of another shard, one for each
 * destination. A message enters its queue atomically with its cause, such as a timer's firing. Its destination never
 * changes, so only that shard has to recognize a repeat ({@link ForwardedBatch}).
 */
public final class ForwardQueues {
    private static final StateType<Cursor> CURSORS = StateType.of(StateKind.FORWARD_CURSOR, Cursor.class);

    private ForwardQueues() {}

    /**
     * @param offset the destination has the queue's messages before it
     * @param version differs in each write, whose commit therefore proves that the writer still leads the shard
     */
    public record Cursor(long offset, long version) {}

    /**
     * Where a message is.
     *
     * @param queueId the destination shard, if the message {@code isWaiting} in a forward queue
     * @param offset -1 if the message is stored, but the response that said where was lost
     */
    public record StoredAt(int shard, int queueId, long offset, boolean isWaiting) {}

    /**
     * Returns the shard to which a message must be forwarded, or -1 if it stays in this one.
     *
     * @param topic null if it does not exist
     */
    public static int destination(Map<String, String> properties, @Nullable Topic topic) {
        if (topic == null) {
            return -1;
        }
        int shard = Destination.shard(properties, topic);
        return shard == topic.shard() ? -1 : shard;
    }

    /** Returns the topic that selects a message's shard. Consumers look for a retry only in its original topic's shards. */
    public static String routingTopic(String topic, Function<String, @Nullable String> property) {
        return Names.isRetryTopic(topic)
                ? Objects.requireNonNullElse(property.apply(PropertyNames.RETRY_TOPIC), topic)
                : topic;
    }

    /** Returns the changes that make a copy wait for another shard. Modifies the properties. */
    public static MessageCopier.Changes toShard(
            int shard, String topic, MessageRecord source, Map<String, String> properties) {
        address(properties, topic);
        return new MessageCopier.Changes(Names.FORWARD_TOPIC, shard, source.reconsumeTimes(), properties);
    }

    /** Names the topic of a message that is to be forwarded. */
    public static void address(Map<String, String> properties, String topic) {
        properties.put(PropertyNames.REAL_TOPIC, topic);
        properties.put(PropertyNames.REAL_QUEUE_ID, Destination.ANY_QUEUE);
    }

    /** Returns the number of a destination's queue, and creates the queue if it is missing. */
    public static int ensureQueue(Decision decision, int shard) {
        var config = new TopicConfig(Names.FORWARD_TOPIC, shard + 1, shard + 1, Permission.NONE, false, Map.of());
        if (!decision.ensureTopic(config).hasQueue(shard)) {
            var _ = TopicChanges.put(decision, config);
        }
        return decision.ensureTopic(config).queueNo(shard);
    }

    /** Returns the offset of the first message that the destination is not known to have. Shard thread only. */
    public static long cursor(ShardState state, int shard) {
        Cursor cursor = state.table().get(key(shard));
        return cursor == null ? 0 : cursor.offset;
    }

    public static void moveCursor(Decision decision, int shard, long offset) {
        Cursor before = decision.state().table().get(key(shard));
        decision.requireSpace(Decision.RECORDS_BYTES);
        decision.put(key(shard), new Cursor(offset, before == null ? 0 : before.version + 1));
    }

    /** Returns the log position of the oldest waiting message, or {@link Long#MAX_VALUE}. Shard thread only. */
    public static long firstPosition(ShardState state, QueueIndex queues) {
        Topic topic = state.topics().get(Names.FORWARD_TOPIC);
        long first = Long.MAX_VALUE;
        for (int shard = 0; topic != null && shard < topic.queueCount(); shard++) {
            var entry = new IndexEntries(1);
            if (queues.copy(topic.queueNo(shard), cursor(state, shard), 1, entry) > 0) {
                first = Math.min(first, entry.position(0));
            }
        }
        return first;
    }

    private static StateKey<Cursor> key(int shard) {
        return CURSORS.key(Integer.toString(shard));
    }
}
