package io.ternmq.pubsub;

import io.ternmq.admin.WireName;
import io.ternmq.protocol.legacy.LegacyFlag;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.legacy.RetainedRefText;

/**
 * The location of a retained message. It is stored in the shard that holds the message.
 *
 * @param location see {@link MessageLocation}
 * @param topicId see {@link TopicDirectory}
 */
public record RetainedRef(long location, int topicId) {
    /** By MQTT topic name. */
    public static final StateType<Stored> ROWS =
            StateType.of(StateKind.MQTT_RETAINED, Stored.class, new RetainedRefText());

    /** The topic id of data stored by a version without topic ids. */
    public static final int LEGACY_ID = -2;

    /** The topic id of a tombstone. */
    private static final int DELETED_ID = -3;

    /**
     * The key of a marker entry. The marker says that a shard's references to retained messages may have moved to
     * on-disk pages in the metadata shard. Such a shard writes a tombstone when it removes a retained message. The
     * tombstone hides the on-disk reference until that reference is removed too.
     */
    public static final StateKey<Boolean> PAGED_ROW = StateType.of(
                    StateKind.MQTT_RETAINED_PAGED, Boolean.class, new LegacyFlag("1"))
            .key();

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
