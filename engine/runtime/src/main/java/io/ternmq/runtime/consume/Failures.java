package io.ternmq.runtime.consume;

import io.ternmq.PartlyHandledException;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import java.time.Duration;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Maps a handler's exception to a retry delay or to dead-lettering. */
final class Failures {

    /** Sentinel delay: dead-letter the message instead of retrying it. */
    static final Duration NEVER = Duration.ofMillis(-1);

    private Failures() {}

    /** What a consumer does with the messages of a call that has thrown. */
    interface Outcomes<T> {
        StoredMessage stored(T message);

        void handled(T message);

        /** The message counts as not handled, and loses no attempt. */
        void skipped(T message);

        void failed(T message, Throwable failure);

        /** Returns whether {@link #failed} may end the message's attempts. */
        boolean mayGiveUp(T message, Throwable failure);

        /** Calls the handler with this message alone, and settles it. Returns whether its key's next one may follow. */
        boolean tryAlone(T message);
    }

    /**
     * Passes each message of a call that has thrown to one of the outcomes. A message is never given up for a failure
     * that it shares with others, but tried alone. That adds one call for each message, even in an outage.
     */
    static <T> void settle(List<T> messages, Ordering ordering, Throwable failure, Outcomes<T> outcomes) {
        var shares = new IdentityHashMap<Throwable, Integer>();
        messages.forEach(each -> of(outcomes.stored(each), failure).ifPresent(it -> shares.merge(it, 1, Integer::sum)));
        Set<String> failedKeys = new HashSet<>(); // the handler has skipped their later messages
        Set<String> stoppedKeys = new HashSet<>(); // they have a message that will come again
        for (T each : messages) {
            StoredMessage message = outcomes.stored(each);
            String key = ordering == Ordering.KEYS ? message.orderingKey() : "";
            boolean isOrdered = ordering.covers(key);
            Throwable cause = of(message, failure).orElse(null);
            if (cause == null && !(isOrdered && failedKeys.contains(key))) {
                outcomes.handled(each);
                continue;
            }
            failedKeys.add(key);
            if (cause != null && (shares.getOrDefault(cause, 1) == 1 || !outcomes.mayGiveUp(each, cause))) {
                outcomes.failed(each, cause);
            } else if (cause == null || (isOrdered && stoppedKeys.contains(key))) {
                outcomes.skipped(each);
            } else if (outcomes.tryAlone(each)) {
                continue;
            }
            stoppedKeys.add(key);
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
