package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the idempotent and transactional producers of partitions. */
public interface DescribeProducersApi {
    Api<Request, Response> API = new Api<>(61, "DescribeProducers", 0, 0, 0, Request.class, Response.class);

    record Request(List<WantedTopic> topics) {}

    record WantedTopic(String name, List<Integer> partitionIndexes) {}

    record Response(int throttleTimeMs, List<TopicResult> topics) {}

    record TopicResult(String name, List<PartitionResult> partitions) {}

    record PartitionResult(
            int partitionIndex,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            List<Described> activeProducers) {}

    record Described(
            long producerId,
            int producerEpoch,
            int lastSequence,
            long lastTimestamp,
            int coordinatorEpoch,
            long currentTxnStartOffset) {}
}
