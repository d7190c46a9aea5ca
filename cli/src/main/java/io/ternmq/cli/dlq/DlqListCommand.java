package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Lists the groups that have dead letters: how many there are, and how many are left unresolved. With a"
                    + " group, counts its unresolved dead letters by error and original topic.",
            "With --json it prints an array of objects: group, deadLetters, redriven (the resolved ones), left. With a"
                    + " group, they are: count, topic, error."
        },
        footer = {"  tern dlq list", "  tern dlq list billing --from-time '2h ago'"})
final class DlqListCommand extends QueueCommand {
    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "consumer group")
    private @Nullable String group;

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    DlqListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        if (group != null) {
            return countCauses(group);
        }
        if (filter.isGiven()) {
            throw new UsageException("a filter without a group (expected: tern dlq list GROUP and the filter)");
        }
        return server.administer(context, admin -> {
            var listing = new Listing("group", "deadLetters", "redriven", "left").titled("redriven", "RESOLVED");
            for (DeadLetterAdmin.Summary one : admin.deadLetters().summaries()) {
                listing.row(one.group(), one.count(), one.count() - one.left(), one.left());
            }
            return context.print(common, listing);
        });
    }

    private int countCauses(String name) {
        NameArguments.checkGroup(name);
        Selection selection = filter.selection(context);
        return server.administer(context, admin -> {
            var _ = DeadLetterShard.all(admin, name);
            DeadLetterTriage plan = PlanOptions.count(context, admin, name, null, selection, null);
            return context.print(common, PlanOptions.causes(plan.causes(), common.json()));
        });
    }
}
