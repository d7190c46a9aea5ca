package io.ternmq.remoting.connection;

import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A server-to-client request. Its body must not be modified afterwards. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ClientCall(int code, Map<String, String> fields, byte[] body) {
    static final long RESPONSE_TIMEOUT_MS = 5_000;

    public ClientCall {
        fields = Map.copyOf(fields);
    }

    /** Called once, on the event loop of the client's connection. */
    @FunctionalInterface
    public interface ResponseListener {
        /** @param response valid until this method returns; null on timeout or disconnect */
        void onComplete(@Nullable RemotingFrame response);
    }
}
