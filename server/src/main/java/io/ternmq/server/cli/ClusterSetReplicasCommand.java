package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "set-replicas",
        description = {
            "Changes the number of nodes that store each shard. The cluster then moves one replica at a time; "
                    + "'tern cluster status' shows the progress. Safe to repeat.",
            "With --json it prints an object: replicas, changed."
        },
        footer = "  tern cluster set-replicas 5")
final class ClusterSetReplicasCommand extends LeafCommand {
    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "COUNT", description = "an odd number, from 3 to the number of nodes")
    private int replicas;

    ClusterSetReplicasCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        return server.administer(context, admin -> {
            boolean isChanged = admin.cluster().setReplicas(replicas);
            return printResult(
                    Map.of("replicas", replicas, "changed", isChanged),
                    isChanged
                            ? "each shard gets " + replicas + " replicas; 'tern cluster status' shows the progress"
                            : "nothing to change: the number of replicas is " + replicas);
        });
    }
}
