package io.ternmq.protocol.filter;

/** Thrown for an invalid filter expression. The message gives the position, what was found and what was expected. */
public final class BadFilterException extends IllegalArgumentException {
    BadFilterException(String what, String expected) {
        super("SQL92 expression: " + what + " (expected: " + expected + ")");
    }
}
