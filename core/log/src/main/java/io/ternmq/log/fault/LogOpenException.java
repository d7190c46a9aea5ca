package io.ternmq.log.fault;

import org.jspecify.annotations.Nullable;

/** Thrown when the log cannot be opened safely; the message says why and what to do. Nothing on disk was changed. */
public final class LogOpenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LogOpenException(String message) {
        this(message, null);
    }

    public LogOpenException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
