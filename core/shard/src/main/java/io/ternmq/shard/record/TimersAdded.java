package io.ternmq.shard.record;

/**
 * Timed messages were stored in the same entry.
 *
 * @param topic their destination topic
 */
public record TimersAdded(String topic, int count) implements TimerRecord {
    static final int KIND = 20;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(topic).intValue(count);
    }
}
