package io.ternmq.broker.send;

import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;

/**
 * Resolves a {@link SendTarget} to a queue of this shard. A retired queue (one left over after the topic's queue count
 * was reduced) is still being drained, and accepts messages that name it explicitly. Thread-safe.
 */
final class QueueChooser {
    private final RoundRobin rotation = new RoundRobin();

    /** Returns the queue of the writer's current message, which is the i-th of its send. */
    int queueId(SendTarget target, int i, Topic topic, RecordWriter writer) {
        int named = named(target, i, topic);
        if (named >= topic.partitionCount()) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "queueId: " + named + " (expected: less than " + topic.partitionCount() + ", which is how many '"
                            + topic.name() + "' has)");
        }
        if (topic.isPrioritized() && !writer.properties().isOrdered()) {
            int selected = Priority.queueId(writer.property(PropertyNames.PRIORITY), topic.writeQueues());
            if (selected != named && (target instanceof SendTarget.ExactQueue || target instanceof SendTarget.Append)) {
                throw new RejectedException(ErrorCode.ILLEGAL, Priority.partitionMismatch(named, selected));
            }
            return selected;
        }
        if (named >= 0) {
            return named;
        }
        String key = null;
        if (writer.properties().isOrdered()) {
            key = writer.property(PropertyNames.SHARDING_KEY);
        } else if (writer.properties().isKeyed()) {
            key = Partitioner.key(writer::property);
        }
        return key != null
                ? Partitioner.queue(topic, key)
                : Math.floorMod(rotation.counter(topic.name()).getAndIncrement(), topic.writeQueues());
    }

    private static int named(SendTarget target, int i, Topic topic) {
        if (target instanceof SendTarget.QueuePerMessage each) {
            return each.queueIds()[i];
        }
        if (target instanceof SendTarget.QueueOfName byName && topic.writeQueues() > 0) {
            String key = topic.isCompacted() ? null : byName.key();
            return key == null
                    ? Math.floorMod(byName.name().hashCode(), topic.writeQueues())
                    : Partitioner.queue(topic, key);
        }
        return target.queueId();
    }
}
