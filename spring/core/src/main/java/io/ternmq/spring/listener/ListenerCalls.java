package io.ternmq.spring.listener;

import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import io.ternmq.RetryLaterException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Invokes a listener and maps its result or exception to acknowledge, retry or dead-letter. Thread-safe. */
final class ListenerCalls {

    /** The default time that a method has to use its {@code Acknowledgement} after returning. */
    static final Duration ACKNOWLEDGE_WITHIN = Duration.ofMinutes(5);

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
        Object unused = call(message);
    }

    Object respond(ReceivedMessage request) throws Exception {
        Object response = call(request);
        return response == null ? NO_BODY : response;
    }

    /**
     * Handles a batch. If a message's body is unreadable or invalid, only that message fails, and the listener method
     * is called with the remaining messages.
     */
    void handle(List<ReceivedMessage> messages) throws Exception {
        List<ReceivedMessage> readable = new ArrayList<>(messages.size());
        List<Object> elements = new ArrayList<>(messages.size());
        Map<String, Throwable> failures = new HashMap<>();
        for (ReceivedMessage message : messages) {
            try {
                elements.add(method.arguments().batchElement(message));
                readable.add(message);
            } catch (RuntimeException e) {
                failures.put(message.id(), e);
            }
        }
        if (failures.isEmpty()) {
            Object unused = call(elements);
            return;
        }
        if (!readable.isEmpty()) {
            callCollectingFailures(readable, elements, failures);
        }
        throw new PartlyHandledException(failures);
    }

    private void callCollectingFailures(
            List<ReceivedMessage> messages, List<Object> elements, Map<String, Throwable> failures)
            throws InterruptedException {
        try {
            Object unused = call(elements);
        } catch (InterruptedException e) {
            throw e;
        } catch (PartlyHandledException e) {
            messages.forEach(
                    message -> e.failureOf(message.id()).ifPresent(failure -> failures.put(message.id(), failure)));
        } catch (Exception e) {
            messages.forEach(message -> failures.put(message.id(), e));
        }
    }

    private @Nullable Object call(Object input) throws Exception {
        try {
            PendingAcknowledgement acknowledgement = new PendingAcknowledgement();
            Object result = method.call(method.arguments().of(input, acknowledgement));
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
