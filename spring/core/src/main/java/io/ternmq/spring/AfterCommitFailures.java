package io.ternmq.spring;

import io.ternmq.Message;
import io.ternmq.UnavailableException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Collects the failures of sends and cancellations that run after the commit, and throws them to the transaction's
 * caller. {@link TransactionScope} cannot throw them: it is the transaction's first synchronization, so its exception
 * would skip the application's after-commit callbacks.
 */
final class AfterCommitFailures implements TransactionSynchronization {

    private final List<Message> messages = new ArrayList<>();
    private final List<String> cancellations = new ArrayList<>();
    private final IdentityHashMap<Object, UnavailableException> outages = new IdentityHashMap<>(1);
    private @Nullable RuntimeException first;

    /**
     * Fails at once if an earlier operation of this transaction found the queue unreachable, so that the remaining
     * operations do not each wait for a timeout.
     */
    void failIfUnavailable(Object queue) {
        UnavailableException outage = outages.get(queue);
        if (outage != null) {
            throw outage;
        }
    }

    void notSent(Object queue, List<Message> unsent, RuntimeException cause) {
        messages.addAll(unsent);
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

    /**
     * Reports failures that are still unreported because another after-commit callback threw before this one ran.
     * Spring logs the resulting exception as an error.
     */
    @Override
    public void afterCompletion(int status) {
        afterCommit();
    }
}
