package io.ternmq.mqtt.session;

import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.SharedFeeds;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.memory.PublicationCache;

/**
 * The services shared by all sessions.
 *
 * @param access the broker context
 * @param limits the session limits
 * @param rows persists sessions
 * @param memory accounts for the memory held for subscribers
 * @param cache holds the messages being delivered
 * @param feeds bridge peer shards to shared subscriptions
 * @param topicIds detects messages of deleted topics
 */
record SessionContext(
        Access access,
        SessionLimits limits,
        SessionRows rows,
        DeliveryMemory memory,
        PublicationCache cache,
        SharedFeeds feeds,
        TopicIds topicIds) {
    MemoryAccount account() {
        return access.broker().memory();
    }
}
