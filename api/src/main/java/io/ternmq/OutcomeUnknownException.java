package io.ternmq;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when no response arrived, so the operation may or may not have taken effect. Resending may store a duplicate.
 */
public sealed class OutcomeUnknownException extends TernMQException permits RequestFailedException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public OutcomeUnknownException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
