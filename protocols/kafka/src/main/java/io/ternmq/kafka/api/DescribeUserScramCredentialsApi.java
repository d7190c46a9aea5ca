package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the SCRAM mechanisms of users. */
public interface DescribeUserScramCredentialsApi {
    Api<Request, Response> API = new Api<>(50, "DescribeUserScramCredentials", 0, 0, 0, Request.class, Response.class);

    record Request(@NullSince(0) @Nullable List<UserName> users) {}

    record UserName(String name) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            List<Result> results) {}

    record Result(
            String user,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            List<CredentialInfo> credentialInfos) {}

    record CredentialInfo(byte mechanism, int iterations) {}
}
