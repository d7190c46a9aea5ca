package io.ternmq.shard.record;

/** A level's delayed messages before this offset were delivered. Written in the same entry as their copies. */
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
