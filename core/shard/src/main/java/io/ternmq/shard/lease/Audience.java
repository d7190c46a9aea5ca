package io.ternmq.shard.lease;

import org.jspecify.annotations.Nullable;

/**
 * The consumers of a group that may receive a message.
 *
 * @param topic only consumers of this topic; null for all
 * @param lane only consumers of this lane, or base consumers while the lane has none; empty for the base; null until
 *     the message has been read
 */
record Audience(@Nullable String topic, @Nullable String lane) {
    /** The message has not been read yet. */
    static final Audience UNREAD = new Audience(null, null);

    /** No lane. */
    static final Audience BASE = new Audience(null, "");

    boolean isRead() {
        return lane != null;
    }

    boolean hasLane() {
        return lane != null && !lane.isEmpty();
    }

    Audience ofTopic(String newTopic) {
        return new Audience(newTopic, lane);
    }
}
