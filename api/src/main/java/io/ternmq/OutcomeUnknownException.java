package io.ternmq;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the operation may or may not have taken effect, for example because an attempt got no response. Resending
 * may store a duplicate.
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
