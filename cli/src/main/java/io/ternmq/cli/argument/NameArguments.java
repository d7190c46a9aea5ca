package io.ternmq.cli.argument;

import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.terminal.UsageException;

/** Validates topic and group names before any request is sent. */
public final class NameArguments {

    private NameArguments() {}

    public static String checkTopic(String name) {
        return check("TOPIC", name, NameEscaping.escape(name));
    }

    public static String checkGroup(String name) {
        return check("GROUP", name, NameEscaping.escapeGroup(name));
    }

    private static String check(String label, String name, String stored) {
        String problem = NameEscaping.problem(label, stored, NameEscaping.STORED_CHARS_MAX);
        if (problem != null) {
            throw new UsageException(problem);
        }
        return name;
    }
}
