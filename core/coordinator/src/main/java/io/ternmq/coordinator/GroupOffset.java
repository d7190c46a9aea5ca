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

    public static GroupOffset none(String topic, int partition) {
        return new GroupOffset(topic, partition, -1, -1, "");
    }
}
