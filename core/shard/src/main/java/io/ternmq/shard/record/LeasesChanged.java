package io.ternmq.shard.record;

import java.util.List;

/**
 * The changes to a group's leases in a queue since the last record for that queue.
 *
 * @param standing the new offsets, and only the new or changed in-flight messages
 * @param closed offsets that an earlier record listed as in flight and that are now closed
 */
public record LeasesChanged(QueueLeaseState standing, List<Long> closed) implements LeaseRecord {
    static final int KIND = 28;

    public LeasesChanged {
        closed = List.copyOf(closed);
    }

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
        out.intValue(closed.size());
        closed.forEach(out::longValue);
    }

    static LeasesChanged decode(RecordInput in) {
        QueueLeaseState standing = QueueLeaseState.decode(in);
        int count = in.count(Long.BYTES);
        Long[] closed = new Long[count];
        for (int i = 0; i < count; i++) {
            closed[i] = in.longValue();
        }
        return new LeasesChanged(standing, List.of(closed));
    }
}
