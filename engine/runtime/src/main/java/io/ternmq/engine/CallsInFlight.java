package io.ternmq.engine;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The calls in flight that a shutdown should wait for. Thread-safe. */
public final class CallsInFlight {

    private final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public void add(CompletableFuture<?> call) {
        if (!call.isDone()) {
            calls.add(call);
            var _ = call.whenComplete((result, failure) -> calls.remove(call));
        }
    }

    /** Completes when the present calls have ended, or else after so much real time. */
    public CompletableFuture<Void> ended(long timeoutMs) {
        return Futures.ended(calls, timeoutMs);
    }
}
