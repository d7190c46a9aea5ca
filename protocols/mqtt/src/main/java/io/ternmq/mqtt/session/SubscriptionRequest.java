package io.ternmq.mqtt.session;

/**
 * A requested subscription.
 *
 * @param filter a valid topic filter
 * @param qos the maximum QoS, 0 to 2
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
        ALWAYS,
        WHEN_NEW,
        NEVER
    }

    SubscriptionOptions options() {
        return new SubscriptionOptions(filter, qos, isNoLocal, isRetainAsPublished, identifier);
    }
}
