package io.ternmq.shard.record;

/** Retention advanced the start of the log to this position. */
public record LogTrimmed(long position) implements ControlRecord {
    static final int KIND = 8;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(position);
    }
}
