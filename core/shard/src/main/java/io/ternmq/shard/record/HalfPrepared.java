package io.ternmq.shard.record;

/** Adds a pending half message, which was stored by the command that wrote this record. */
public record HalfPrepared(HalfMessage message) implements HalfMessageChange {
    static final int KIND = 16;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        message.encode(out);
    }

    public static HalfPrepared decode(RecordInput in) {
        return new HalfPrepared(HalfMessage.decode(in));
    }
}
