package io.ternmq.mqtt.session;

import io.ternmq.admin.WireName;

/**
 * A subscription and its MQTT options.
 *
 * @param qos the maximum QoS, 0 to 2
 * @param identifier the Subscription Identifier; 0 for none
 */
@WireName("MqttSessionStore.Sub")
public record SubscriptionOptions(
        String filter,
        int qos,
        @WireName("nl") boolean isNoLocal,
        @WireName("rap") boolean isRetainAsPublished,
        @WireName("id") int identifier) {}
