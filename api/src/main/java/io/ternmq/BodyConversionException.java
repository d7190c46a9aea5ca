package io.ternmq;

import org.jspecify.annotations.Nullable;

/** Thrown when a message body cannot be converted to or from bytes. */
public final class BodyConversionException extends TernMQException {

    /**
     * Creates the exception.
     *
     * @param message the detail message
     */
    public BodyConversionException(String message) {
        super(message, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the detail message
     * @param cause the cause, or null
     */
    public BodyConversionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
