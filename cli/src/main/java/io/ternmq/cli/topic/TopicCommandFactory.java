package io.ternmq.cli.topic;

import io.ternmq.cli.command.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Creates the subcommands of {@code tern topic}. */
public final class TopicCommandFactory {

    private TopicCommandFactory() {}

    public static Map<String, Supplier<CommandLine>> subcommands(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new TopicListCommand(context)));
        commands.put("create", () -> new CommandLine(new TopicCreateCommand(context)));
        commands.put("set", () -> new CommandLine(new TopicSetCommand(context)));
        commands.put("describe", () -> new CommandLine(new TopicDescribeCommand(context)));
        commands.put("purge", () -> new CommandLine(new TopicPurgeCommand(context)));
        commands.put("delete", () -> new CommandLine(new TopicDeleteCommand(context)));
        return commands;
    }
}
