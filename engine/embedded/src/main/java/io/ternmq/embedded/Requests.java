package io.ternmq.embedded;

import io.ternmq.RequestFailedException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.PendingRequests;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Request-reply calls that are waiting for a response. Both sides are in this process. Thread-safe. */
final class Requests implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
    private final PendingRequests waiting;
    private final AtomicLong number = new AtomicLong();

    Requests(EmbeddedTime time) {
        this.waiting = new PendingRequests(time::schedule);
    }

    /** @param send sends the message with these system properties */
    CompletableFuture<StoredMessage> request(
            OutgoingMessage message, Duration timeout, Function<Map<String, String>, CompletableFuture<Boolean>> send) {
        // add a unique suffix to an application-chosen id, because another request may use the same id
        String correlation = message.id() + (message.message().id().isPresent() ? "#" + number.incrementAndGet() : "");
        return waiting.request(
                correlation, timeout, () -> send.apply(Map.of(PropertyNames.CORRELATION_ID, correlation)));
    }

    private static String correlation(StoredMessage request) {
        return request.reserved().getOrDefault(PropertyNames.CORRELATION_ID, "");
    }

    void fail(StoredMessage request, String reason) {
        CompletableFuture<StoredMessage> response = waiting.find(correlation(request));
        if (response != null) {
            response.completeExceptionally(new RequestFailedException(reason));
        }
    }

    RequestState state(StoredMessage message) {
        String correlation = correlation(message);
        if (!correlation.equals(message.id()) && !correlation.startsWith(message.id() + '#')) {
            return RequestState.NOT_A_REQUEST;
        }
        return waiting.find(correlation) == null ? RequestState.EXPIRED : RequestState.PENDING;
    }

    void respond(StoredMessage request, byte[] body, Instant now) {
        CompletableFuture<StoredMessage> response = waiting.find(correlation(request));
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
                StoredFields.NONE));
    }

    @Override
    public void close() {
        waiting.close();
    }
}
