package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DecodingFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = {
            "Prints all of a group's unresolved dead letters that match the filter, as the JSON lines of 'tern dlq show"
                    + " --json'. Edit their bodies, keys, tags or properties, and pass the file to 'tern dlq retry --file'."
        },
        footer = "  tern dlq export billing --error currency | sed s/EURO/EUR/ > repaired.jsonl")
final class DlqExportCommand extends QueueCommand {
    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--resolved", description = "also those that are resolved")
    private boolean includesResolved;

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    DlqExportCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        Selection selection = filter.selection(context, 0, !includesResolved);
        try (var format = new DecodingFormat(context, server, true)) {
            return server.administer(context, admin -> {
                var _ = new DeadLetterPrinter(context, server.isDatabase(), format)
                        .print(DeadLetterShard.all(admin, group), selection, Long.MAX_VALUE, true, false);
                return ExitStatus.OK;
            });
        }
    }
}
