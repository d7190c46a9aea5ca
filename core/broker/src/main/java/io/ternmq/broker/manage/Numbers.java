package io.ternmq.broker.manage;

import io.ternmq.broker.command.RefusedException;

/** Parses numeric request parameters. */
final class Numbers {
    private Numbers() {}

    /** Throws unless the text is an integer from {@code min} to {@code max}. */
    static int parse(String name, String text, int min, int max) {
        try {
            int value = Integer.parseInt(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw refused(name, text, min, max);
        }
        throw refused(name, text, min, max);
    }

    private static RefusedException refused(String name, String text, int min, int max) {
        return Refuse.illegal(name + ": " + text + " (expected: " + min + ".." + max + ")");
    }
}
