package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * The identity headers that a client sends with each call.
 *
 * @param clientId the client id; empty if missing
 * @param language the client's programming language; empty if missing
 * @param signature the credentials; null if missing
 */
public record ClientHeaders(
        String clientId, String language, @Nullable HeaderSignature signature) {
    private static final Metadata.Key<String> CLIENT_ID = key("x-mq-client-id");
    private static final Metadata.Key<String> LANGUAGE = key("x-mq-language");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> DATE_TIME = key("x-mq-date-time");

    public static ClientHeaders read(Metadata headers) {
        String authorization = headers.get(AUTHORIZATION);
        return new ClientHeaders(
                orEmpty(headers.get(CLIENT_ID)),
                orEmpty(headers.get(LANGUAGE)),
                authorization == null ? null : HeaderSignature.parse(authorization, orEmpty(headers.get(DATE_TIME))));
    }

    /** @throws CallRejectedException if the client id is missing */
    public void check() {
        if (clientId.isBlank()) {
            throw new CallRejectedException(Code.CLIENT_ID_REQUIRED, "client id cannot be empty");
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
