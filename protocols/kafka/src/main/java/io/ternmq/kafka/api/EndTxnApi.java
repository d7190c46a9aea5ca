package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Since;

/** Commits or aborts a transaction. */
public interface EndTxnApi {
    Api<Request, Response> API = new Api<>(26, "EndTxn", 0, 5, 3, Request.class, Response.class);

    record Request(String transactionalId, long producerId, short producerEpoch, boolean committed) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @Since(5) @Absent(-1) long producerId,
            @Since(5) @Absent(-1) short producerEpoch) {}
}
