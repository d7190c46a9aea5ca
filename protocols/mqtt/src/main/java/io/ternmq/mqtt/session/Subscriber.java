package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.mqtt.TopicFilter;

/** One subscription of a session. Compared by identity in the filter tree. */
final class Subscriber {
    private final MqttSession session;

    private final SubscriptionOptions options;

    Subscriber(MqttSession session, SubscriptionOptions options) {
        this.session = session;
        this.options = options;
    }

    boolean isShared() {
        return options.filter().startsWith(SharedFilter.PREFIX);
    }

    MqttSession session() {
        return session;
    }

    /**
     * Returns the topic filter. It is parsed on each call, because keeping the parsed form would double the size of a
     * subscription.
     */
    TopicFilter filter() {
        return isShared() ? SharedFilter.of(options.filter()).filter() : TopicFilter.of(options.filter());
    }

    SubscriptionOptions options() {
        return options;
    }
}
