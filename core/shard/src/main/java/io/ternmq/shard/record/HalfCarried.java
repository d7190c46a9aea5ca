package io.ternmq.shard.record;

/** A half message was copied forward by the same command, ahead of retention. */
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
