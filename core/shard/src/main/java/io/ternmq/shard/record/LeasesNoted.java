package io.ternmq.shard.record;

/** A full snapshot of a group's leases in a queue, replacing earlier state. */
public record LeasesNoted(QueueLeaseState standing) implements LeaseRecord {
    static final int KIND = 25;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public String group() {
        return standing.group();
    }

    @Override
    public void encode(RecordOutput out) {
        standing.encode(out);
    }

    public static LeasesNoted decode(RecordInput in) {
        return new LeasesNoted(QueueLeaseState.decode(in));
    }
}
