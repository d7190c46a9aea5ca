package io.ternmq;

import org.jspecify.annotations.Nullable;

/** Thrown when the TernMQ instance, or the object that was called, is closed. */
public final class ClosedException extends TernMQException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public ClosedException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public ClosedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
