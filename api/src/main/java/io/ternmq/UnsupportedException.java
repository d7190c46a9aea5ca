package io.ternmq;

import org.jspecify.annotations.Nullable;

/** Thrown when the engine does not support an operation. */
public final class UnsupportedException extends TernMQException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public UnsupportedException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public UnsupportedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
