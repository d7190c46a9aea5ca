package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends record batches to partitions. */
public interface ProduceApi {

    /** Versions 0 to 2 carry a format that is rejected. They are listed because older librdkafka compresses only then. */
    Api<Request, Response> API = new Api<>(0, "Produce", 0, 12, 9, Request.class, Response.class);

    record Request(
            @Since(3) @NullSince(3) @Nullable String transactionalId,
            short acks,
            int timeoutMs,
            List<TopicData> topicData) {}

    record TopicData(String name, List<PartitionData> partitionData) {}

    record PartitionData(int index, @NullSince(0) @Nullable ByteBuffer records) {}

    record Response(List<TopicResponse> responses, @Since(1) int throttleTimeMs) {}

    record TopicResponse(String name, List<PartitionResponse> partitionResponses) {}

    record PartitionResponse(
            int index,
            KafkaError errorCode,
            long baseOffset,
            @Since(2) @Absent(-1) long logAppendTimeMs,
            @Since(5) @Absent(-1) long logStartOffset,
            @Since(8) List<RecordError> recordErrors,
            @Since(8) @NullSince(8) @Nullable String errorMessage) {}

    record RecordError(
            int batchIndex, @NullSince(0) @Nullable String batchIndexErrorMessage) {}
}
