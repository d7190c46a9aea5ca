package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DecodingFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description = {
            "Shows a group's dead letters, oldest first, with their original topics. If the "
                    + "consumer's client reported it (TernMQ's does), also shows the last failure: member, time"
                    + " and exception.",
            "With --json it prints a line for each message, as 'tern sub --json' does, with originTopic, redriven,"
                    + " failure and failedMs."
        },
        footer = {
            "  tern dlq show billing",
            "  tern dlq show billing --left --error 'timed out' --max 100 --json",
            "  tern dlq show billing --from-offset 40"
        })
final class DlqShowCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--from-offset", paramLabel = "N", description = "start at this offset")
    private long fromOffset;

    @Option(names = "--max", paramLabel = "N", description = "maximum number of messages (default: ${DEFAULT-VALUE})")
    private int countMax = 20;

    @Option(names = "--left", description = "only those that are unresolved")
    private boolean onlyLeft;

    @Option(names = "--hex", description = "show bodies in hex, and decode none")
    private boolean hex;

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    DlqShowCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        Ranges.check("--max", countMax, 1, Integer.MAX_VALUE);
        Ranges.check("--from-offset", fromOffset, 0, Long.MAX_VALUE);
        try (var format = new DecodingFormat(context, server, hex)) {
            return showAll(format);
        }
    }

    private int showAll(DecodingFormat format) {
        DeadLetterAdmin.Selection selection = filter.selection(context, fromOffset, onlyLeft);
        return server.administer(context, admin -> {
            var printer = new DeadLetterPrinter(context, server.isDatabase(), format);
            boolean isCut = printer.print(DeadLetterShard.all(admin, group), selection, countMax, common.json(), hex);
            context.reportCut("dlq show", isCut, "raise --max");
            return ExitStatus.OK;
        });
    }
}
