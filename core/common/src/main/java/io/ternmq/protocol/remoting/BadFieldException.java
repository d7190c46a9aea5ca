package io.ternmq.protocol.remoting;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a field of a well-formed frame is missing or invalid. The request gets an error response and the
 * connection stays open. It has no stack trace, because it reports a client error.
 */
public final class BadFieldException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_LENGTH_MAX = 64;

    /** @param value the offending value, truncated in the message; null if the field is missing */
    public BadFieldException(String name, @Nullable String value, String expectation) {
        super(name + ": " + shown(value) + " (expected: " + expectation + ")", null, false, false);
    }

    private static String shown(@Nullable String value) {
        if (value == null) {
            return "missing";
        }
        return value.length() <= SHOWN_LENGTH_MAX
                ? "'" + value + "'"
                : "'" + value.substring(0, SHOWN_LENGTH_MAX) + "…'";
    }
}
