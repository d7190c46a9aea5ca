package io.ternmq.remoting.connection;

import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A server-to-client request. Immutable. */
public final class ClientCall {
    /** The timeout for the client's response. */
    public static final long RESPONSE_TIMEOUT_MS = 5_000;

    private final int code;
    private final Map<String, String> fields;
    private final byte[] body;

    /**
     * Creates a request.
     *
     * @param code one of {@link io.ternmq.protocol.remoting.RequestCode}
     * @param body may be empty; must not be modified afterwards
     */
    public ClientCall(int code, Map<String, String> fields, byte[] body) {
        this.code = code;
        this.fields = Map.copyOf(fields);
        this.body = body;
    }

    int code() {
        return code;
    }

    Map<String, String> fields() {
        return fields;
    }

    byte[] body() {
        return body;
    }

    /** Called once with the result of a call, on the event loop of the client's connection. */
    @FunctionalInterface
    public interface ResponseListener {
        /**
         * Receives the response.
         *
         * @param response valid until this method returns; null on timeout or disconnect
         */
        void onComplete(@Nullable RemotingFrame response);
    }
}
