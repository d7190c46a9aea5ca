package io.ternmq.shard.record;

/** Retention has deleted a range of the log, after copying all that was live in it. No queue's start changes. */
public record LogFreed(long begin, long end) implements ControlRecord {
    public static final int KIND = 38;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(begin).longValue(end);
    }
}
