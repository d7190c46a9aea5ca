package io.ternmq.embedded;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Request-reply calls that are waiting for a response. Both sides are in this process. Thread-safe. */
final class Requests implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
    private static final int WAITING_MAX = 100_000;

    private final EmbeddedTime time;
    private final ConcurrentHashMap<String, CompletableFuture<StoredMessage>> waiting = new ConcurrentHashMap<>();

    Requests(EmbeddedTime time) {
        this.time = time;
    }

    CompletableFuture<StoredMessage> waitFor(String correlationId, Duration timeout) {
        CompletableFuture<StoredMessage> response = new CompletableFuture<>();
        if (waiting.size() >= WAITING_MAX) {
            response.completeExceptionally(
                    new BusyException("requests: " + WAITING_MAX + " are waiting for a response (expected: fewer)"));
            return response;
        }
        waiting.put(correlationId, response);
        Scheduled end = time.schedule(
                timeout,
                () -> response.completeExceptionally(new OutcomeUnknownException("no response within " + timeout)));
        return response.whenComplete((message, failure) -> {
            end.cancel();
            waiting.remove(correlationId);
        });
    }

    void fail(String correlationId, Throwable failure) {
        CompletableFuture<StoredMessage> response = waiting.get(correlationId);
        if (response != null) {
            response.completeExceptionally(failure);
        }
    }

    RequestState state(StoredMessage message) {
        if (!message.origin().equals(message.id())) { // a request's correlation id is its message id
            return RequestState.NOT_A_REQUEST;
        }
        return waiting.containsKey(message.id()) ? RequestState.PENDING : RequestState.EXPIRED;
    }

    void respond(StoredMessage request, byte[] body, Instant now) {
        CompletableFuture<StoredMessage> response = waiting.get(request.id());
        if (response == null) {
            LOG.info("Dropped the response to request {}: its timeout has passed", request.id());
            return;
        }
        response.complete(new StoredMessage(
                request.partition(),
                request.offset(),
                request.id(),
                body,
                request.headers(),
                Map.of(),
                1,
                now,
                now,
                ""));
    }

    @Override
    public void close() {
        waiting.values()
                .forEach(response -> response.completeExceptionally(new ClosedException("the queue is closed")));
    }
}
