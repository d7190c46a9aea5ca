package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.control.ShardsControl;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "add",
        description = {
            "Prints how to start a new node, and waits until it has joined the cluster. The node "
                    + "catches up first, while the cluster keeps serving.",
            "With --json it prints an object: node, added."
        },
        footer = "  tern cluster add 10.0.0.4:10911")
final class ClusterAddCommand extends LeafCommand {

    @Mixin
    private final NodeOptions node;

    @Parameters(paramLabel = "ADDRESS", description = "broker address of the new node")
    private String added = "";

    ClusterAddCommand(CommandContext context) {
        super(context);
        this.node = new NodeOptions(context);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        NodeAddress nodeAddress = NodeOptions.address("ADDRESS", added);
        try (ShardsControl cluster = node.connect()) {
            boolean hintPrinted = false;
            while (!hasJoined(nodeAddress, cluster)) {
                if (!hintPrinted) {
                    hintPrinted = true;
                    context.err().println("Waiting for " + nodeAddress + ". Start it there with an empty directory:");
                    context.err().println(command(nodeAddress));
                }
                TimeUnit.SECONDS.sleep(1); // there is no notification when the node is up, so poll
            }
        }
        return printResult(
                Map.of("node", nodeAddress.toString(), "added", true), nodeAddress + " belongs to the cluster");
    }

    private boolean hasJoined(NodeAddress nodeAddress, ShardsControl cluster) throws IOException {
        try (ShardsControl target = node.connect(nodeAddress)) {
            if (!target.isSameCluster(cluster)) {
                throw new UsageException(
                        nodeAddress + " belongs to another cluster; start it with an empty data directory");
            }
            return target.hasJoined(nodeAddress);
        } catch (IOException notYet) {
            return false;
        }
    }

    private String command(NodeAddress nodeAddress) {
        return "  tern server --data DIR --host " + nodeAddress.host() + " --port " + nodeAddress.port() + " --join "
                + node.address()
                + (nodeAddress.host().matches("localhost|127\\..*") ? "" : " --set cluster.secret-file=FILE");
    }
}
