package io.ternmq.server.cli;

import io.ternmq.cli.CommandContext;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.control.ShardsControl;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern cluster transfer}. */
@Command(
        name = "transfer",
        description = {
            "Transfers leadership to another node and waits until it serves clients. In-flight "
                    + "requests complete first.",
            "With --json it prints an object: leader."
        },
        footer = {"", "Example:", "  tern cluster transfer 10.0.0.2:10911"})
final class ClusterTransferCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final NodeOptions node;

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "ADDRESS", description = "broker address of the new leader")
    private String to = "";

    ClusterTransferCommand(CommandContext context) {
        this.context = context;
        this.node = new NodeOptions(context);
    }

    @Override
    public Integer call() throws IOException {
        NodeAddress target = NodeOptions.address("ADDRESS", to);
        try (ShardsControl cluster = node.connect()) {
            cluster.transfer(target);
        }
        context.console()
                .out()
                .println(common.json() ? JsonText.line(Map.of("leader", target.toString())) : target + " leads");
        return ExitStatus.OK;
    }
}
