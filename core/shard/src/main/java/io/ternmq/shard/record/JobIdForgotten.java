package io.ternmq.shard.record;

/**
 * Removes the message id of a job that will never fire from the deduplication window.
 *
 * @param id that of the {@link JobDecided} to remove
 */
public record JobIdForgotten(String topic, MessageId id) implements JobRecord {
    static final int KIND = 52;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        id.encode(out.string(topic));
    }

    static JobIdForgotten decode(RecordInput in) {
        return new JobIdForgotten(in.string(), MessageId.decode(in));
    }
}
