package io.ternmq.shard.lease;

import org.jspecify.annotations.Nullable;

/**
 * The consumers of a group that may receive a message. Regular consumers are those without a canary lane.
 *
 * @param topic restricts the message to consumers of this topic; null for no restriction
 * @param lane the canary lane whose consumers get the message. While that lane has no consumers, regular consumers get
 *     it. Empty for regular consumers only; null until the message has been read
 */
record Audience(@Nullable String topic, @Nullable String lane, Declined declined) {
    /** A placeholder for a message that has not been read yet, so that its consumers are unknown. */
    static final Audience UNREAD = new Audience(null, null);

    /** Regular consumers, which receive the messages that have no canary lane. */
    static final Audience BASE = new Audience(null, "");

    Audience(@Nullable String topic, @Nullable String lane) {
        this(topic, lane, Declined.NONE);
    }

    boolean isRead() {
        return lane != null;
    }

    boolean hasLane() {
        return lane != null && !lane.isEmpty();
    }

    Audience ofTopic(String newTopic) {
        return new Audience(newTopic, lane, declined);
    }

    Audience without(Declined filter) {
        return new Audience(topic, lane, declined.and(filter));
    }
}
