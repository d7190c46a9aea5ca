package io.ternmq.kafka.produce;

import io.ternmq.kafka.api.ProduceApi.PartitionResponse;
import io.ternmq.kafka.api.ProduceApi.RecordError;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.batch.BatchLayout;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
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

    boolean isTransactional() {
        return records.limit() >= BatchLayout.RECORDS
                && records.get(BatchLayout.MAGIC) == 2
                && (records.getShort(BatchLayout.ATTRIBUTES) & BatchLayout.TRANSACTIONAL) != 0;
    }

    void succeed(long baseOffset, long appendTimeMs) {
        result.accept(
                new PartitionResponse(partition, KafkaError.NONE, baseOffset, appendTimeMs, NONE, List.of(), null));
    }

    void fail(KafkaError error, @Nullable String detail) {
        result.accept(failed(partition, error, detail));
    }

    void fail(InvalidBatchException invalid) {
        KafkaError error = switch (invalid.reason()) {
            case MALFORMED -> KafkaError.INVALID_RECORD;
            case TIMESTAMP -> KafkaError.INVALID_TIMESTAMP;
            case CHECKSUM -> KafkaError.CORRUPT_MESSAGE;
            case TOO_LARGE -> KafkaError.MESSAGE_TOO_LARGE;
            case UNSUPPORTED_FORMAT -> KafkaError.UNSUPPORTED_FOR_MESSAGE_FORMAT;
            case UNSUPPORTED_COMPRESSION -> KafkaError.UNSUPPORTED_COMPRESSION_TYPE;
        };
        List<RecordError> faults = invalid.faults().stream()
                .map(fault -> new RecordError(fault.index(), shortened(fault.problem())))
                .toList();
        result.accept(
                new PartitionResponse(partition, error, NONE, NONE, NONE, faults, shortened(invalid.getMessage())));
    }

    void fail(RejectedException failure) {
        // UNKNOWN_PRODUCER_ID is fatal for several clients.  The retry is then accepted.
        boolean needsRetry = failure.errorCode() == ErrorCode.UNKNOWN_PRODUCER && !isRetry;
        fail(
                needsRetry ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.ofPartition(failure.errorCode()),
                failure.detail());
    }

    static PartitionResponse failed(int partition, KafkaError error, @Nullable String detail) {
        // Without a start offset, Java's producer would repeat the batch instead of beginning a new epoch.
        long startOffset = error == KafkaError.UNKNOWN_PRODUCER_ID ? 0 : NONE;
        return new PartitionResponse(partition, error, NONE, NONE, startOffset, List.of(), shortened(detail));
    }

    private static @Nullable String shortened(@Nullable String detail) {
        return detail == null ? null : detail.substring(0, Math.min(detail.length(), MESSAGE_CHARS_MAX));
    }
}
