package io.ternmq.protocol.receive;

/**
 * The result of a read by offset.
 *
 * @param nextOffset the offset for the next read
 * @param minOffset the offset of the queue's oldest message
 * @param maxOffset the offset that the queue's next message will get
 */
public record OffsetReadResult(Kind kind, long nextOffset, long minOffset, long maxOffset) {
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
