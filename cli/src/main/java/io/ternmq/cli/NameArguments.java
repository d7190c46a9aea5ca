package io.ternmq.cli;

import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.terminal.UsageException;

/** Validates topic and group names before any request is sent. */
final class NameArguments {

    private NameArguments() {}

    static String checkTopic(String name) {
        return check("TOPIC", name, NameEscaping.escape(name));
    }

    static String checkGroup(String name) {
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
