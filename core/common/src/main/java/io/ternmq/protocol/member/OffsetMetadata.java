package io.ternmq.protocol.member;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;

/** What a Kafka consumer has committed with an offset. The partition's shard stores it. */
public record OffsetMetadata(long offset, int leaderEpoch, String metadata) {
    private static final StateType<OffsetMetadata> TYPE = StateType.of(StateKind.OFFSET_METADATA, OffsetMetadata.class);

    public static StateKey<OffsetMetadata> key(String group, String topic, int queueId) {
        return TYPE.key(group, topic, Integer.toString(queueId));
    }
}
