package io.ternmq.jdbc;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.PartlyHandledException;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.engine.Futures;
import io.ternmq.engine.MultiKeyHandler;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a {@link JdbcOutbox}'s envelopes to the target. The ordering keys of a batch are sent concurrently, and so share
 * requests. An outage is retried without end, and a message that the target rejects becomes a dead letter. Thread-safe.
 */
final class OutboxForwarder implements MultiKeyHandler {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxForwarder.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    static final Retry RETRY = Retry.every(RETRY_DELAY)
            .attempts(Integer.MAX_VALUE)
            .deadLetterOn(InvalidRequestException.class)
            .deadLetterOn(UnsupportedException.class)
            .deadLetterOn(IllegalArgumentException.class);

    private final Producer target;
    private final AtomicReference<@Nullable String> outage = new AtomicReference<>();

    OutboxForwarder(Producer target) {
        this.target = target;
    }

    /** Returns why the last send has failed; empty if it has not. */
    Optional<String> outage() {
        return Optional.ofNullable(outage.get());
    }

    @Override
    public void handle(List<ReceivedMessage> envelopes) {
        Map<List<Object>, List<ReceivedMessage>> byKey = new LinkedHashMap<>();
        for (ReceivedMessage each : envelopes) {
            byKey.computeIfAbsent(List.of(each.partition(), each.orderingGroup()), key -> new ArrayList<>())
                    .add(each);
        }
        List<List<ReceivedMessage>> runs = List.copyOf(byKey.values());
        List<CompletableFuture<Boolean>> sends =
                runs.stream().map(this::sendTogether).toList();
        Map<String, Throwable> failures = new HashMap<>();
        for (int i = 0; i < runs.size(); i++) {
            finish(runs.get(i), sends.get(i), failures);
        }
        if (!failures.isEmpty()) {
            throw new PartlyHandledException(failures);
        }
        if (outage.getAndSet(null) != null) {
            LOG.info("The outbox is relayed again");
        }
    }

    /** Waits for the send of one key's envelopes, and adds their first failure. A rejected list is halved. */
    private void finish(List<ReceivedMessage> run, CompletableFuture<Boolean> send, Map<String, Throwable> failures) {
        int next = 0;
        try {
            if (isSent(send)) {
                return;
            }
            for (int size = run.size() / 2; next < run.size(); ) {
                if (size <= 1) {
                    forward(run.get(next));
                    next++;
                } else if (isSent(sendTogether(run.subList(next, Math.min(run.size(), next + size))))) {
                    next += size;
                } else {
                    size /= 2;
                }
            }
        } catch (UnavailableException | OutcomeUnknownException | ClosedException e) {
            if (outage.getAndSet(e.toString()) == null) {
                LOG.warn("Failed to relay the outbox, retrying: {}", e.toString());
            }
            failures.put(run.get(next).id(), new RetryLaterException(RETRY_DELAY));
        } catch (RuntimeException e) {
            failures.put(run.get(next).id(), e);
        }
    }

    private static boolean isSent(CompletableFuture<Boolean> send) {
        try {
            return Awaiting.get(send);
        } catch (InvalidRequestException | UnsupportedException | IllegalArgumentException rejected) {
            return false;
        }
    }

    /** Completes with false, with nothing sent, if the messages cannot form one list. */
    private CompletableFuture<Boolean> sendTogether(List<ReceivedMessage> run) {
        if (run.stream().anyMatch(each -> OutboxEnvelopes.recallHandle(each).isPresent())) {
            return CompletableFuture.completedFuture(false);
        }
        return Futures.of(() -> {
            List<Message> messages = run.stream().map(OutboxEnvelopes::unwrap).toList();
            if (messages.size() == 1) {
                return target.sendAsync(messages.get(0)).thenApply(receipt -> true);
            }
            boolean hashesCollide =
                    messages.stream().map(Message::routingKey).distinct().count() > 1;
            return hashesCollide
                    ? CompletableFuture.completedFuture(false)
                    : target.sendAsync(messages).thenApply(receipts -> true);
        });
    }

    private void forward(ReceivedMessage envelope) {
        OutboxEnvelopes.recallHandle(envelope)
                .ifPresentOrElse(
                        handle -> target.recall(OutboxEnvelopes.topic(envelope), handle),
                        () -> target.send(OutboxEnvelopes.unwrap(envelope)));
    }
}
