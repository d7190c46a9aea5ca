package io.ternmq.pubsub;

import io.ternmq.admin.WireName;

/**
 * The location of a retained message. It is stored in the shard that holds the message.
 *
 * @param location see {@link MessageLocation}
 * @param topicId see {@link TopicDirectory}
 */
public record RetainedRef(long location, int topicId) {

    /** The topic id of data stored by a version without topic ids. */
    public static final int LEGACY_ID = -2;

    /** The topic id of a tombstone. */
    private static final int DELETED_ID = -3;

    /** A reference within its shard. The stored names are short, because there may be very many. */
    @WireName("Ref")
    public record Stored(
            @WireName("at") long position,
            @WireName("topic") int topicId) {
        RetainedRef in(int shard) {
            return new RetainedRef(MessageLocation.of(shard, position), topicId);
        }
    }

    public RetainedRef tombstone() {
        return new RetainedRef(location, DELETED_ID);
    }

    public boolean isTombstone() {
        return topicId == DELETED_ID;
    }

    public int shard() {
        return MessageLocation.shard(location);
    }

    Stored stored() {
        return new Stored(MessageLocation.position(location), topicId);
    }
}
