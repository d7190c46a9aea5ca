package io.ternmq.shard.record;

/** Deletes a group's offsets on one topic, or on all topics if {@code topic} is empty. */
public record OffsetsDeleted(String group, String topic) implements ControlRecord {
    static final int KIND = 6;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(group).string(topic);
    }
}
