package io.ternmq.runtime.consume;

import java.util.Objects;

/** Formats the reason stored with a dead letter: the member, the exception and its root cause on one short line. */
final class FailureText {

    /** Keeps dead-letter listings readable; the application log has the full exception. */
    static final int CHARS_MAX = 300;

    /** A chain of causes can be circular. */
    private static final int CAUSES_MAX = 16;

    private FailureText() {}

    static String of(String member, Throwable failure) {
        return oneLine(member + ": " + failure + cause(failure));
    }

    static String of(Throwable failure) {
        return oneLine(failure + cause(failure));
    }

    private static String oneLine(String text) {
        StringBuilder line = new StringBuilder(Math.min(text.length(), CHARS_MAX));
        for (int i = 0; i < text.length() && line.length() < CHARS_MAX; i++) {
            char c = text.charAt(i);
            line.append(Character.isISOControl(c) ? ' ' : c);
        }
        if (Character.isHighSurrogate(line.charAt(line.length() - 1))) {
            line.setLength(line.length() - 1);
        }
        return line.toString();
    }

    /** Returns the innermost cause, unless the exception's own message repeats it. */
    private static String cause(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; depth < CAUSES_MAX && cause.getCause() != null; depth++) {
            cause = cause.getCause();
        }
        String message = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        return failure.toString().contains(message) ? "" : ", caused by " + cause;
    }
}
