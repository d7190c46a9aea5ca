package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.mqtt.TopicFilter;

/** One subscription of a session. Compared by identity in the filter tree. */
final class Subscriber {
    private final MqttSession mqttSession;

    private final MqttSessionStore.Options options;

    Subscriber(MqttSession mqttSession, MqttSessionStore.Options options) {
        this.mqttSession = mqttSession;
        this.options = options;
    }

    private static boolean isShared(MqttSessionStore.Options options) {
        return options.filter().startsWith(SharedFilter.PREFIX);
    }

    boolean isShared() {
        return isShared(options);
    }

    MqttSession session() {
        return mqttSession;
    }

    /**
     * Returns the topic filter. It is parsed on each call, because keeping the parsed form would double the size of a
     * subscription.
     */
    TopicFilter filter() {
        return isShared() ? SharedFilter.of(options.filter()).filter() : TopicFilter.of(options.filter());
    }

    MqttSessionStore.Options options() {
        return options;
    }
}
