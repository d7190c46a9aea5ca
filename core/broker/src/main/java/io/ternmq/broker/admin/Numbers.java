package io.ternmq.broker.admin;

import io.ternmq.shard.command.RejectedException;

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
            throw invalid(name, text, min, max);
        }
        throw invalid(name, text, min, max);
    }

    private static RejectedException invalid(String name, String text, int min, int max) {
        return AdminErrors.illegal(name + ": " + text + " (expected: " + min + ".." + max + ")");
    }
}
