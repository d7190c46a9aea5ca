package io.ternmq.node.messaging;

import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.receive.TimestampSearches;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/**
 * Finds an offset of one partition.
 *
 * @param queueId the partition's number within the shard
 * @param timestampMs applies to {@link Target#TIMESTAMP}
 */
public record FindOffset(String topic, int queueId, Target target, long timestampMs)
        implements ShardRequest<FindOffset.Found> {

    /** A timestamp is the one that the producer has given the message. */
    public enum Target {
        /** The log start offset, which compaction does not move. */
        FIRST,
        /** The offset that the next message will get. */
        END,
        /** The first message whose timestamp is at least the given one. */
        TIMESTAMP,
        /** The first message with the greatest timestamp. */
        MAX_TIMESTAMP
    }

    /**
     * @param offset {@link Messaging#NONE} if no message matches
     * @param timestampMs that message's; {@link Messaging#NONE} unless the target is a timestamp
     */
    public record Found(long offset, long timestampMs) {}

    @Override
    public void execute(LocalShard shard, Client client, Callback<Found> callback) {
        Offsets offsets = BrokerServices.of(shard).consume.offsets();
        Offsets.Range range = offsets.range(client, topic, queueId);
        Callback<TimestampSearches.Match> matched =
                callback.after(match -> callback.onSuccess(new Found(match.offset(), match.timestampMs())));
        switch (target) {
            case FIRST -> callback.onSuccess(new Found(offsets.start(client, topic, queueId), Messaging.NONE));
            case END -> callback.onSuccess(new Found(range.end(), Messaging.NONE));
            case TIMESTAMP -> offsets.ofTimestamp(client, topic, queueId, timestampMs, matched);
            case MAX_TIMESTAMP -> offsets.ofMaxTimestamp(client, topic, queueId, matched);
        }
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
