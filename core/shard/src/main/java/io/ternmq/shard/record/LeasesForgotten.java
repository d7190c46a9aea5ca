package io.ternmq.shard.record;

/** Discards a group's leases in a queue after an offset reset. */
public record LeasesForgotten(String group, String topic, int queueId) implements LeaseRecord {
    static final int KIND = 27;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(group).string(topic).intValue(queueId);
    }

    static LeasesForgotten decode(RecordInput in) {
        return new LeasesForgotten(in.string(), in.string(), in.intValue());
    }
}
