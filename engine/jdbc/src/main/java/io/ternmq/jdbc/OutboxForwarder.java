package io.ternmq.jdbc;

import io.ternmq.BatchHandler;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a {@link JdbcOutbox}'s envelopes to the target. A batch has one ordering key. An outage is retried without end, and
 * a message that the target rejects becomes a dead letter. Thread-safe.
 */
final class OutboxForwarder implements BatchHandler {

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
        int next = 0;
        try {
            if (!sendTogether(envelopes)) {
                for (; next < envelopes.size(); next++) {
                    forward(envelopes.get(next));
                }
            }
        } catch (UnavailableException | OutcomeUnknownException | ClosedException e) {
            if (outage.getAndSet(e.toString()) == null) {
                LOG.warn("Failed to relay the outbox, retrying: {}", e.toString());
            }
            throw new PartlyHandledException(Map.of(envelopes.get(next).id(), new RetryLaterException(RETRY_DELAY)));
        } catch (RuntimeException e) {
            throw new PartlyHandledException(Map.of(envelopes.get(next).id(), e));
        }
        if (outage.getAndSet(null) != null) {
            LOG.info("The outbox is relayed again");
        }
    }

    /** Returns false, with nothing sent, if the messages must be sent one by one. */
    private boolean sendTogether(List<ReceivedMessage> envelopes) {
        if (envelopes.size() == 1
                || envelopes.stream()
                        .anyMatch(each -> OutboxEnvelopes.recallHandle(each).isPresent())) {
            return false;
        }
        try {
            List<Message> messages =
                    envelopes.stream().map(OutboxEnvelopes::unwrap).toList();
            if (messages.stream().map(Message::routingKey).distinct().count() > 1) {
                return false; // their hashes collide
            }
            target.send(messages);
            return true;
        } catch (InvalidRequestException | UnsupportedException | IllegalArgumentException rejected) {
            return false;
        }
    }

    private void forward(ReceivedMessage envelope) {
        OutboxEnvelopes.recallHandle(envelope)
                .ifPresentOrElse(
                        handle -> target.recall(OutboxEnvelopes.topic(envelope), handle),
                        () -> target.send(OutboxEnvelopes.unwrap(envelope)));
    }
}
