package io.ternmq;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request is rejected because of overload (back-pressure). Nothing was stored; slow down or retry later.
 */
public final class BusyException extends UnavailableException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public BusyException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public BusyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
