package io.ternmq.protocol.message;

import io.ternmq.protocol.naming.Names;
import org.jspecify.annotations.Nullable;

/**
 * The rule for messages that expire. Such a message has the property {@link PropertyNames#EXPIRES_AT_MS}. If a group
 * leases it at or after that time, it becomes a dead letter of that group instead of reaching the consumer.
 *
 * <p>A dead letter keeps the property, so that operators see it. It has no effect on the consumers of a dead-letter
 * topic, and a redrive removes it.
 */
public final class MessageExpiry {
    /** The expiry time of a message that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The reason in the dead letter of an expired message. */
    public static final String FAILURE = "the message expired before it was handled";

    /** The field of a topic's route with which a server announces that it lets messages expire. */
    public static final String ROUTE_FIELD = "messageExpiry";

    /** The field of a topic's route with the server's time, by which clients decide what has expired. */
    public static final String TIME_FIELD = "serverTimeMs";

    private MessageExpiry() {}

    /** Returns the epoch milliseconds in the property's value; {@link #NEVER} if it is missing or malformed. */
    public static long expiresAtMs(@Nullable String value) {
        return timeMs(value, NEVER);
    }

    /** Returns the record's expiry time. Only the properties of a record that has one are read. */
    public static long expiresAtMs(MessageRecord record) {
        return isSet(record.sysFlag()) ? expiresAtMs(record.property(PropertyNames.EXPIRES_AT_MS)) : NEVER;
    }

    /** Returns whether a record with these flags has an expiry time. */
    public static boolean isSet(int sysFlag) {
        return (sysFlag & SysFlag.EXPIRES) != 0;
    }

    /** @param subscribedTopic the topic that the consumer has asked for, also if the message is a retry */
    public static boolean hasExpired(long expiresAtMs, String subscribedTopic, long nowMs) {
        return expiresAtMs <= nowMs && !Names.isDeadLetterTopic(subscribedTopic);
    }

    /** @throws MalformedMessageException unless a sender's value of the property is a time */
    public static void check(String value) {
        if (timeMs(value, -1) < 0) {
            throw new MalformedMessageException(
                    PropertyNames.EXPIRES_AT_MS, "'" + value + "'", "milliseconds since 1970");
        }
    }

    /**
     * Returns when a message's time to live begins: when the message is due at the latest.
     *
     * @param waitMsMax a keyed job's longest wait, or 0
     */
    public static long startMs(long wantedMs, long nowMs, long waitMsMax) {
        return waitMsMax == 0 ? wantedMs : Math.min(wantedMs, nowMs + waitMsMax);
    }

    /** {@link MessageProperties} would do this, but cannot be loaded without Agrona, which a database queue lacks. */
    private static long timeMs(@Nullable String value, long otherwise) {
        try {
            return value == null ? otherwise : Long.parseLong(value);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
