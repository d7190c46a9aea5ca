package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets and removes the SCRAM credentials of users. */
public interface AlterUserScramCredentialsApi {
    Api<Request, Response> API = new Api<>(51, "AlterUserScramCredentials", 0, 0, 0, Request.class, Response.class);

    record Request(List<Deletion> deletions, List<Upsertion> upsertions) {}

    record Deletion(String name, byte mechanism) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Upsertion(String name, byte mechanism, int iterations, byte[] salt, byte[] saltedPassword) {}

    record Response(int throttleTimeMs, List<Result> results) {}

    record Result(
            String user,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage) {}
}
