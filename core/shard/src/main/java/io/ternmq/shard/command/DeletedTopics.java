package io.ternmq.shard.command;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.state.ShardState;
import org.jspecify.annotations.Nullable;

/**
 * Tells what belonged to a deleted topic from what belongs to a later topic of the same name. Records name their topic,
 * so the log position of the deletion separates the two. That holds as long as nothing of the deleted topic is copied
 * to a later position, so whatever copies a message asks this class first.
 */
public record DeletedTopics(StateTable table) {
    /** Shard thread only. */
    public static DeletedTopics of(ShardState state) {
        return new DeletedTopics(state.table());
    }

    /** Thread-safe. */
    public static DeletedTopics of(Catalog catalog) {
        return new DeletedTopics(catalog.table());
    }

    static StateKey<Long> key(String topic) {
        return Deletion.TOPIC_POSITIONS.key(topic);
    }

    public boolean wasDeletedAfter(@Nullable String topic, long position) {
        Long deletedAt = topic == null ? null : table.get(key(topic));
        return deletedAt != null && position < deletedAt;
    }

    /** Returns whether a record is a message of a deleted topic, waits for one, or is a retry of such a message. */
    public boolean contains(MessageRecord record) {
        long position = FormerPosition.first(record);
        String stored = record.topic();
        boolean waits = stored.equals(Names.TIMER_TOPIC)
                || stored.equals(Names.SCHEDULE_TOPIC)
                || stored.equals(Names.FORWARD_TOPIC)
                || stored.equals(Names.HALF_TOPIC);
        String topic = waits ? record.property(PropertyNames.REAL_TOPIC) : stored;
        return wasDeletedAfter(topic, position)
                || (topic != null
                        && Names.isRetryTopic(topic)
                        && wasDeletedAfter(record.property(PropertyNames.RETRY_TOPIC), position));
    }

    /** Returns whether the topic that a dead letter comes from was deleted since. */
    public boolean containsOriginOf(MessageRecord deadLetter) {
        return deadLetter.property(PropertyNames.ORIGIN_DELETED) != null
                || wasDeletedAfter(
                        ResentProperties.originTopic(deadLetter::property), FormerPosition.first(deadLetter));
    }
}
