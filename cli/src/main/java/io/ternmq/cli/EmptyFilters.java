package io.ternmq.cli;

import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Rejects an empty filter in any command. It comes from an unset variable, and must not select everything. */
final class EmptyFilters {

    private static final Set<String> FILTERS = Set.of(
            "--backup",
            "--field",
            "--group",
            "--history",
            "--id",
            "--key",
            "--of",
            "--ordering-key",
            "--owner",
            "--prefix",
            "--rule",
            "--sender",
            "--sql",
            "--subject",
            "--tag",
            "--text",
            "--topic",
            "--user");

    /** In these commands, options of the same names are values to store, and an empty one means none. */
    private static final Set<String> STORING = Set.of("pub", "schedule", "channel", "context");

    private EmptyFilters() {}

    static void reject(ParseResult parsed) {
        for (ParseResult command = parsed;
                command != null && !STORING.contains(command.commandSpec().name());
                command = command.subcommand()) {
            for (OptionSpec option : command.matchedOptions()) {
                if (FILTERS.contains(option.longestName())
                        && option.originalStringValues().contains("")) {
                    throw new ParameterException(
                            command.commandSpec().commandLine(),
                            option.longestName() + ": '' (expected: a text; for no filter, leave the option out)");
                }
            }
        }
    }
}
