package io.ternmq;

import org.jspecify.annotations.Nullable;

/** Thrown when a lease has expired and another member may have received the message. Retrying does not help. */
public final class LeaseLostException extends TernMQException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public LeaseLostException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public LeaseLostException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
