package io.ternmq.cli.operator;

import io.ternmq.cli.command.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Creates the commands that monitor, configure, upgrade and migrate a server or a database queue. */
public final class OperatorCommandFactory {

    private OperatorCommandFactory() {}

    public static Map<String, Supplier<CommandLine>> upgradeSubcommands(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("status", () -> new CommandLine(new UpgradeStatusCommand(context)));
        commands.put("finalize", () -> new CommandLine(new UpgradeFinalizeCommand(context)));
        return commands;
    }

    public static CommandLine health(CommandContext context) {
        return new CommandLine(new HealthCommand(context));
    }

    public static CommandLine doctor(CommandContext context) {
        return new CommandLine(new DoctorCommand(context));
    }

    public static CommandLine unused(CommandContext context) {
        return new CommandLine(new UnusedCommand(context));
    }

    public static CommandLine alert(CommandContext context) {
        return new CommandLine(new AlertCommands(context));
    }

    public static CommandLine settings(CommandContext context) {
        return new CommandLine(new SettingCommands(context));
    }

    public static CommandLine mqtt(CommandContext context) {
        return new CommandLine(new MqttCommands(context));
    }

    public static CommandLine transaction(CommandContext context) {
        return new CommandLine(new TransactionCommands(context));
    }

    public static CommandLine schema(CommandContext context) {
        return new CommandLine(new SchemaCommand(context));
    }

    public static CommandLine copy(CommandContext context) {
        return new CommandLine(new CopyCommand(context));
    }
}
