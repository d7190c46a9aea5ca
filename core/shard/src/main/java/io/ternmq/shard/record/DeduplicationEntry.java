package io.ternmq.shard.record;

/**
 * Where the first message with an id was stored; returned to producers that send a duplicate.
 *
 * @param queueId the destination queue
 * @param offset the offset in the queue where it was stored
 * @param position the log position
 * @param sentMs the store time, in epoch milliseconds
 * @param dueMs the delivery time, or 0 if there is none
 */
public record DeduplicationEntry(MessageId id, int queueId, long offset, long position, long sentMs, long dueMs) {
    public static final int BYTES = 6 * Long.BYTES + Integer.BYTES;

    public void encode(RecordOutput out) {
        id.encode(out);
        out.intValue(queueId)
                .longValue(offset)
                .longValue(position)
                .longValue(sentMs)
                .longValue(dueMs);
    }

    public static DeduplicationEntry decode(RecordInput in) {
        return new DeduplicationEntry(
                MessageId.decode(in), in.intValue(), in.longValue(), in.longValue(), in.longValue(), in.longValue());
    }
}
