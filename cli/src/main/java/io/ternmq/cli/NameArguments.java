package io.ternmq.cli;

import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.terminal.UsageException;

/** Validates topic and group names before any request is sent. */
final class NameArguments {

    private static final int LENGTH_MAX = 255;

    private NameArguments() {}

    static String checkTopic(String name) {
        return check("TOPIC", name);
    }

    static String checkGroup(String name) {
        return check("GROUP", name);
    }

    private static String check(String label, String name) {
        String problem = NameEscaping.problem(label, NameEscaping.escape(name), LENGTH_MAX);
        if (problem != null) {
            throw new UsageException(problem);
        }
        return name;
    }
}
