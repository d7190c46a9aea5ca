package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds access control entries. */
public interface CreateAclsApi {
    Api<Request, Response> API = new Api<>(30, "CreateAcls", 0, 3, 2, Request.class, Response.class);

    record Request(List<Creation> creations) {}

    record Creation(
            byte resourceType,
            String resourceName,
            @Since(1) @Absent(3) byte resourcePatternType,
            String principal,
            String host,
            byte operation,
            byte permissionType) {}

    record Response(int throttleTimeMs, List<Result> results) {}

    record Result(
            KafkaError errorCode, @NullSince(0) @Nullable String errorMessage) {}
}
