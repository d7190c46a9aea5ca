package io.ternmq.shard.record;

/** Removes the deduplication entry of a recalled message, so that its id may be sent again. */
public record FirstSendForgotten(String topic, MessageId id) implements FirstSendChange {
    static final int KIND = 30;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(topic);
        id.encode(out);
    }

    static FirstSendForgotten decode(RecordInput in) {
        return new FirstSendForgotten(in.string(), MessageId.decode(in));
    }
}
