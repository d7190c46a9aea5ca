package io.ternmq.coordinator;

/**
 * A committed offset.
 *
 * @param partition numbered across shards
 * @param offset negative for none
 * @param leaderEpoch as the client has committed it; negative for none
 * @param metadata as the client has committed it
 */
public record GroupOffset(String topic, int partition, long offset, int leaderEpoch, String metadata) {
    static final long UNSTABLE = -2;

    /** Returns whether the offset is withheld from its reader, because an open transaction may replace it. */
    public boolean isUnstable() {
        return offset == UNSTABLE;
    }

    public static GroupOffset none(String topic, int partition) {
        return new GroupOffset(topic, partition, -1, -1, "");
    }
}
