package io.ternmq.mqtt.session;

import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.pubsub.PubSub;
import io.ternmq.shard.memory.MemoryAccount;

/**
 * The services shared by all sessions.
 *
 * @param pubSub the services of the node
 * @param messaging serves shared subscriptions
 * @param limits the session limits
 * @param store persists sessions
 * @param memory accounts for the memory held for subscribers
 * @param cache holds the messages being delivered
 * @param topicIds detects messages of deleted topics
 */
record SessionContext(
        PubSub pubSub,
        Messaging messaging,
        SessionLimits limits,
        MqttSessionStore store,
        DeliveryMemory memory,
        ApplicationMessageCache cache,

        TopicIds topicIds) {
    MemoryAccount account() {
        return pubSub.memory();
    }
}
