package io.ternmq.mqtt.session;

/**
 * A requested subscription.
 *
 * @param filter a valid topic filter
 * @param qos the maximum QoS, 0 to 2
 * @param isNoLocal the No Local option
 * @param isRetainAsPublished the Retain As Published option
 * @param retainHandling the Retain Handling option
 * @param identifier the Subscription Identifier; 0 for none
 */
public record SubscriptionRequest(
        String filter,
        int qos,
        boolean isNoLocal,
        boolean isRetainAsPublished,
        RetainHandling retainHandling,
        int identifier) {
    /** When retained messages are sent to a subscriber. */
    public enum RetainHandling {
        /** On every SUBSCRIBE. */
        ALWAYS,
        /** Only if the subscription is new. */
        WHEN_NEW,
        NEVER
    }

    MqttSessionStore.Options options() {
        return new MqttSessionStore.Options(filter, qos, isNoLocal, isRetainAsPublished, identifier);
    }
}
