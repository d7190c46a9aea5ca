package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import java.util.List;

/** Adds partitions to a transaction. Only Kafka's brokers send the later versions. */
public interface AddPartitionsToTxnApi {
    Api<Request, Response> API = new Api<>(24, "AddPartitionsToTxn", 0, 3, 3, Request.class, Response.class);

    record Request(
            String v3AndBelowTransactionalId,
            long v3AndBelowProducerId,
            short v3AndBelowProducerEpoch,
            List<WantedTopic> v3AndBelowTopics) {}

    record WantedTopic(String name, List<Integer> partitions) {}

    record Response(int throttleTimeMs, List<TopicResult> resultsByTopicV3AndBelow) {}

    record TopicResult(String name, List<PartitionResult> resultsByPartition) {}

    record PartitionResult(int partitionIndex, KafkaError partitionErrorCode) {}
}
