package io.ternmq.cli;

import io.ternmq.cli.bench.BenchCommandFactory;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.dlq.DlqCommandFactory;
import io.ternmq.cli.group.GroupCommandFactory;
import io.ternmq.cli.message.MessageCommandFactory;
import io.ternmq.cli.operator.OperatorCommandFactory;
import io.ternmq.cli.outbox.OutboxCommandFactory;
import io.ternmq.cli.security.SecurityCommandFactory;
import io.ternmq.cli.timer.TimerCommandFactory;
import io.ternmq.cli.topic.TopicCommandFactory;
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

    static final Set<String> ONLY_FOR_SERVERS = Set.of(
            "alert",
            "cluster",
            "audit",
            "bench",
            "user",
            "grant",
            "token",
            "login",
            "settings",
            "mqtt",
            "upgrade",
            "transaction",
            "standby");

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
        commands.put("pub", () -> MessageCommandFactory.pub(context));
        commands.put("sub", () -> MessageCommandFactory.sub(context));
        commands.put("list", () -> MessageCommandFactory.list(context));
        commands.put("trace", () -> MessageCommandFactory.trace(context));
        commands.put("topic", () -> topic(arguments));
        commands.put("group", () -> group(arguments));
        commands.put("unused", () -> OperatorCommandFactory.unused(context));
        commands.put("dlq", () -> dlq(arguments));
        commands.put("timer", () -> timer(arguments));
        commands.put("outbox", () -> outbox(arguments));
        commands.put("transaction", () -> OperatorCommandFactory.transaction(context));
        commands.put("mqtt", () -> OperatorCommandFactory.mqtt(context));
        commands.put(
                "definitions",
                () -> family(
                        "Exports the topics, groups, schedules, alerts, users and quotas.",
                        context.serverParts().definitions(context),
                        arguments));
        commands.put("apply", () -> context.serverParts().apply(context));
        commands.put("copy", () -> OperatorCommandFactory.copy(context));
        commands.put("backup", () -> context.serverParts().backup(context));
        commands.put("restore", () -> context.serverParts().restore(context));
        commands.put(
                "standby",
                () -> family(
                        "Shows and promotes a standby, and recovers what a failover has lost.",
                        context.serverParts().standby(context),
                        arguments));
        commands.put("schedule", () -> TimerCommandFactory.schedule(context));
        commands.put("alert", () -> OperatorCommandFactory.alert(context));
        commands.put(
                "cluster",
                () -> family(
                        "Shows and manages the nodes of a cluster.",
                        context.serverParts().cluster(context),
                        arguments));
        commands.put("upgrade", () -> upgrade(arguments));
        commands.put("user", () -> SecurityCommandFactory.user(context));
        commands.put("grant", () -> SecurityCommandFactory.grant(context));
        commands.put("token", () -> SecurityCommandFactory.token(context));
        commands.put("login", () -> SecurityCommandFactory.login(context));
        commands.put("context", () -> SecurityCommandFactory.context(context));
        commands.put("settings", () -> OperatorCommandFactory.settings(context));
        commands.put("audit", () -> SecurityCommandFactory.audit(context));
        commands.put("health", () -> OperatorCommandFactory.health(context));
        commands.put("doctor", () -> OperatorCommandFactory.doctor(context));
        commands.put("schema", () -> OperatorCommandFactory.schema(context));
        commands.put(
                "log",
                () -> family("Inspects a data directory.", context.serverParts().log(context), arguments));
        commands.put("bench", () -> BenchCommandFactory.bench(context));
        commands.put("completion", () -> new CommandLine(new CompletionCommand(context)));
        commands.put("version", () -> context.serverParts().version(context));
        if (isDatabase) {
            commands.keySet().removeAll(ONLY_FOR_SERVERS);
        }
        return commands;
    }

    private CommandLine topic(List<String> arguments) {
        return family(
                "Lists, creates, changes, describes and deletes topics.",
                TopicCommandFactory.subcommands(context),
                arguments);
    }

    private CommandLine group(List<String> arguments) {
        return family(
                "Lists, creates, changes, describes, resets and deletes consumer groups.",
                GroupCommandFactory.subcommands(context),
                arguments);
    }

    private CommandLine dlq(List<String> arguments) {
        return family(
                "Lists, shows, retries, redrives, edits and purges dead letters.",
                DlqCommandFactory.subcommands(context),
                arguments);
    }

    private CommandLine timer(List<String> arguments) {
        return family(
                "Lists, reschedules and cancels pending delayed messages.",
                TimerCommandFactory.timerSubcommands(context),
                arguments);
    }

    private CommandLine outbox(List<String> arguments) {
        return family(
                "Shows an application's outbox, and retries or cancels its messages.",
                OutboxCommandFactory.subcommands(context),
                arguments);
    }

    private CommandLine upgrade(List<String> arguments) {
        return family(
                "Shows and raises the feature level after an upgrade.",
                OperatorCommandFactory.upgradeSubcommands(context),
                arguments);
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
