package io.ternmq.cli.outbox;

import io.ternmq.cli.command.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Creates the subcommands of {@code tern outbox}. */
public final class OutboxCommandFactory {

    private OutboxCommandFactory() {}

    public static Map<String, Supplier<CommandLine>> subcommands(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("status", () -> new CommandLine(new OutboxStatusCommand(context)));
        commands.put("list", () -> new CommandLine(new OutboxListCommand(context)));
        commands.put("retry", () -> new CommandLine(new OutboxChanges.Retry(context)));
        commands.put("cancel", () -> new CommandLine(new OutboxChanges.Cancel(context)));
        return commands;
    }
}
