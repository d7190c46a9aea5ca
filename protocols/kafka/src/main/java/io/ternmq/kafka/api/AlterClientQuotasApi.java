package io.ternmq.kafka.api;

import io.ternmq.kafka.api.DescribeClientQuotasApi.Entity;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets and removes the quotas of users, client ids and addresses. */
public interface AlterClientQuotasApi {
    Api<Request, Response> API = new Api<>(49, "AlterClientQuotas", 0, 1, 1, Request.class, Response.class);

    record Request(List<Entry> entries, boolean validateOnly) {}

    record Entry(List<Entity> entity, List<Operation> ops) {}

    record Operation(String key, double value, boolean remove) {}

    record Response(int throttleTimeMs, List<Result> entries) {}

    record Result(
            KafkaError errorCode, @NullSince(0) @Nullable String errorMessage, List<Entity> entity) {}
}
