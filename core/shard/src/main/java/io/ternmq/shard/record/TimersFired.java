package io.ternmq.shard.record;

import java.util.ArrayList;
import java.util.List;

/**
 * Records how far delivery has got within the timing wheel's current second: all timers up to and including the given
 * one were delivered. The delivered messages are in the same log entry as this record.
 *
 * @param dueMs the last delivered timer's due time, in epoch milliseconds
 * @param offset the last delivered timer's offset in the timer queue for that second
 * @param topics the number of timers per destination topic
 */
public record TimersFired(long dueMs, long offset, List<TopicCount> topics) implements TimerRecord {
    static final int KIND = 21;
    private static final int COUNT_BYTES_MIN = 2 * Integer.BYTES;

    public TimersFired {
        topics = List.copyOf(topics);
    }

    public record TopicCount(String topic, int count) {}

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(dueMs).longValue(offset).intValue(topics.size());
        topics.forEach(row -> out.string(row.topic()).intValue(row.count()));
    }

    public static TimersFired decode(RecordInput in) {
        long dueMs = in.longValue();
        long offset = in.longValue();
        int count = in.count(COUNT_BYTES_MIN);
        List<TopicCount> topics = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            topics.add(new TopicCount(in.string(), in.intValue()));
        }
        return new TimersFired(dueMs, offset, topics);
    }
}
