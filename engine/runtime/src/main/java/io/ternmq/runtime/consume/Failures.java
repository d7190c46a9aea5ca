package io.ternmq.runtime.consume;

import io.ternmq.PartlyHandledException;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Maps a handler's exception to a retry delay or to dead-lettering. */
final class Failures {

    /** Sentinel delay: dead-letter the message instead of retrying it. */
    static final Duration NEVER = Duration.ofMillis(-1);

    private Failures() {}

    /**
     * Passes each message of a call that has thrown to one of the actions.
     *
     * @param skipped gets those that wait for a failed one, and so count as not handled
     */
    static <T> void settle(
            List<T> messages,
            Function<T, StoredMessage> stored,
            Ordering ordering,
            Throwable failure,
            BiConsumer<T, Throwable> failed,
            Consumer<T> skipped,
            Consumer<T> handled) {
        Set<String> stoppedKeys = new HashSet<>();
        for (T each : messages) {
            StoredMessage message = stored.apply(each);
            String key = ordering == Ordering.KEYS ? message.orderingKey() : "";
            Optional<Throwable> cause = of(message, failure);
            if (cause.isPresent()) {
                failed.accept(each, cause.get());
                stoppedKeys.add(key);
            } else if (ordering.covers(key) && stoppedKeys.contains(key)) {
                skipped.accept(each);
            } else {
                handled.accept(each);
            }
        }
    }

    /** Returns the failure of one message in a batch, or empty if that message was handled successfully. */
    static Optional<Throwable> of(StoredMessage message, Throwable failure) {
        return failure instanceof PartlyHandledException partly ? partly.failureOf(message.id()) : Optional.of(failure);
    }

    /** Returns the retry delay, or {@link #NEVER}. */
    static Duration delay(Retry retry, int attempt, Throwable failure) {
        if (failure instanceof RetryLaterException later) {
            return later.delay();
        }
        return retry.endsAfter(attempt, failure) ? NEVER : retry.delayAfter(attempt);
    }
}
