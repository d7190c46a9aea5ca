package io.ternmq.shard.record;

/**
 * Sets the delivery high-water mark of a leased queue. After a crash, messages below the mark that no later record
 * covers are assumed to be in flight.
 *
 * @param handedOut the mark, plus individually recorded leases such as redeliveries; its next offset applies only if
 *     the queue has no earlier state
 */
public record HandOutMarked(QueueLeaseState handedOut) implements LeaseRecord {
    static final int KIND = 26;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public String group() {
        return handedOut.group();
    }

    @Override
    public void encode(RecordOutput out) {
        handedOut.encode(out);
    }

    static HandOutMarked decode(RecordInput in) {
        return new HandOutMarked(QueueLeaseState.decode(in));
    }
}
