package io.ternmq.cli.operator;

import io.ternmq.admin.SettingAdmin.SettingView;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Listing;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "settings",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists the server's settings, and changes them without a restart.")
final class SettingCommands extends HelpOption {
    private static final String JSON = "With --json it prints an object: key, value, source, isLive.";

    private final CommandContext context;

    SettingCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the settings with their sources; in a cluster, those of the leader of shard 0.",
                "With --json it prints an array of objects: key, value, source, isLive."
            },
            footer = "  tern settings list --live")
    int list(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Option(names = "--live", description = "only those that can be changed without a restart")
                    boolean onlyLive) {
        List<SettingView> all =
                server.administer(context, admin -> admin.settings().list());
        return context.print(
                common,
                listing(all.stream()
                        .filter(setting -> setting.isLive() || !onlyLive)
                        .toList()));
    }

    @Command(
            name = "set",
            description = {
                "Changes a setting on all nodes. The value survives restarts, and overrides files and flags.",
                JSON
            },
            footer = {"  tern settings set log.retention-time 7d", "  tern settings set logging.level debug"})
    int set(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "KEY", description = "one of 'tern settings list --live'") String key,
            @Parameters(
                            paramLabel = "VALUE",
                            description = "as in a configuration file; a duration without a unit is in milliseconds")
                    String value) {
        return print(server.administer(context, admin -> admin.settings().set(key, value)), common);
    }

    @Command(
            name = "reset",
            description = {"Returns a setting to the value that each node was configured with.", JSON},
            footer = "  tern settings reset logging.level")
    int reset(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "KEY", description = "the name of the setting") String key) {
        return print(server.administer(context, admin -> admin.settings().reset(key)), common);
    }

    private int print(SettingView setting, CommonOptions common) {
        return context.print(
                common,
                listing(List.of(setting)).objects().get(0),
                setting.key() + " = " + setting.value() + " (" + setting.source() + ")");
    }

    private static Listing listing(List<SettingView> settings) {
        var listing = new Listing("key", "value", "source", "isLive").titled("isLive", "LIVE");
        settings.forEach(setting -> listing.row(setting.key(), setting.value(), setting.source(), setting.isLive()));
        return listing;
    }
}
