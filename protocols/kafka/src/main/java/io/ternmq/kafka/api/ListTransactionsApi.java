package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the transactional ids that a broker coordinates. */
public interface ListTransactionsApi {
    Api<Request, Response> API = new Api<>(66, "ListTransactions", 0, 2, 0, Request.class, Response.class);

    record Request(
            List<String> stateFilters,
            List<Long> producerIdFilters,
            @Since(1) @Absent(-1) long durationFilter,
            @Since(2) @NullSince(2) @Nullable String transactionalIdPattern) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            List<String> unknownStateFilters,
            List<Listed> transactionStates) {}

    record Listed(String transactionalId, long producerId, String transactionState) {}
}
