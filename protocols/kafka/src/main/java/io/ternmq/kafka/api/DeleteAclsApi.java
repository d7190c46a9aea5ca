package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Removes the access control entries that match filters. */
public interface DeleteAclsApi {
    Api<Request, Response> API = new Api<>(31, "DeleteAcls", 0, 3, 2, Request.class, Response.class);

    record Request(List<DescribeAclsApi.Request> filters) {}

    record Response(int throttleTimeMs, List<FilterResult> filterResults) {}

    record FilterResult(
            KafkaError errorCode, @NullSince(0) @Nullable String errorMessage, List<Match> matchingAcls) {}

    record Match(
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            byte resourceType,
            String resourceName,
            @Since(1) @Absent(3) byte patternType,
            String principal,
            String host,
            byte operation,
            byte permissionType) {}
}
