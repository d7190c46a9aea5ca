package io.ternmq.shard.record;

/**
 * An offset range in the queue of one time slot has no pending timers left. Each timer in the range was delivered, was
 * cancelled, or was copied elsewhere in the same log entry as this record.
 *
 * @param slot the queue id in the timer topic
 * @param from the first offset, inclusive
 * @param to the end offset, exclusive
 */
public record TimersMoved(int slot, long from, long to) implements TimerRecord {
    static final int KIND = 22;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(slot).longValue(from).longValue(to);
    }
}
