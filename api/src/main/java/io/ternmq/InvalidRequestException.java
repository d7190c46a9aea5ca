package io.ternmq;

import org.jspecify.annotations.Nullable;

/** Thrown when a request is invalid; retrying it unchanged will fail again. Nothing was stored. */
public non-sealed class InvalidRequestException extends TernMQException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public InvalidRequestException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public InvalidRequestException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
