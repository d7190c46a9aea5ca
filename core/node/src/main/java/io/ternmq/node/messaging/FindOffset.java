package io.ternmq.node.messaging;

import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.receive.TimestampSearches;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.request.Callback;

/**
 * Finds an offset of one partition.
 *
 * @param queueId the partition's number within the shard
 * @param timestampMs applies to {@link Target#TIMESTAMP}
 * @param readsUncommitted whether the partition ends at its high watermark, and not at its last stable offset
 */
public record FindOffset(String topic, int queueId, Target target, long timestampMs, boolean readsUncommitted)
        implements ShardRequest<FindOffset.Found> {
    public FindOffset(String topic, int queueId, Target target, long timestampMs) {
        this(topic, queueId, target, timestampMs, false);
    }

    /** A timestamp is the one that the producer has given the message. */
    public enum Target {
        /** The log start offset, which compaction does not move. */
        FIRST,
        /** The offset after the last readable message. */
        END,
        /** The first message whose timestamp is at least the given one. */
        TIMESTAMP,
        /** The first message with the greatest timestamp. */
        MAX_TIMESTAMP,
        /** The high watermark, and never from a deposed leader. Only for a partition that has epochs. */
        CONFIRMED_END
    }

    /**
     * @param offset {@link Messaging#NONE} if no message matches
     * @param timestampMs that message's; {@link Messaging#NONE} unless the target is a timestamp
     * @param epochs the partition's
     */
    public record Found(long offset, long timestampMs, EpochHistory epochs) {}

    @Override
    public void execute(LocalShard shard, Client client, Callback<Found> callback) {
        Offsets offsets = BrokerServices.of(shard).consume.offsets();
        Offsets.Range range = offsets.range(client, topic, queueId);
        long end = range.end() + (readsUncommitted ? range.unstableCount() : 0);
        EpochHistory epochs = offsets.epochs(client, topic, queueId);
        Callback<TimestampSearches.Match> matched = callback.after(match -> callback.onSuccess(
                readsUncommitted || match.offset() < end
                        ? new Found(match.offset(), match.timestampMs(), epochs)
                        : new Found(Messaging.NONE, Messaging.NONE, epochs)));
        switch (target) {
            case FIRST -> callback.onSuccess(new Found(offsets.start(client, topic, queueId), Messaging.NONE, epochs));
            case END -> callback.onSuccess(new Found(end, Messaging.NONE, epochs));
            case CONFIRMED_END ->
                offsets.confirmedEnd(
                        client,
                        topic,
                        queueId,
                        callback.after(confirmed -> callback.onSuccess(new Found(confirmed, Messaging.NONE, epochs))));
            case TIMESTAMP -> offsets.ofTimestamp(client, topic, queueId, timestampMs, matched);
            case MAX_TIMESTAMP -> offsets.ofMaxTimestamp(client, topic, queueId, matched);
        }
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
