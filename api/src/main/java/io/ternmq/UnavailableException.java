package io.ternmq;

import org.jspecify.annotations.Nullable;

/** Thrown when an operation is temporarily impossible. It had no effect and can be retried later. */
public non-sealed class UnavailableException extends TernMQException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public UnavailableException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public UnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
