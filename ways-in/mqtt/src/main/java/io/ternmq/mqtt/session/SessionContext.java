package io.ternmq.mqtt.session;

import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.SharedFeeds;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.memory.PublicationCache;

/**
 * What all sessions share.
 *
 * @param access the broker
 * @param limits of each session
 * @param rows stores sessions
 * @param memory charges what is held for subscribers
 * @param cache has the bodies of messages being delivered
 * @param feeds bring shared subscriptions the messages of other shards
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
