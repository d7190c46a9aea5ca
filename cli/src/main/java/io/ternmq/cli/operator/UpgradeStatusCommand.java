package io.ternmq.cli.operator;

import io.ternmq.admin.ClusterAdmin.UpgradeStatus;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = {
            "Shows the feature level, and whether the upgrade is finalized.",
            "With --json it prints an object: level, newestLevel."
        },
        footer = "  tern upgrade status")
final class UpgradeStatusCommand extends LeafCommand {
    @Mixin
    private final ServerOptions server = new ServerOptions();

    UpgradeStatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        return server.administer(context, admin -> {
            UpgradeStatus status = admin.cluster().upgradeStatus();
            return printResult(
                    Map.of("level", status.level(), "newestLevel", status.newestLevel()),
                    "feature level " + status.level()
                            + (status.level() == status.newestLevel()
                                    ? ", the newest"
                                    : "; 'tern upgrade finalize' raises it to " + status.newestLevel()));
        });
    }
}
