package io.ternmq.coordinator;

import io.ternmq.protocol.member.OffsetMetadata;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.state.ShardState;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A {@link GroupOffset} as the partition's shard knows it. */
public record QueueOffset(String topic, int queueId, long offset, int leaderEpoch, String metadata) {
    private static final long EARLIEST = -2;

    public static QueueOffset of(GroupOffset offset, int queueId) {
        return new QueueOffset(offset.topic(), queueId, offset.offset(), offset.leaderEpoch(), offset.metadata());
    }

    /** Drops an epoch that the partition has not reached, such as another cluster's. A Java client would wait for it. */
    QueueOffset withEpochUpTo(int currentEpoch) {
        return leaderEpoch <= currentEpoch ? this : new QueueOffset(topic, queueId, offset, -1, metadata);
    }

    /** Resolves -2, which Kafka's tools commit to mean the partition's start. */
    QueueOffset resolved(LongSupplier firstOffset) {
        return offset == EARLIEST ? new QueueOffset(topic, queueId, firstOffset.getAsLong(), -1, metadata) : this;
    }

    GroupOffset inPartition(int partition) {
        return new GroupOffset(topic, partition, offset, leaderEpoch, metadata);
    }

    CommittedOffset toCommitted(String group) {
        return new CommittedOffset(
                group, topic, queueId, offset, leaderEpoch >= 0 ? leaderEpoch : CommittedOffset.NO_EPOCH);
    }

    /** Returns the row for what {@link #toCommitted} cannot hold; null if there is nothing. */
    @Nullable
    OffsetMetadata toRow() {
        return metadata.isEmpty() ? null : new OffsetMetadata(offset, leaderEpoch, metadata);
    }

    /**
     * Returns the group's offset with what was committed with it. That is ignored if it belongs to another offset,
     * because a commit of another protocol is still buffered.
     */
    static QueueOffset stored(ShardState state, String group, String topic, int queueId, long offset) {
        OffsetMetadata row = state.table().get(OffsetMetadata.key(group, topic, queueId));
        if (row != null && row.offset() == offset) {
            return new QueueOffset(topic, queueId, offset, row.leaderEpoch(), row.metadata());
        }
        int epoch = state.progress().get(group, topic, queueId) == offset
                ? state.progress().leaderEpoch(group, topic, queueId)
                : CommittedOffset.NO_EPOCH;
        return new QueueOffset(topic, queueId, offset, epoch, "");
    }
}
