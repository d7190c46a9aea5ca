package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.ProgressLine;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that show a plan, and that hold a later command to it. */
final class PlanOptions {
    @Option(names = "--dry-run", description = "print what would be done, and change nothing")
    boolean isDryRun;

    @Option(
            names = "--plan",
            paramLabel = "PLAN",
            description = "leave alone the dead letters that have arrived since the dry run that printed this value")
    @Nullable
    String bounds;

    /** Counts the selected dead letters, and shows the progress on a terminal. */
    static DeadLetterTriage count(
            CommandContext context,
            ServerAdmin admin,
            String group,
            @Nullable Resolution intended,
            Selection selection,
            @Nullable String bounds) {
        var progress = new ProgressLine(context.console(), context.nanoClock());
        try {
            return DeadLetterTriage.plan(
                    admin.deadLetters(),
                    group,
                    intended,
                    selection,
                    bounds,
                    count -> progress.show(() -> String.format("%,d counted", count)));
        } finally {
            progress.clear();
        }
    }

    /** @param isJson whether to leave the errors as the filter takes them */
    static Listing causes(List<DeadLetterAdmin.Cause> causes, boolean isJson) {
        var listing = new Listing("count", "topic", "error");
        for (DeadLetterAdmin.Cause cause : causes) {
            String error = Objects.requireNonNullElse(cause.error(), "(other errors)");
            listing.row(
                    cause.count(),
                    isJson
                            ? Objects.requireNonNullElse(cause.topic(), "")
                            : MessageFormat.escaped(Objects.requireNonNullElse(cause.topic(), "?")),
                    isJson ? error : error.isEmpty() ? "(none reported)" : MessageFormat.escaped(error));
        }
        return listing;
    }
}
