package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the access control entries that match a filter. */
public interface DescribeAclsApi {
    Api<Request, Response> API = new Api<>(29, "DescribeAcls", 0, 3, 2, Request.class, Response.class);

    record Request(
            byte resourceTypeFilter,
            @NullSince(0) @Nullable String resourceNameFilter,
            @Since(1) @Absent(3) byte patternTypeFilter,
            @NullSince(0) @Nullable String principalFilter,
            @NullSince(0) @Nullable String hostFilter,
            byte operation,
            byte permissionType) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            List<Resource> resources) {}

    record Resource(
            byte resourceType,
            String resourceName,
            @Since(1) @Absent(3) byte patternType,
            List<Acl> acls) {}

    record Acl(String principal, String host, byte operation, byte permissionType) {}
}
