package io.ternmq.admin.common;

import java.util.Locale;

/** Why an acknowledged message is not delivered. {@code docs/reference/metrics.md} explains each reason. */
public enum DiscardReason {
    RETENTION,
    DEAD_LETTER_RETENTION,
    PURGED,
    TOPIC_DELETED,
    GROUP_DELETED,
    TRANSACTION_UNDECIDED,
    UNDELIVERABLE,
    UNREADABLE,
    MQTT_NOT_AUTHORIZED,
    MQTT_QUEUE_FULL,
    MQTT_SLOW_SUBSCRIBER,
    MQTT_TOO_LARGE,
    MQTT_MESSAGE_EXPIRED,
    MQTT_MESSAGE_DELETED,
    MQTT_SESSION_EXPIRED,
    MQTT_SESSION_DELETED,
    MQTT_DISCONNECTED;

    /** Returns the value of the metric's label. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
