package io.ternmq.shard.record;

/**
 * Makes the timer at this offset of this slot the job of a key.
 *
 * @param id the hash of the job key
 * @param sinceMs the time of the send that found no job pending, from which the longest wait counts
 */
public record JobPlaced(String topic, MessageId id, int slot, long offset, long dueMs, long sinceMs)
        implements JobRecord {
    static final int KIND = 48;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        id.encode(out.string(topic));
        out.intValue(slot).longValue(offset).longValue(dueMs).longValue(sinceMs);
    }

    public static JobPlaced decode(RecordInput in) {
        return new JobPlaced(
                in.string(), MessageId.decode(in), in.intValue(), in.longValue(), in.longValue(), in.longValue());
    }

    public JobPlaced movedTo(int newSlot, long newOffset, long newDueMs) {
        return new JobPlaced(topic, id, newSlot, newOffset, newDueMs, sinceMs);
    }

    public JobEnded ended() {
        return new JobEnded(topic, id);
    }
}
