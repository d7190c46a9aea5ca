package io.ternmq.mqtt.session;

import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.tail.CrossShardBridges;
import io.ternmq.shard.memory.MemoryAccount;

/**
 * The services shared by all sessions.
 *
 * @param mqttContext the broker context
 * @param limits the session limits
 * @param store persists sessions
 * @param memory accounts for the memory held for subscribers
 * @param cache holds the messages being delivered
 * @param bridges bridge peer shards to shared subscriptions
 * @param topicIds detects messages of deleted topics
 */
record SessionContext(
        MqttContext mqttContext,
        SessionLimits limits,
        MqttSessionStore store,
        DeliveryMemory memory,
        ApplicationMessageCache cache,
        CrossShardBridges bridges,
        TopicIds topicIds) {
    MemoryAccount account() {
        return mqttContext.broker().memory();
    }
}
