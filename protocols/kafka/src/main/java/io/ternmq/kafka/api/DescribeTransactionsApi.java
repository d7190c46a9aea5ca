package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import java.util.List;

/** Describes transactional ids. */
public interface DescribeTransactionsApi {
    Api<Request, Response> API = new Api<>(65, "DescribeTransactions", 0, 0, 0, Request.class, Response.class);

    record Request(List<String> transactionalIds) {}

    record Response(int throttleTimeMs, List<Described> transactionStates) {}

    record Described(
            KafkaError errorCode,
            String transactionalId,
            String transactionState,
            int transactionTimeoutMs,
            long transactionStartTimeMs,
            long producerId,
            short producerEpoch,
            List<TopicData> topics) {}

    record TopicData(String topic, List<Integer> partitions) {}
}
