package io.ternmq.cli.dlq;

import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        description = {
            "Permanently deletes all dead letters of a group. Asks for confirmation; without a "
                    + "terminal, --yes is required.",
            "With --json it prints an object: group, purged."
        },
        footer = "  tern dlq purge billing --yes")
final class DlqPurgeCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    DlqPurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkGroup(group);
        confirmation.requirePossible(context, "the dead letters of group '" + group + "'");
        return server.administer(context, admin -> {
            long count = DeadLetterShard.all(admin, group).stream()
                    .mapToLong(DeadLetterShard::count)
                    .sum();
            if (!confirmation.isConfirmed(context, count + " dead letters of group " + group)) {
                return ExitStatus.FAILED;
            }
            long purged = admin.deadLetters().purge(group).count();
            return printResult(
                    Fields.of("group", group, "purged", purged),
                    "purged " + purged + " dead letters of group " + group);
        });
    }
}
