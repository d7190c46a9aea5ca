package io.ternmq.shard.record;

/**
 * Records the new position of a half message that was copied to the end of the log, so that retention does not delete
 * it. The same command wrote the copy.
 */
public record HalfCarried(long id, long position) implements HalfMessageChange {
    static final int KIND = 18;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(id).longValue(position);
    }
}
