package io.ternmq.client.lease;

import io.ternmq.client.wire.Failures;
import io.ternmq.engine.LeasedMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The pending long polls of one topic, at most one per broker, which bounds the number of surplus messages.
 * Thread-safe.
 */
final class Polls {

    private final Map<String, CompletableFuture<Boolean>> byBroker = new ConcurrentHashMap<>();

    /**
     * A pending long poll.
     *
     * @param brought completes, after buffering, with whether it returned messages
     * @param isJoined whether another receive started it
     */
    record Poll(CompletableFuture<Boolean> brought, boolean isJoined) {}

    /**
     * Joins the broker's pending poll, or starts one.
     *
     * @param begin sends the request
     * @param keep buffers the messages
     */
    Poll join(
            String broker, Supplier<CompletableFuture<List<LeasedMessage>>> begin, Consumer<List<LeasedMessage>> keep) {
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        CompletableFuture<Boolean> known = byBroker.putIfAbsent(broker, mine);
        if (known != null) {
            return new Poll(known, true);
        }
        CompletableFuture<?> unused = begin.get().whenComplete((taken, failure) -> {
            byBroker.remove(broker, mine);
            if (failure == null) {
                keep.accept(taken);
                mine.complete(!taken.isEmpty());
            } else {
                mine.completeExceptionally(Failures.cause(failure));
            }
        });
        return new Poll(mine, false);
    }
}
