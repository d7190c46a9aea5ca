package io.ternmq.shard.record;

/** Deletes a consumer group's configuration. Its offsets are deleted by {@link OffsetsDeleted}. */
public record GroupDeleted(String group) implements ControlRecord {
    static final int KIND = 4;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(group);
    }
}
