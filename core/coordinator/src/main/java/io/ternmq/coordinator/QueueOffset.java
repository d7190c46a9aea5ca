package io.ternmq.coordinator;

import io.ternmq.protocol.member.OffsetMetadata;
import org.jspecify.annotations.Nullable;

/** A {@link GroupOffset} as the partition's shard knows it. */
public record QueueOffset(String topic, int queueId, long offset, int leaderEpoch, String metadata) {
    public static QueueOffset of(GroupOffset offset, int queueId) {
        return new QueueOffset(offset.topic(), queueId, offset.offset(), offset.leaderEpoch(), offset.metadata());
    }

    /** Drops an epoch that the partition has not reached, such as another cluster's. A Java client would wait for it. */
    QueueOffset withEpochUpTo(int currentEpoch) {
        return leaderEpoch <= currentEpoch ? this : new QueueOffset(topic, queueId, offset, -1, metadata);
    }

    GroupOffset inPartition(int partition) {
        return new GroupOffset(topic, partition, offset, leaderEpoch, metadata);
    }

    /** Returns the row that stores the metadata; null if there is none. */
    @Nullable
    OffsetMetadata toRow() {
        return leaderEpoch < 0 && metadata.isEmpty() ? null : new OffsetMetadata(offset, leaderEpoch, metadata);
    }

    /** The row is ignored if it describes another offset, because a commit of another protocol is still buffered. */
    static QueueOffset ofRow(String topic, int queueId, long offset, @Nullable OffsetMetadata row) {
        if (row == null || row.offset() != offset) {
            return new QueueOffset(topic, queueId, offset, -1, "");
        }
        return new QueueOffset(topic, queueId, offset, row.leaderEpoch(), row.metadata());
    }
}
