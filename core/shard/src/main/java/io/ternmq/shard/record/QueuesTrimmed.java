package io.ternmq.shard.record;

import java.util.ArrayList;
import java.util.List;

/** Retention or a purge deleted the oldest messages of some of a topic's queues. */
public record QueuesTrimmed(String topic, List<First> queues) implements ControlRecord {
    static final int KIND = 56;

    private static final int ROW_BYTES = Integer.BYTES + Long.BYTES;

    public QueuesTrimmed {
        queues = List.copyOf(queues);
    }

    public record First(int queueId, long offset) {}

    @Override
    public int kind() {
        return KIND;
    }

    /** Returns a generous estimate of the record's size. */
    public long bytes() {
        return 1_024 + (long) ROW_BYTES * queues.size();
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(topic).intValue(queues.size());
        queues.forEach(queue -> out.intValue(queue.queueId()).longValue(queue.offset()));
    }

    public static QueuesTrimmed decode(RecordInput in) {
        String topic = in.string();
        List<First> queues = new ArrayList<>();
        for (int left = in.count(ROW_BYTES); left > 0; left--) {
            queues.add(new First(in.intValue(), in.longValue()));
        }
        return new QueuesTrimmed(topic, queues);
    }
}
