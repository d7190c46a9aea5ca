package io.ternmq.cli.command;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.cli.terminal.UsageException;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --dry-run} of a dangerous command. */
public final class DryRun {
    @Option(names = "--dry-run", description = "prints what the command would do, and changes nothing")
    private boolean isSet;

    public boolean isSet() {
        return isSet;
    }

    /** Parses the bounds of a plan, such as {@code 0=17,1=4}. */
    public static List<NumberedOffset> offsets(String option, String text) {
        try {
            return NumberedOffset.parse(text);
        } catch (AdminException invalid) {
            throw new UsageException(invalid.detail().replaceFirst("^offsets", option));
        }
    }
}
