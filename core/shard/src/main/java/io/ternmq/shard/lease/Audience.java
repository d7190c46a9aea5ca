package io.ternmq.shard.lease;

import org.jspecify.annotations.Nullable;

/**
 * The consumers of a group that may receive a message. A lane is a named canary lane; consumers without a lane are
 * base consumers.
 *
 * @param topic restricts the message to consumers of this topic; null for no restriction
 * @param lane restricts the message to consumers of this lane, or to base consumers while the lane has no consumers;
 *     empty for base consumers only; null until the message has been read
 */
record Audience(@Nullable String topic, @Nullable String lane) {
    /** The message has not been read yet. */
    static final Audience UNREAD = new Audience(null, null);

    /** The audience of a message without a canary lane. */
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
