package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "discard",
        description = {
            "Marks a group's dead letters as resolved, and sends nothing. They stay until retention or a purge deletes"
                    + " them. Unless they are named by --offset or --id, it asks for confirmation; without a terminal,"
                    + " --yes is required.",
            "With --json it prints the object of 'tern dlq retry', with discarded in place of retried."
        },
        footer = {
            "  tern dlq discard billing --error 'unknown customer' --dry-run",
            "  tern dlq discard billing --offset 4"
        })
final class DlqDiscardCommand extends DlqResolveCommand {
    @Option(names = "--yes", description = "skip the confirmation")
    private boolean yes;

    DlqDiscardCommand(CommandContext context) {
        super(context);
    }

    @Override
    Resolution resolution() {
        return Resolution.of(Action.DISCARD, null);
    }

    @Override
    void requireConfirmable() {
        if (!yes && !context.console().terminal()) {
            throw new UsageException(
                    "discarding dead letters of group '" + group + "' needs a confirmation; add --yes");
        }
    }

    @Override
    boolean isConfirmed(String what) throws IOException {
        return yes
                || PurgeConfirmation.ask(
                        context, "Discard " + what + " dead letters of group " + group + "?", "nothing was discarded");
    }
}
