package io.ternmq.spring.listener;

import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import io.ternmq.RetryLaterException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Invokes a listener and maps its result or exception to acknowledge, retry or dead-letter. Thread-safe. */
final class ListenerCalls {

    private static final byte[] NO_BODY = {};

    private final ListenerMethod method;
    private final Duration acknowledgeWithin;
    private final List<Class<? extends Throwable>> retriedOnly;

    /**
     * @param retriedOnly the exception types that cause a retry, while all other exceptions dead-letter the message;
     *     empty to retry on every exception
     */
    ListenerCalls(ListenerMethod method, Duration acknowledgeWithin, List<Class<? extends Throwable>> retriedOnly) {
        this.method = method;
        this.acknowledgeWithin = acknowledgeWithin;
        this.retriedOnly = retriedOnly;
    }

    void handle(ReceivedMessage message) throws Exception {
        var _ = call(message);
    }

    Object respond(ReceivedMessage request) throws Exception {
        Object response = call(request);
        return response == null ? NO_BODY : response;
    }

    /**
     * Handles a batch. If a message's body is unreadable or invalid, only that message fails, and the listener method
     * is called with the remaining messages. So it is if a {@link PartlyHandledException} has rolled back their work.
     *
     * @param isOrdered whether only the messages before the first failure remain; the consumer releases the others
     * @param isByKey the same, for each ordering group on its own
     */
    void handle(List<ReceivedMessage> messages, boolean isOrdered, boolean isByKey) throws Exception {
        Map<String, Throwable> failures = new HashMap<>();
        boolean isSettled = false;
        while (!isSettled) {
            isSettled = handleRemaining(messages, isOrdered, isByKey, failures);
        }
        if (!failures.isEmpty()) {
            throw new PartlyHandledException(failures);
        }
    }

    /** Returns false if more messages have failed, and the work for the others must be repeated. */
    private boolean handleRemaining(
            List<ReceivedMessage> messages, boolean isOrdered, boolean isByKey, Map<String, Throwable> failures)
            throws Exception {
        List<ReceivedMessage> remaining = new ArrayList<>(messages.size());
        List<@Nullable Object> elements = new ArrayList<>(messages.size());
        Set<String> stoppedKeys = new HashSet<>();
        for (ReceivedMessage message : messages) {
            Optional<String> key = isByKey ? message.orderingGroup() : Optional.empty();
            if (key.isPresent() && stoppedKeys.contains(key.get())) {
                continue;
            }
            try {
                if (!failures.containsKey(message.id())) {
                    elements.add(method.arguments().batchElement(message));
                    remaining.add(message);
                }
            } catch (RuntimeException e) {
                failures.put(message.id(), e);
            }
            if (failures.containsKey(message.id())) {
                if (isOrdered) {
                    break;
                }
                key.ifPresent(stoppedKeys::add);
            }
        }
        int failedCount = failures.size();
        ListenerTransactions transactions = ListenerTransactions.observe(method.transactionName());
        try (transactions) {
            if (!remaining.isEmpty()) {
                var _ = call(elements, transactions);
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (PartlyHandledException e) {
            remaining.forEach(
                    message -> e.failureOf(message.id()).ifPresent(failure -> failures.put(message.id(), failure)));
            if (failures.size() == failedCount) { // it names none of these messages, so none counts as handled
                remaining.forEach(message -> failures.put(message.id(), e));
            } else if (transactions.mayBeRolledBackBy(e)) {
                return false;
            }
        } catch (Exception e) {
            if (failures.isEmpty()) {
                throw e;
            }
            remaining.forEach(message -> failures.put(message.id(), e));
        }
        return true;
    }

    private @Nullable Object call(ReceivedMessage message) throws Exception {
        try (ListenerTransactions transactions = ListenerTransactions.observe(method.transactionName())) {
            return call(message, transactions);
        }
    }

    private @Nullable Object call(Object input, ListenerTransactions transactions) throws Exception {
        try {
            PendingAcknowledgement acknowledgement = new PendingAcknowledgement();
            Object result = method.call(method.arguments().of(input, acknowledgement));
            if (transactions.isOwnRolledBack() && !acknowledgement.isRejected()) {
                throw new IllegalStateException("The listener returned, but its transaction was rolled back");
            }
            if (method.arguments().acknowledges()) {
                acknowledgement.await(acknowledgeWithin);
            }
            return result;
        } catch (RetryLaterException | PartlyHandledException | InterruptedException e) {
            throw e;
        } catch (Exception e) {
            if (retriedOnly.isEmpty() || retriedOnly.stream().anyMatch(kind -> kind.isInstance(e))) {
                throw e;
            }
            throw new NotRetriedException(e);
        }
    }
}
