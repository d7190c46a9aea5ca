package io.ternmq.shard.record;

/** Advances the timer cursor: everything due before this epoch second was delivered. */
public record TimerHandMoved(long second) implements TimerRecord {
    static final int KIND = 23;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(second);
    }
}
