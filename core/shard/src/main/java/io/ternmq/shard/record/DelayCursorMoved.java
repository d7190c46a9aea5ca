package io.ternmq.shard.record;

/**
 * A delay level's messages before this offset were delivered. Written in the same log entry as the delivered copies of
 * those messages.
 */
public record DelayCursorMoved(int level, long offset) implements ControlRecord {
    static final int KIND = 7;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(level).longValue(offset);
    }
}
