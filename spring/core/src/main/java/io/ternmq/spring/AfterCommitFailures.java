package io.ternmq.spring;

import io.ternmq.Message;
import io.ternmq.UnavailableException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Collects after-commit failures and throws them to the transaction's caller. It is a separate synchronization because
 * an exception from the first one, {@link TransactionScope}, would skip the application's after-commit callbacks.
 */
final class AfterCommitFailures implements TransactionSynchronization {

    private final List<Message> messages = new ArrayList<>();
    private final List<String> cancellations = new ArrayList<>();
    private final IdentityHashMap<Object, UnavailableException> outages = new IdentityHashMap<>(1);
    private @Nullable RuntimeException first;

    /** Spares the remaining operations on an unreachable queue their timeouts. */
    void failIfUnavailable(Object queue) {
        UnavailableException outage = outages.get(queue);
        if (outage != null) {
            throw outage;
        }
    }

    void notSent(Object queue, Message message, RuntimeException cause) {
        messages.add(message);
        record(queue, cause);
    }

    void notCancelled(Object queue, String token, RuntimeException cause) {
        cancellations.add(token);
        record(queue, cause);
    }

    private void record(Object queue, RuntimeException cause) {
        if (first == null) {
            first = cause;
        }
        if (cause instanceof UnavailableException outage) {
            outages.put(queue, outage);
        }
    }

    @Override
    public void afterCommit() {
        RuntimeException cause = first;
        if (cause != null) {
            first = null;
            throw new NotSentAfterCommitException(messages, cancellations, cause);
        }
    }

    /** Reached with a failure only if another callback threw first. Spring logs the exception as an error. */
    @Override
    public void afterCompletion(int status) {
        afterCommit();
    }
}
