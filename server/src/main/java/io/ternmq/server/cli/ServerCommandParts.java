package io.ternmq.server.cli;

import io.ternmq.admin.NodeReport;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerParts;
import io.ternmq.server.diagnostics.NodeInspector;
import io.ternmq.server.settings.RegistrationPlan;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingsReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Adds this module's commands to the command line. */
final class ServerCommandParts implements ServerParts {
    private static final String SERVER_DOC = "Runs the message queue in this process.";

    @Override
    public CommandSpec server() {
        CommandSpec server = CommandSpec.create().usageMessage(new UsageMessageSpec().description(SERVER_DOC));
        for (ServerFlag flag : ServerFlag.values()) {
            server.addOption(OptionSpec.builder(flag.flag())
                    .paramLabel(flag.valueName())
                    .description(flag.doc())
                    .type(String.class)
                    .build());
        }
        return server.addOption(OptionSpec.builder("--check").build())
                .addOption(OptionSpec.builder("--json").build())
                .addOption(OptionSpec.builder("--help", "-h").build());
    }

    @Override
    public Map<String, Supplier<CommandLine>> cluster(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("status", () -> new CommandLine(new ClusterStatusCommand(context)));
        commands.put("add", () -> new CommandLine(new ClusterAddCommand(context)));
        commands.put("add-shard", () -> new CommandLine(new ClusterAddShardCommand(context)));
        commands.put("set-replicas", () -> new CommandLine(new ClusterSetReplicasCommand(context)));
        commands.put("transfer", () -> new CommandLine(new ClusterTransferCommand(context)));
        commands.put("remove", () -> new CommandLine(new ClusterRemoveCommand(context)));
        commands.put("set-address", () -> new CommandLine(new ClusterSetAddressCommand(context)));
        commands.put("rescue", () -> new CommandLine(new ClusterRescueCommand(context)));
        return commands;
    }

    @Override
    public Map<String, Supplier<CommandLine>> log(CommandContext context) {
        return Map.of("dump", () -> new CommandLine(new LogDumpCommand(context)));
    }

    @Override
    public CommandLine backup(CommandContext context) {
        return new CommandLine(new BackupCommand(context))
                .addSubcommand(new BackupListCommand(context))
                .addSubcommand(new BackupVerifyCommand(context))
                .addSubcommand(new BackupPruneCommand(context));
    }

    @Override
    public CommandLine restore(CommandContext context) {
        return new CommandLine(new RestoreCommand(context));
    }

    @Override
    public Map<String, Supplier<CommandLine>> standby(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("status", () -> new CommandLine(new StandbyStatusCommand(context)));
        commands.put("promote", () -> new CommandLine(new StandbyPromoteCommand(context)));
        commands.put("tail", () -> new CommandLine(new StandbyTailCommand(context)));
        return commands;
    }

    @Override
    public Map<String, Supplier<CommandLine>> definitions(CommandContext context) {
        return Map.of("export", () -> new CommandLine(new DefinitionsExportCommand(context)));
    }

    @Override
    public CommandLine apply(CommandContext context) {
        return new CommandLine(new ApplyCommand(context));
    }

    @Override
    public CommandLine version(CommandContext context) {
        return new CommandLine(new VersionCommand(context));
    }

    @Override
    public NodeReport inspect(CommandContext context, Path dataDirectory, Optional<Path> configFile) {
        var settings = new SettingsReader();
        configFile.ifPresent(settings::file);
        settings.value(ServerSetting.DATA_DIR, dataDirectory.toString(), "--data");
        return new NodeInspector(settings::settings, context.clock(), context.nanoClock()).report(false);
    }

    @Override
    public Map<String, String> registrySettings(Path configFile) {
        return RegistrationPlan.accessOptions(
                new SettingsReader().file(configFile).settings());
    }
}
