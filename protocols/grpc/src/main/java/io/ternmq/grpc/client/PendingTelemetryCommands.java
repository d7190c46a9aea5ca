package io.ternmq.grpc.client;

import apache.rocketmq.v2.TelemetryCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands sent to one client that await a response. Confined to the event loop. */
final class PendingTelemetryCommands {
    /** The maximum number of pending commands. Further commands fail immediately. */
    static final int COUNT_MAX = 64;

    static final long RESPONSE_TIMEOUT_MS = 10_000;

    private final Map<String, Consumer<@Nullable TelemetryCommand>> byNonce = new HashMap<>();
    private long lastNonce;

    /**
     * Registers a callback and returns the nonce that will identify the response, or null if too many commands are
     * pending.
     */
    @Nullable
    String register(Consumer<@Nullable TelemetryCommand> callback) {
        if (byNonce.size() >= COUNT_MAX) {
            return null;
        }
        lastNonce++;
        String nonce = Long.toString(lastNonce);
        byNonce.put(nonce, callback);
        return nonce;
    }

    /** Completes a pending command, with null if there is no response. An unknown nonce is ignored. */
    void complete(String nonce, @Nullable TelemetryCommand command) {
        Consumer<@Nullable TelemetryCommand> callback = byNonce.remove(nonce);
        if (callback != null) {
            callback.accept(command);
        }
    }

    void failAll() {
        for (String nonce : List.copyOf(byNonce.keySet())) {
            complete(nonce, null);
        }
    }
}
