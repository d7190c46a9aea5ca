package io.ternmq.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;

/**
 * Builds the picocli tree of all commands except the server. Only the requested command is instantiated, because
 * reading the annotations of all commands is slow. If the requested name is unknown, all commands are instantiated, so
 * that help and error messages can list them.
 */
final class CommandTree {

    static final Set<String> ONLY_FOR_SERVERS =
            Set.of("alert", "cluster", "audit", "bench", "user", "grant", "token", "settings", "mqtt", "upgrade");

    private final CommandContext context;
    private final boolean isDatabase;

    /** @param isDatabase whether the queue is in a database; if so, the commands that need a server are hidden */
    CommandTree(CommandContext context, boolean isDatabase) {
        this.context = context;
        this.isDatabase = isDatabase;
    }

    CommandLine commandLine(List<String> arguments) {
        var line = new CommandLine(new TernCommand());
        Map<String, Supplier<CommandLine>> commands = commands(arguments);
        if (!isOneOf(commands, arguments, 0)) {
            line.addSubcommand("server", context.serverParts().server());
        }
        addRequested(line, commands, arguments, 0);
        HelpPages.applyLayout(line);
        return line;
    }

    private Map<String, Supplier<CommandLine>> commands(List<String> arguments) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("pub", () -> new CommandLine(new PubCommand(context)));
        commands.put("sub", () -> new CommandLine(new SubCommand(context)));
        commands.put("list", () -> new CommandLine(new ListCommand(context)));
        commands.put("topic", () -> topic(arguments));
        commands.put("group", () -> group(arguments));
        commands.put("dlq", () -> dlq(arguments));
        commands.put("timer", () -> timer(arguments));
        commands.put("mqtt", () -> new CommandLine(new MqttCommands(context)));
        commands.put("copy", () -> new CommandLine(new CopyCommand(context)));
        commands.put("backup", () -> context.serverParts().backup(context));
        commands.put("restore", () -> context.serverParts().restore(context));
        commands.put("schedule", () -> new CommandLine(new ScheduleCommands(context)));
        commands.put("alert", () -> new CommandLine(new AlertCommands(context)));
        commands.put(
                "cluster",
                () -> family(
                        "Shows and manages the nodes of a cluster.",
                        context.serverParts().cluster(context),
                        arguments));
        commands.put("upgrade", () -> upgrade(arguments));
        commands.put("user", () -> new CommandLine(new UserCommands(context)));
        commands.put("grant", () -> new CommandLine(new GrantCommands(context)));
        commands.put("token", () -> new CommandLine(new TokenCommands(context)));
        commands.put("settings", () -> new CommandLine(new SettingCommands(context)));
        commands.put("audit", () -> new CommandLine(new AuditCommand(context)));
        commands.put("health", () -> new CommandLine(new HealthCommand(context)));
        commands.put("doctor", () -> new CommandLine(new DoctorCommand(context)));
        commands.put("schema", () -> new CommandLine(new SchemaCommand(context)));
        commands.put(
                "log",
                () -> family("Inspects a data directory.", context.serverParts().log(context), arguments));
        commands.put("bench", () -> new CommandLine(new BenchCommand(context)));
        commands.put("completion", () -> new CommandLine(new CompletionCommand(context)));
        commands.put("version", () -> context.serverParts().version(context));
        if (isDatabase) {
            commands.keySet().removeAll(ONLY_FOR_SERVERS);
        }
        return commands;
    }

    private CommandLine topic(List<String> arguments) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new TopicListCommand(context)));
        commands.put("create", () -> new CommandLine(new TopicCreateCommand(context)));
        commands.put("set", () -> new CommandLine(new TopicSetCommand(context)));
        commands.put("describe", () -> new CommandLine(new TopicDescribeCommand(context)));
        commands.put("purge", () -> new CommandLine(new TopicPurgeCommand(context)));
        commands.put("delete", () -> new CommandLine(new TopicDeleteCommand(context)));
        return family("Lists, creates, changes, describes and deletes topics.", commands, arguments);
    }

    private CommandLine group(List<String> arguments) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new GroupListCommand(context)));
        commands.put("create", () -> new CommandLine(new GroupCreateCommand(context)));
        commands.put("set", () -> new CommandLine(new GroupSetCommand(context)));
        commands.put("describe", () -> new CommandLine(new GroupDescribeCommand(context)));
        commands.put("blocked", () -> new CommandLine(new GroupBlockedCommand(context)));
        commands.put("skip", () -> new CommandLine(new GroupSkipCommand(context)));
        commands.put("reset", () -> new CommandLine(new GroupResetCommand(context)));
        commands.put("delete", () -> new CommandLine(new GroupDeleteCommand(context)));
        return family("Lists, creates, changes, describes, resets and deletes consumer groups.", commands, arguments);
    }

    private CommandLine dlq(List<String> arguments) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new DlqListCommand(context)));
        commands.put("show", () -> new CommandLine(new DlqShowCommand(context)));
        commands.put("retry", () -> new CommandLine(new DlqRetryCommand(context)));
        commands.put("redrive", () -> new CommandLine(new DlqRedriveCommand(context)));
        commands.put("edit", () -> new CommandLine(new DlqEditCommand(context)));
        commands.put("purge", () -> new CommandLine(new DlqPurgeCommand(context)));
        return family("Lists, shows, retries, redrives, edits and purges dead letters.", commands, arguments);
    }

    private CommandLine timer(List<String> arguments) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new TimerListCommand(context)));
        commands.put("move", () -> new CommandLine(new TimerMoveCommand(context)));
        commands.put("cancel", () -> new CommandLine(new TimerCancelCommand(context)));
        return family("Lists, reschedules and cancels pending delayed messages.", commands, arguments);
    }

    private CommandLine upgrade(List<String> arguments) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("status", () -> new CommandLine(new UpgradeStatusCommand(context)));
        commands.put("finalize", () -> new CommandLine(new UpgradeFinalizeCommand(context)));
        return family("Shows and raises the feature level after an upgrade.", commands, arguments);
    }

    private static CommandLine family(String doc, Map<String, Supplier<CommandLine>> commands, List<String> arguments) {
        var line = new CommandLine(new ParentCommand());
        line.getCommandSpec().usageMessage().description(doc);
        addRequested(line, commands, arguments, 1);
        return line;
    }

    private static void addRequested(
            CommandLine parent, Map<String, Supplier<CommandLine>> commands, List<String> arguments, int index) {
        boolean known = isOneOf(commands, arguments, index);
        commands.forEach((name, command) -> {
            if (!known || name.equals(arguments.get(index))) {
                parent.addSubcommand(name, command.get());
            }
        });
    }

    private static boolean isOneOf(Map<String, ?> commands, List<String> arguments, int index) {
        return arguments.size() > index && commands.containsKey(arguments.get(index));
    }
}
