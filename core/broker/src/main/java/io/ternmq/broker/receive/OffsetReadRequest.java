package io.ternmq.broker.receive;

import io.ternmq.protocol.member.TopicSubscription;

/**
 * A request to read by offset.
 *
 * @param isExact whether to compare tags and not only their hashes, for clients that do not filter again
 * @param epoch the partition's epoch when the reader reached the offset; negative if it is unknown
 * @param bytesMax the size limit, which a single message may exceed
 * @param waitMs the long-poll timeout; 0 to return immediately
 * @param committed a piggybacked offset commit, or {@link #NOTHING_COMMITTED}
 * @param readsUncommitted whether to include open and aborted transactions; only with markers and without a wait
 */
public record OffsetReadRequest(
        String group,
        String topic,
        int queueId,
        TopicSubscription subscription,
        boolean isExact,
        long offset,
        int epoch,
        int countMax,
        int bytesMax,
        long waitMs,
        long committed,
        boolean readsUncommitted) {
    public static final long NOTHING_COMMITTED = -1;
}
