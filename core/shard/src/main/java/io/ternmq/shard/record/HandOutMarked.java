package io.ternmq.shard.record;

/**
 * Sets the delivery high-water mark of a leased queue: the offset up to which messages may have been delivered. After a
 * crash, messages below that offset are assumed to be in flight, unless a later record gives their actual state.
 *
 * @param handedOut the new mark, plus the leases that are recorded individually, such as redeliveries. Its
 *     {@code nextOffset} is used only if the queue has no lease state yet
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
