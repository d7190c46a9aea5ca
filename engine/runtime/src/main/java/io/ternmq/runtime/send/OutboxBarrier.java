package io.ternmq.runtime.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.UnavailableException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps direct sends behind the committed messages of their keys that still wait in the outbox. Thread-safe.
 *
 * @param callbacks completes the futures that the application gets
 */
record OutboxBarrier(TransactionOutbox outbox, Duration timeout, Executor callbacks) {

    /** Blocks until the messages may be sent. */
    void await(List<OutgoingMessage> messages) {
        CompletableFuture<Void> relayed = outbox.whenRelayed(messages, timeout);
        if (relayed == null) {
            return;
        }
        try {
            Awaiting.get(relayed, timeout);
        } catch (OutcomeUnknownException timeoutOrInterrupt) { // nothing was sent, so the outcome is known
            relayed.cancel(false);
            throw notSent(messages, timeoutOrInterrupt.getCause());
        }
    }

    /** Starts a send once the messages may be sent, in the order of the calls for each key. */
    <T> CompletableFuture<T> then(List<OutgoingMessage> messages, Supplier<CompletableFuture<T>> send) {
        CompletableFuture<Void> turn = turn(messages);
        if (turn == null) {
            return send.get();
        }
        var result = new CompletableFuture<T>();
        var _ = turn.thenCompose(_ -> send.get())
                .whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                result.complete(value);
                            } else {
                                result.completeExceptionally(Awaiting.cause(failure));
                            }
                        },
                        callbacks);
        return result;
    }

    private @Nullable CompletableFuture<Void> turn(List<OutgoingMessage> messages) {
        CompletableFuture<Void> relayed;
        try {
            relayed = outbox.whenRelayed(messages, timeout);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return relayed == null
                ? null
                : relayed.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                                failure instanceof TimeoutException ? notSent(messages, failure) : failure));
    }

    private UnavailableException notSent(List<OutgoingMessage> messages, @Nullable Throwable cause) {
        return new UnavailableException(
                "not sent to '" + messages.getFirst().message().topic() + "' within " + timeout
                        + ", because earlier messages with its key may still wait in the outbox;"
                        + " see 'tern outbox status'",
                cause);
    }
}
