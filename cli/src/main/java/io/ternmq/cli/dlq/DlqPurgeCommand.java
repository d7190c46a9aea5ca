package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        description = {
            "Permanently deletes all dead letters of a group, but none that arrives after it has counted them. Asks for"
                    + " confirmation; without a terminal, --yes is required. 'tern dlq discard' takes a filter.",
            "With --json it prints an object: group, purged. For --dry-run it has: group, count, left, plan."
        },
        footer = {"  tern dlq purge billing --dry-run", "  tern dlq purge billing --yes"})
final class DlqPurgeCommand extends QueueCommand {
    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    @Mixin
    private final PlanOptions plan = new PlanOptions();

    DlqPurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkGroup(group);
        if (plan.isDryRun && plan.bounds != null) {
            throw new UsageException("--dry-run and --plan together (expected: one of them)");
        }
        if (!plan.isDryRun) {
            confirmation.requirePossible(context, "the dead letters of group '" + group + "'");
        }
        return server.administer(context, admin -> {
            var _ = DeadLetterShard.all(admin, group);
            List<DeadLetterAdmin.Span> spans =
                    plan.bounds == null ? admin.deadLetters().spans(group) : DeadLetterTriage.parseBounds(plan.bounds);
            long count = DeadLetterTriage.count(spans);
            if (plan.isDryRun) {
                long left = Math.min(count, DeadLetterShard.left(admin, group));
                String bounds = DeadLetterTriage.bounds(spans);
                return printResult(
                        Fields.of("group", group, "count", count, "left", left, "plan", bounds),
                        "would purge " + count + " dead letters of group " + group + ", of which " + left
                                + " are unresolved; to leave later ones alone, add --plan " + bounds);
            }
            if (!confirmation.isConfirmed(
                    context, (plan.bounds == null ? count : "the planned") + " dead letters of group " + group)) {
                return ExitStatus.FAILED;
            }
            long purged = admin.deadLetters().purgeWithin(group, spans);
            return printResult(
                    Fields.of("group", group, "purged", purged),
                    "purged " + purged + " dead letters of group " + group);
        });
    }
}
