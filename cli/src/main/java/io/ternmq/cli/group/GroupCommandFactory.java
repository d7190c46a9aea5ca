package io.ternmq.cli.group;

import io.ternmq.cli.command.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Creates the subcommands of {@code tern group}. */
public final class GroupCommandFactory {

    private GroupCommandFactory() {}

    public static Map<String, Supplier<CommandLine>> subcommands(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new GroupListCommand(context)));
        commands.put("create", () -> new CommandLine(new GroupCreateCommand(context)));
        commands.put("set", () -> new CommandLine(new GroupSetCommand(context)));
        commands.put("describe", () -> new CommandLine(new GroupDescribeCommand(context)));
        commands.put("pause", () -> new CommandLine(new GroupPauseCommand(context)));
        commands.put("resume", () -> new CommandLine(new GroupResumeCommand(context)));
        commands.put("blocked", () -> new CommandLine(new GroupBlockedCommand(context)));
        commands.put("keys", () -> new CommandLine(new GroupKeysCommand(context)));
        commands.put("set-key", () -> new CommandLine(new GroupSetKeyCommand(context)));
        commands.put("skip", () -> new CommandLine(new GroupSkipCommand(context)));
        commands.put("reset", () -> new CommandLine(new GroupResetCommand(context)));
        commands.put("remove-topic", () -> new CommandLine(new GroupRemoveTopicCommand(context)));
        commands.put("delete", () -> new CommandLine(new GroupDeleteCommand(context)));
        return commands;
    }
}
