package io.ternmq.shard.record;

/** Frees a job key, because its timer has fired or was cancelled. */
public record JobEnded(String topic, MessageId id) implements JobRecord {
    static final int KIND = 49;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        id.encode(out.string(topic));
    }

    public static JobEnded decode(RecordInput in) {
        return new JobEnded(in.string(), MessageId.decode(in));
    }
}
