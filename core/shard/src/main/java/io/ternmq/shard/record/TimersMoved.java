package io.ternmq.shard.record;

/**
 * A range of a slot's queue has no pending timers left: each was delivered, cancelled, or copied elsewhere by the same
 * entry.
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
