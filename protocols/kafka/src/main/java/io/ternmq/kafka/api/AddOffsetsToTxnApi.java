package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;

/** Announces that a transaction will commit a group's offsets. */
public interface AddOffsetsToTxnApi {
    Api<Request, Response> API = new Api<>(25, "AddOffsetsToTxn", 0, 4, 3, Request.class, Response.class);

    record Request(String transactionalId, long producerId, short producerEpoch, String groupId) {}

    record Response(int throttleTimeMs, KafkaError errorCode) {}
}
