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
        name = "transfer",
        description = {
            "Transfers leadership to another node and waits until it serves clients. In-flight "
                    + "requests complete first.",
            "With --json it prints an object: leader."
        },
        footer = "  tern cluster transfer 10.0.0.2:10911")
final class ClusterTransferCommand extends LeafCommand {

    @Mixin
    private final NodeOptions node;

    @Parameters(paramLabel = "ADDRESS", description = "broker address of the new leader")
    private String to = "";

    ClusterTransferCommand(CommandContext context) {
        super(context);
        this.node = new NodeOptions(context);
    }

    @Override
    public Integer call() throws IOException {
        NodeAddress target = NodeOptions.address("ADDRESS", to);
        try (ShardsControl cluster = node.connect()) {
            cluster.transfer(target);
        }
        return printResult(Map.of("leader", target.toString()), target + " leads");
    }
}
