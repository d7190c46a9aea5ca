package io.ternmq.grpc.client;

import apache.rocketmq.v2.TelemetryCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands sent to one client that await a response. Confined to the event loop. */
final class PendingQuestions {
    /** Further commands fail immediately. */
    static final int COUNT_MAX = 64;
    static final long ANSWER_MS_MAX = 10_000;

    private final Map<String, Consumer<@Nullable TelemetryCommand>> byNonce = new HashMap<>();
    private long lastNonce;

    /**
     * Registers a callback and returns the nonce that will identify the response, or null if too many commands are
     * pending.
     */
    @Nullable
    String expect(Consumer<@Nullable TelemetryCommand> answer) {
        if (byNonce.size() >= COUNT_MAX) {
            return null;
        }
        lastNonce++;
        String nonce = Long.toString(lastNonce);
        byNonce.put(nonce, answer);
        return nonce;
    }

    /** Completes a pending command, with null if there is no response. An unknown nonce is ignored. */
    void answered(String nonce, @Nullable TelemetryCommand command) {
        Consumer<@Nullable TelemetryCommand> answer = byNonce.remove(nonce);
        if (answer != null) {
            answer.accept(command);
        }
    }

    void giveUpAll() {
        for (String nonce : List.copyOf(byNonce.keySet())) {
            answered(nonce, null);
        }
    }
}
