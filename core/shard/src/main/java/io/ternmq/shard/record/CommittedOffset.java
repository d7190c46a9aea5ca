package io.ternmq.shard.record;

/**
 * The next offset that a group will consume from a queue.
 *
 * @param leaderEpoch what a Kafka consumer has committed with the offset, or {@link #NO_EPOCH}. Only feature level 5
 *     can store one.
 */
public record CommittedOffset(String group, String topic, int queueId, long offset, int leaderEpoch) {
    public static final int NO_EPOCH = -1;

    public CommittedOffset(String group, String topic, int queueId, long offset) {
        this(group, topic, queueId, offset, NO_EPOCH);
    }

    /** Returns whether both offsets are of the same group and topic. */
    public boolean hasNamesOf(CommittedOffset other) {
        return group.equals(other.group) && topic.equals(other.topic);
    }
}
