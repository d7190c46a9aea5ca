package io.ternmq;

import java.util.Map;
import java.util.Optional;

/**
 * Thrown by a {@link BatchHandler} when only some messages of a batch failed. The named messages are retried according
 * to the {@link Retry} policy, and the others are acknowledged. If it names no message of the batch, all are retried.
 *
 * <p>The handler of an {@linkplain ConsumerBuilder#ordered ordered} consumer must stop at the first failure. Only the
 * messages before it are acknowledged. Those behind it are redelivered, and lose no attempt unless they are named.
 *
 * <p>Throw it only after the work for the other messages is committed. A Spring listener may also throw it within a
 * transaction: if that rolls back, the listener is called again with the messages that would have been acknowledged.
 */
public final class PartlyHandledException extends RuntimeException {

    private final transient Map<String, Throwable> failures;

    /**
     * Creates the exception.
     *
     * @param failures the cause of each failure, by message id; at least one
     */
    public PartlyHandledException(Map<String, Throwable> failures) {
        super(failures.size() + " messages of a batch: " + failures.keySet());
        if (failures.isEmpty()) {
            throw new IllegalArgumentException(
                    "failures: none (expected: at least one; a handler that succeeded returns)");
        }
        this.failures = Map.copyOf(failures);
        failures.values().forEach(this::addSuppressed);
    }

    /**
     * Returns why a message failed.
     *
     * @param id the id of a message in the batch
     * @return the cause, or empty if the message was handled
     */
    public Optional<Throwable> failureOf(String id) {
        return Optional.ofNullable(failures.get(id));
    }
}
