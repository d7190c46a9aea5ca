package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.server.wiring.cluster.NodeAddresses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "set-address",
        description = {
            "Changes the addresses of nodes in a stopped node's data directory, and keeps its messages. If one node "
                    + "moves while the others keep a quorum, run it on that node. Otherwise stop all nodes, and run "
                    + "the same command on each.",
            "With --json it prints an object: node, nodes and unknown."
        },
        footer = {
            "  tern cluster set-address --data data 10.0.0.3:10911=10.0.0.7:10911",
            "  tern cluster set-address --data data 10.0.0.1:10911=mq-1:10911 10.0.0.2:10911=mq-2:10911"
        })
final class ClusterSetAddressCommand extends LeafCommand {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "data directory of the node, which must be stopped (default: data)")
    private Path data = Path.of("data");

    @Parameters(
            paramLabel = "OLD=NEW",
            arity = "1..*",
            description = "a node's old and new broker address, as HOST:PORT")
    private List<String> pairs = List.of();

    ClusterSetAddressCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NodeAddresses changed;
        try {
            changed = NodeAddresses.change(data, moves());
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", changed.own().toString());
        fields.put("nodes", texts(changed.nodes()));
        fields.put("unknown", texts(changed.unknown()));
        String ignored = changed.unknown().isEmpty()
                ? ""
                : "\nIgnored " + changed.unknown() + ": no node with a replica had that address";
        return printResult(
                fields, "This node is now " + changed.own() + ", in the cluster of " + changed.nodes() + ignored);
    }

    private Map<NodeAddress, NodeAddress> moves() {
        Map<NodeAddress, NodeAddress> moves = new LinkedHashMap<>();
        for (String pair : pairs) {
            String[] addresses = pair.split("=", -1);
            if (addresses.length != 2) {
                throw new UsageException("'" + pair + "' (expected: OLD=NEW, each as HOST:PORT)");
            }
            NodeAddress next = NodeAddress.parse(addresses[1]);
            if (moves.containsValue(next) || moves.put(NodeAddress.parse(addresses[0]), next) != null) {
                throw new UsageException("'" + pair + "' (expected: each old and each new address once)");
            }
        }
        return moves;
    }

    private static List<String> texts(List<NodeAddress> addresses) {
        return addresses.stream().map(NodeAddress::toString).toList();
    }
}
