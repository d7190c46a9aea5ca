package io.ternmq.shard.command;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;

/** Counts what the consumers of a topic lose when an administrator deletes its messages, or their group. */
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
        if (Names.isDeadLetterTopic(topic.name())) {
            // deleting the topic is how dead letters are purged
            decision.discarded(DiscardReason.PURGED, end - first(decision, topic, queueId));
            return;
        }
        for (String group : groups) {
            decision.discarded(reason, count(decision, group, topic, queueId, end));
        }
    }

    /** Counts the backlog of a group that is being deleted with its offsets. */
    static void discardGroup(Decision decision, String group) {
        for (String name : decision.progress().topics(group)) {
            var _ = discardTopic(decision, group, name);
        }
    }

    /** Counts and returns the backlog of a group whose offsets in a topic are being deleted. */
    static long discardTopic(Decision decision, String group, String name) {
        Topic topic = decision.state().topics().get(name);
        long backlog = 0;
        boolean countsItself = group.equals(Names.MQTT_GROUP); // each session does
        for (int queueId = 0; topic != null && !countsItself && queueId < topic.queueCount(); queueId++) {
            long end = decision.nextOffset(topic.queueNo(queueId));
            backlog += decision.progress().lag(group, name, queueId, first(decision, topic, queueId), end);
        }
        decision.discarded(DiscardReason.GROUP_DELETED, backlog);
        return backlog;
    }

    private static long count(Decision decision, String group, Topic topic, int queueId, long end) {
        if (group.equals(Names.MQTT_GROUP)) {
            return 0; // each session counts for itself
        }
        long committed = decision.progress().get(group, topic.name(), queueId);
        return end - Math.max(first(decision, topic, queueId), committed);
    }

    static long first(Decision decision, Topic topic, int queueId) {
        return Math.max(
                decision.minOffset(topic.queueNo(queueId)),
                decision.state().firstOffsets().get(topic.name(), queueId));
    }
}
