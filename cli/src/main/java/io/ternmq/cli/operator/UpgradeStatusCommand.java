package io.ternmq.cli.operator;

import io.ternmq.admin.ClusterAdmin.UpgradeStatus;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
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
                                    ? olderLeaderHint(status).orElse(", the newest")
                                    : "; 'tern upgrade finalize' raises it to " + status.newestLevel()));
        });
    }

    /** The leader gives the status. During a rolling upgrade, its newest level can be below that of this program. */
    static Optional<String> olderLeaderHint(UpgradeStatus status) {
        int known = FeatureLevel.NEWEST.number();
        return status.newestLevel() < known
                ? Optional.of("; level " + known + " needs a newer version on every node")
                : Optional.empty();
    }
}
