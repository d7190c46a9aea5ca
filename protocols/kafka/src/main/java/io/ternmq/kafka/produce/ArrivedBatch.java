package io.ternmq.kafka.produce;

import io.ternmq.kafka.api.ProduceApi.PartitionResponse;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.record.ProducedBatch;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One partition's batch of a Produce request, as it has arrived.
 *
 * @param expectsResponse false with {@code acks=0}
 * @param isRetry see {@link RejectedBatches}
 * @param result called once, unless the connection closes
 */
record ArrivedBatch(
        TopicPartitions topic,
        int partition,
        ByteBuffer records,
        boolean expectsResponse,
        boolean isRetry,
        Consumer<PartitionResponse> result) {
    private static final int MESSAGE_CHARS_MAX = 1_000;
    private static final long NONE = -1;

    boolean isIdempotent() {
        return ProducedBatch.sequenceOf(records) != null;
    }

    void succeed(long baseOffset, long appendTimeMs) {
        result.accept(
                new PartitionResponse(partition, KafkaError.NONE, baseOffset, appendTimeMs, NONE, List.of(), null));
    }

    void fail(KafkaError error, @Nullable String detail) {
        result.accept(failed(partition, error, detail));
    }

    void fail(RejectedException failure) {
        // UNKNOWN_PRODUCER_ID is fatal for several clients. Only a leader of an earlier version rejects the retry too.
        boolean needsRetry = failure.errorCode() == ErrorCode.UNKNOWN_PRODUCER && !isRetry;
        fail(
                needsRetry ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.ofPartition(failure.errorCode()),
                failure.detail());
    }

    static PartitionResponse failed(int partition, KafkaError error, @Nullable String detail) {
        String message = detail == null ? null : detail.substring(0, Math.min(detail.length(), MESSAGE_CHARS_MAX));
        // Without a start offset, Java's producer would repeat the batch instead of beginning a new epoch.
        long startOffset = error == KafkaError.UNKNOWN_PRODUCER_ID ? 0 : NONE;
        return new PartitionResponse(partition, error, NONE, NONE, startOffset, List.of(), message);
    }
}
