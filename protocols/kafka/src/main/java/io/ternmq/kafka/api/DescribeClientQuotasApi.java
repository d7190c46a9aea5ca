package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the quotas of users, client ids and addresses. */
public interface DescribeClientQuotasApi {
    Api<Request, Response> API = new Api<>(48, "DescribeClientQuotas", 0, 1, 1, Request.class, Response.class);

    record Request(List<Component> components, boolean strict) {}

    record Component(
            String entityType,
            byte matchType,
            @NullSince(0) @Nullable String match) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            @NullSince(0) @Nullable List<Quota> entries) {}

    record Quota(List<Entity> entity, List<Value> values) {}

    record Entity(String entityType, @NullSince(0) @Nullable String entityName) {}

    record Value(String key, double value) {}
}
