package io.ternmq.shard.record;

/**
 * Cancels a timer.
 *
 * @param slot the queue id in the timer topic
 * @param offset the timer's offset in that queue
 * @param topic the destination topic
 */
public record TimerCancelled(int slot, long offset, String topic) implements TimerRecord {
    static final int KIND = 24;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(slot).longValue(offset).string(topic);
    }
}
