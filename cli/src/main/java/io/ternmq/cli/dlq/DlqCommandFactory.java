package io.ternmq.cli.dlq;

import io.ternmq.cli.command.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Creates the subcommands of {@code tern dlq}. */
public final class DlqCommandFactory {

    private DlqCommandFactory() {}

    public static Map<String, Supplier<CommandLine>> subcommands(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new DlqListCommand(context)));
        commands.put("show", () -> new CommandLine(new DlqShowCommand(context)));
        commands.put("export", () -> new CommandLine(new DlqExportCommand(context)));
        commands.put("retry", () -> new CommandLine(new DlqRetryCommand(context)));
        commands.put("redrive", () -> new CommandLine(new DlqRedriveCommand(context)));
        commands.put("discard", () -> new CommandLine(new DlqDiscardCommand(context)));
        commands.put("edit", () -> new CommandLine(new DlqEditCommand(context)));
        commands.put("purge", () -> new CommandLine(new DlqPurgeCommand(context)));
        return commands;
    }
}
