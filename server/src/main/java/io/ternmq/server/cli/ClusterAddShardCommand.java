package io.ternmq.server.cli;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.server.wiring.cluster.ShardAddition;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "add-shard",
        description = {
            "Adds a shard to a running cluster or standalone server. No key moves: new topics use the shard, and "
                    + "'tern topic set --partitions' extends a topic onto it. Safe to repeat.",
            "With --json it prints an object: shards, added."
        },
        footer = "  tern cluster add-shard --shards 2")
final class ClusterAddShardCommand extends LeafCommand {
    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Option(
            names = "--shards",
            required = true,
            paramLabel = "COUNT",
            description = "the number of shards afterwards, one more than now")
    private int shards;

    ClusterAddShardCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        try {
            return add();
        } catch (OutcomeUnknownException e) {
            throw new OutcomeUnknownException(
                    e.getMessage() + "; the shard may have been added, and it is safe to repeat the command", e);
        }
    }

    private int add() throws IOException {
        return server.administerAndWait(context, ShardAddition.LEADER_WAIT, admin -> {
            boolean isAdded = admin.cluster().addShard(shards);
            return printResult(
                    Map.of("shards", shards, "added", isAdded),
                    isAdded
                            ? "shard " + (shards - 1) + " was added; new topics use it"
                            : "nothing to add: the number of shards is " + shards);
        });
    }
}
