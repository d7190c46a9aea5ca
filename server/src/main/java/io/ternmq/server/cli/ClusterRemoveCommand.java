package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.control.ShardsControl;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = {
            "Permanently removes a node from the cluster. Stop the node first; it must not be a leader.",
            "With --json it prints an object: node, removed."
        },
        footer = "  tern cluster remove 10.0.0.3:10911")
final class ClusterRemoveCommand extends LeafCommand {

    @Mixin
    private final NodeOptions node;

    @Parameters(paramLabel = "ADDRESS", description = "broker address of the node")
    private String gone = "";

    ClusterRemoveCommand(CommandContext context) {
        super(context);
        this.node = new NodeOptions(context);
    }

    @Override
    public Integer call() throws IOException {
        NodeAddress nodeAddress = NodeOptions.address("ADDRESS", gone);
        try (ShardsControl cluster = node.connect()) {
            cluster.remove(nodeAddress);
        }
        return printResult(
                Map.of("node", nodeAddress.toString(), "removed", true), nodeAddress + " was removed from the cluster");
    }
}
