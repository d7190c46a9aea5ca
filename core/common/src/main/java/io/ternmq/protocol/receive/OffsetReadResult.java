package io.ternmq.protocol.receive;

import io.ternmq.protocol.partition.EpochHistory;

/**
 * The result of a read by offset.
 *
 * @param nextOffset the offset for the next read
 * @param minOffset the offset of the queue's oldest message
 * @param maxOffset the last stable offset; without an open transaction, the offset of the queue's next message
 * @param queueNo differs from that of every earlier queue in the shard, even of a deleted topic with the same name; or
 *     {@link #UNKNOWN_QUEUE}
 * @param epochs the queue's; {@link EpochHistory#NONE} if it has none, or was not read
 * @param unstableCount the number of offsets that open transactions hold back
 */
public record OffsetReadResult(
        Kind kind,
        long nextOffset,
        long minOffset,
        long maxOffset,
        int queueNo,
        EpochHistory epochs,
        long unstableCount) {

    public static final int UNKNOWN_QUEUE = -1;

    /** The field of a pull response that carries {@link #queueNo}, for TernMQ's client. */
    public static final String QUEUE_NO_FIELD = "queueNo";

    public OffsetReadResult(Kind kind, long nextOffset, long minOffset, long maxOffset) {
        this(kind, nextOffset, minOffset, maxOffset, UNKNOWN_QUEUE, EpochHistory.NONE, 0);
    }

    public long highWatermark() {
        return maxOffset + unstableCount;
    }

    /** Returns whether two results of one partition come from different topics, so that their offsets are unrelated. */
    public static boolean isRecreated(int queueNoBefore, int queueNo) {
        return queueNoBefore != queueNo && queueNoBefore != UNKNOWN_QUEUE && queueNo != UNKNOWN_QUEUE;
    }

    public enum Kind {
        FOUND,
        /** No message arrived before the timeout. */
        NOTHING,
        /**
         * Only filtered or already acknowledged messages were found. Returned immediately so that the group's offset
         * advances.
         */
        PASSED_OVER,
        /** The offset is outside the queue's range. */
        OUT_OF_RANGE
    }
}
