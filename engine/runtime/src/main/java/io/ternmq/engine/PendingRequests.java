package io.ternmq.engine;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.OutcomeUnknownException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests that await a response, by correlation id. Thread-safe. */
public final class PendingRequests implements AutoCloseable {
    private static final int WAITING_MAX = 100_000;

    private final Engine.Scheduler scheduler;
    private final Map<String, CompletableFuture<StoredMessage>> waiting = new ConcurrentHashMap<>();

    public PendingRequests(Engine.Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Registers a request and then sends it. The future completes with the response, or fails if the send does. */
    public <T> CompletableFuture<StoredMessage> request(
            String id, Duration timeout, Supplier<CompletableFuture<T>> send) {
        if (waiting.size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(
                    new BusyException("requests: " + WAITING_MAX + " are waiting for a response; retry later"));
        }
        CompletableFuture<StoredMessage> response = new CompletableFuture<>();
        waiting.put(id, response);
        Engine.Scheduled end = scheduler.schedule(
                timeout,
                () -> response.completeExceptionally(new OutcomeUnknownException("no response within " + timeout)));
        var _ = Futures.of(send).whenComplete((sent, failure) -> {
            if (failure != null) {
                response.completeExceptionally(failure);
            }
        });
        return response.whenComplete((message, failure) -> {
            end.cancel();
            waiting.remove(id);
        });
    }

    /** Returns the future that the response completes, or null if the caller no longer waits. */
    public @Nullable CompletableFuture<StoredMessage> find(String id) {
        return waiting.get(id);
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    @Override
    public void close() {
        waiting.values()
                .forEach(response -> response.completeExceptionally(new ClosedException("the queue is closed")));
    }
}
