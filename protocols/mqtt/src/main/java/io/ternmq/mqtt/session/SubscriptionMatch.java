package io.ternmq.mqtt.session;

import java.util.Arrays;

/** The combined subscription options for one message, when one or more filters of a session match it. */
final class SubscriptionMatch {
    private static final int[] NONE = {};

    private int qos;
    private boolean isRetainAsPublished;
    private int[] identifiers = NONE;

    void add(SubscriptionOptions options) {
        qos = Math.max(qos, options.qos());
        isRetainAsPublished |= options.isRetainAsPublished();
        if (options.identifier() > 0) {
            identifiers = Arrays.copyOf(identifiers, identifiers.length + 1);
            identifiers[identifiers.length - 1] = options.identifier();
        }
    }

    MqttDelivery delivery(long location, int topicId, int messageQos, boolean isRetained) {
        return MqttDelivery.of(
                location, topicId, Math.min(qos, messageQos), isRetainAsPublished && isRetained, identifiers);
    }
}
