package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.node.pubsub.MessageLocation;
import io.ternmq.node.pubsub.RetainedRef;
import io.ternmq.node.pubsub.TopicDirectory;

/** Detects messages of deleted topics. Deliveries and retained messages carry their {@linkplain TopicDirectory topic's id}. */
final class TopicIds {
    /** The topic exists only in another shard, so its deletion cannot be seen here. */
    private static final int UNTRACKED = Integer.MAX_VALUE;

    private final TopicDirectory topics;
    private final int legacyMax;

    /**
     * Creates the lookup.
     *
     * @param legacyMax the highest id that data without an id can belong to
     */
    TopicIds(TopicDirectory topics, int legacyMax) {
        this.topics = topics;
        this.legacyMax = legacyMax;
    }

    /** Returns the topic id for a message that has just been read. */
    int of(ApplicationMessage message) {
        int id = topics.id(message.brokerTopic());
        return id == TopicDirectory.NO_ID && MessageLocation.shard(message.location()) > 0 ? UNTRACKED : id;
    }

    /** Returns whether the message's topic was deleted, even if its name has been reused. */
    boolean isDeleted(String topicName, int id, long location) {
        int current = topics.id(topicName);
        if (current == TopicDirectory.NO_ID) {
            return id != UNTRACKED && (id != RetainedRef.LEGACY_ID || MessageLocation.shard(location) == 0);
        }
        // A peer shard's topic can reach the metadata shard after the upgrade without having been deleted.
        return id == RetainedRef.LEGACY_ID ? MessageLocation.shard(location) == 0 && current > legacyMax : current > id;
    }
}
