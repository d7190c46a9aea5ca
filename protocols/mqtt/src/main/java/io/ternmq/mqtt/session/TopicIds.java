package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.message.MessageLocation;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;

/**
 * Distinguishes a topic from a deleted one with the same name. A topic's id is the number of its first queue in the
 * metadata shard; these numbers increase and are never reused. Deliveries and retained messages carry their topic's
 * id.
 */
final class TopicIds {
    /** Stored by a version without topic ids. */
    static final int LEGACY = -2;

    private static final int DELETED = -1;

    /** The topic exists only in another shard, so its deletion cannot be seen here. */
    private static final int UNTRACKED = Integer.MAX_VALUE;

    private final Catalog catalog;
    private final int legacyMax;

    /**
     * Creates the lookup.
     *
     * @param legacyMax the highest id that data without an id can belong to
     */
    TopicIds(Catalog catalog, int legacyMax) {
        this.catalog = catalog;
        this.legacyMax = legacyMax;
    }

    static int of(Topic topic) {
        return topic.queueNo(0);
    }

    static int max(Catalog catalog) {
        return catalog.topics().stream().mapToInt(TopicIds::of).max().orElse(DELETED);
    }

    /** Returns the topic id for a message that has just been read. */
    int of(ApplicationMessage message) {
        Topic topic = catalog.topic(message.brokerTopic());
        if (topic != null) {
            return of(topic);
        }
        return MessageLocation.shard(message.location()) == 0 ? DELETED : UNTRACKED;
    }

    /** Returns whether the message's topic was deleted, even if its name has been reused. */
    boolean isDeleted(String topicName, int id, long location) {
        Topic topic = catalog.topic(topicName);
        if (topic == null) {
            return id != UNTRACKED && (id != LEGACY || MessageLocation.shard(location) == 0);
        }
        // A peer shard's topic can reach the metadata shard after the upgrade without having been deleted.
        return id == LEGACY ? MessageLocation.shard(location) == 0 && of(topic) > legacyMax : of(topic) > id;
    }
}
