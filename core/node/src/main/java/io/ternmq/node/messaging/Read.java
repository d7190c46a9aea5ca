package io.ternmq.node.messaging;

import io.ternmq.broker.receive.OffsetReadRequest;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.partition.EpochHistory;

/**
 * The parameters of a client's read by offset. The client's {@link Profile} supplies the limits and the remaining
 * options.
 */
public final class Read {
    private final Profile profile;
    private final String group;
    private final TopicSubscription subscription;
    private final int queueId;
    private final long offset;
    private int epoch = EpochHistory.NO_EPOCH;
    private int count = 1;
    private int bytes;
    private long waitMs;
    private boolean readsUncommitted;
    private long committed = OffsetReadRequest.NOTHING_COMMITTED;

    /** Creates a read of one message that does not wait. */
    public Read(Profile profile, String group, TopicSubscription subscription, int queueId, long offset) {
        this.profile = profile;
        this.group = group;
        this.subscription = subscription;
        this.queueId = queueId;
        this.offset = offset;
        this.bytes = profile.readBytesMax;
    }

    public Read count(int requested) {
        count = Math.max(1, Math.min(requested, profile.readCountMax));
        return this;
    }

    /** Sets the limit on the total size. A single message may exceed it. */
    public Read bytes(int requested) {
        bytes = Math.max(1, Math.min(requested, profile.readBytesMax));
        return this;
    }

    public Read waitMs(long requested) {
        waitMs = profile.cappedWaitMs(requested);
        return this;
    }

    /** Sets the epoch in which the reader reached the offset. If offsets were reused since, it is sent back to them. */
    public Read epoch(int readerEpoch) {
        epoch = readerEpoch;
        return this;
    }

    /** Also commits this offset for the group. */
    public Read commit(long committedOffset) {
        committed = committedOffset;
        return this;
    }

    Read uncommitted(boolean isIncluded) {
        readsUncommitted = isIncluded;
        return this;
    }

    OffsetReadRequest toRequest() {
        return new OffsetReadRequest(
                group,
                subscription.topic(),
                queueId,
                subscription,
                profile.tags == Profile.Tags.EXACT,
                offset,
                epoch,
                count,
                bytes,
                waitMs,
                committed,
                readsUncommitted);
    }
}
