package io.ternmq.client.lease;

import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.LeasedMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The pending long polls of one topic. There is at most one poll per broker. This limits the number of messages that
 * can arrive while no receive call is waiting. Thread-safe.
 */
final class Polls {

    private final Map<String, CompletableFuture<Boolean>> byBroker = new ConcurrentHashMap<>();

    /**
     * A pending long poll.
     *
     * @param hasMessages completes with whether the poll returned messages, after those messages have been buffered
     * @param isJoined whether the poll was started by another receive
     */
    record Poll(CompletableFuture<Boolean> hasMessages, boolean isJoined) {}

    /**
     * Joins the broker's pending poll, or starts one.
     *
     * @param request sends the request
     * @param buffer buffers the messages
     */
    Poll join(
            String broker,
            Supplier<CompletableFuture<List<LeasedMessage>>> request,
            Consumer<List<LeasedMessage>> buffer) {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        CompletableFuture<Boolean> existing = byBroker.putIfAbsent(broker, created);
        if (existing != null) {
            return new Poll(existing, true);
        }
        CompletableFuture<?> _ = request.get().whenComplete((received, failure) -> {
            if (failure == null) {
                // Buffer the messages before removing the poll, so that a receive either joins the poll or finds them.
                buffer.accept(received);
            }
            byBroker.remove(broker, created);
            if (failure == null) {
                created.complete(!received.isEmpty());
            } else {
                created.completeExceptionally(WireErrors.cause(failure));
            }
        });
        return new Poll(created, false);
    }
}
