package io.ternmq.shard.command;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;

/** Counts what the consumers of a topic lose when an administrator deletes its messages. */
public final class UnconsumedMessages {
    private UnconsumedMessages() {}

    /**
     * Counts the messages of a queue before an offset, once for each group that has not committed them. Dead letters
     * wait for no group, and count once.
     *
     * @param groups those with offsets in the topic
     */
    public static void discard(
            Decision decision, DiscardReason reason, Topic topic, Iterable<String> groups, int queueId, long end) {
        long first = Math.max(
                decision.minOffset(topic.queueNo(queueId)),
                decision.state().firstOffsets().get(topic.name(), queueId));
        if (Names.isDeadLetterTopic(topic.name())) {
            decision.discarded(DiscardReason.PURGED, end - first); // deleting the topic is how dead letters are purged
            return;
        }
        for (String group : groups) {
            if (!group.equals(Names.MQTT_GROUP)) { // each session counts for itself
                long committed = decision.progress().get(group, topic.name(), queueId);
                decision.discarded(reason, end - Math.max(first, committed));
            }
        }
    }
}
