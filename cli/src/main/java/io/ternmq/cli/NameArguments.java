package io.ternmq.cli;

import io.ternmq.cli.terminal.UsageException;

/** Validates topic and group names before any request is sent. */
final class NameArguments {

    private static final int LENGTH_MAX = 255;

    private NameArguments() {}

    /** @throws UsageException if the topic name is invalid */
    static String checkTopic(String name) {
        return check("TOPIC", name);
    }

    /** @throws UsageException if the group name is invalid */
    static String checkGroup(String name) {
        return check("GROUP", name);
    }

    private static String check(String label, String name) {
        boolean valid = !name.isEmpty()
                && name.length() <= LENGTH_MAX
                && name.chars().allMatch(c -> (c < 128 && Character.isLetterOrDigit(c)) || "%|-_".indexOf(c) >= 0);
        if (!valid) {
            throw new UsageException(
                    label + ": '" + name + "' (expected: 1.." + LENGTH_MAX + " letters, digits, '-', '_', '%' or '|')");
        }
        return name;
    }
}
