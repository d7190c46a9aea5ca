package io.ternmq.shard.record;

/** Adds a deduplication entry for a message stored in the same log entry. */
public record FirstSendNoted(String topic, DeduplicationEntry first) implements FirstSendChange {
    static final int KIND = 29;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(topic);
        first.encode(out);
    }

    static FirstSendNoted decode(RecordInput in) {
        return new FirstSendNoted(in.string(), DeduplicationEntry.decode(in));
    }
}
