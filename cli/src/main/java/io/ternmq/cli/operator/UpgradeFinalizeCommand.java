package io.ternmq.cli.operator;

import io.ternmq.admin.ClusterAdmin.UpgradeStatus;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "finalize",
        description = {
            "Raises the feature level, which enables the new version's features. The previous version cannot open "
                    + "the data afterwards. All nodes must be running the new version. Safe to repeat.",
            "With --json it prints an object: level, changed."
        },
        footer = "  tern upgrade finalize")
final class UpgradeFinalizeCommand extends LeafCommand {
    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Option(names = "--level", paramLabel = "NUMBER", description = "the feature level (default: the server's newest)")
    private @Nullable Integer level;

    UpgradeFinalizeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        return server.administer(context, admin -> {
            UpgradeStatus status = admin.cluster().upgradeStatus();
            int wanted = level != null ? level : status.newestLevel();
            boolean isChanged = admin.cluster().finalizeUpgrade(wanted) || status.level() < wanted;
            return printResult(
                    Map.of("level", wanted, "changed", isChanged),
                    (isChanged ? "finalized" : "nothing to change") + ": the feature level is " + wanted
                            + UpgradeStatusCommand.olderLeaderHint(status).orElse(""));
        });
    }
}
