package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import org.jspecify.annotations.Nullable;

/** Gives an idempotent or transactional producer its id. */
public interface InitProducerIdApi {

    Api<Request, Response> API = new Api<>(22, "InitProducerId", 0, 5, 2, Request.class, Response.class);

    record Request(
            @NullSince(0) @Nullable String transactionalId,
            int transactionTimeoutMs,
            @Since(3) @Absent(-1) long producerId,
            @Since(3) @Absent(-1) short producerEpoch) {}

    record Response(int throttleTimeMs, KafkaError errorCode, long producerId, short producerEpoch) {}
}
