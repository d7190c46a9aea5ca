package io.ternmq.shard.record;

/**
 * The command that wrote this record copied a half message to the end of the log, so that retention does not delete
 * it.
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
