package io.ternmq.shard.record;

import org.jspecify.annotations.Nullable;

/**
 * Makes the timer at this offset of this slot the job of a key.
 *
 * @param id the hash of the job key
 * @param sinceMs the time of the send that found no job pending, from which the longest wait counts
 * @param messageId the hash under which the deduplication window has the job's id; null if it has not, or if the
 *     feature level could not store it
 */
public record JobPlaced(
        String topic,
        MessageId id,
        int slot,
        long offset,
        long dueMs,
        long sinceMs,
        @Nullable MessageId messageId) implements JobRecord {
    static final int KIND = 48;
    static final int KIND_WITH_MESSAGE_ID = 51;

    @Override
    public int kind() {
        return messageId == null ? KIND : KIND_WITH_MESSAGE_ID;
    }

    @Override
    public void encode(RecordOutput out) {
        id.encode(out.string(topic));
        out.intValue(slot).longValue(offset).longValue(dueMs).longValue(sinceMs);
        if (messageId != null) {
            messageId.encode(out);
        }
    }

    public static JobPlaced decode(RecordInput in, boolean hasMessageId) {
        return new JobPlaced(
                in.string(),
                MessageId.decode(in),
                in.intValue(),
                in.longValue(),
                in.longValue(),
                in.longValue(),
                hasMessageId ? MessageId.decode(in) : null);
    }

    public JobPlaced movedTo(int newSlot, long newOffset, long newDueMs) {
        return new JobPlaced(topic, id, newSlot, newOffset, newDueMs, sinceMs, messageId);
    }

    public JobEnded ended() {
        return new JobEnded(topic, id);
    }
}
