package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Listing;
import picocli.CommandLine.Command;

@Command(
        name = "list",
        description = {
            "Lists the groups that have dead letters: how many there are, and how many were not redriven.",
            "With --json it prints an array of objects: group, deadLetters, redriven, left."
        },
        footer = "  tern dlq list")
final class DlqListCommand extends QueueCommand {

    DlqListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        return server.administer(context, admin -> {
            var listing = new Listing("group", "deadLetters", "redriven", "left");
            for (DeadLetterAdmin.Summary one : admin.deadLetters().summaries()) {
                listing.row(one.group(), one.count(), one.count() - one.left(), one.left());
            }
            return context.print(common, listing);
        });
    }
}
