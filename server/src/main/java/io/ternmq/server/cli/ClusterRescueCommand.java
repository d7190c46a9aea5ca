package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingsReader;
import io.ternmq.server.wiring.cluster.NodeRescue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rescue",
        description = {
            "Forced recovery after most nodes are permanently lost: prepares a stopped node's data "
                    + "directory to bootstrap a new cluster. First run it without --yes on each surviving node "
                    + "to see its log position, then with --yes on the node with the highest position.",
            "With --json it prints an object: position (null where the node does not have the shard), completed, and lostCluster with"
                    + " --yes."
        },
        footer = {"  tern cluster rescue --data data", "  tern cluster rescue --data data --yes"})
final class ClusterRescueCommand extends LeafCommand {

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "data directory of the node, which must be stopped (default: data)")
    private Path data = Path.of("data");

    @Option(names = "--yes", description = "leave the old cluster; the lost nodes must never come back")
    private boolean leaves;

    ClusterRescueCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        ServerConfig settings = new SettingsReader().settings();
        List<NodeRescue> found =
                leaves ? ClusteredServer.rescueAll(settings, data) : ClusteredServer.inspectForRescue(settings, data);
        context.out().println(common.json() ? json(found) : text(found));
        return ExitStatus.OK;
    }

    private String text(List<NodeRescue> shards) {
        List<String> lines = new ArrayList<>();
        for (int number = 0; number < shards.size(); number++) {
            NodeRescue found = shards.get(number);
            if (!found.hasReplica()) {
                lines.add("Shard " + number + " is not on this node");
                continue;
            }
            lines.add("The log " + (shards.size() == 1 ? "" : "of shard " + number + " ") + "goes up to position "
                    + found.positionBytes()
                    + (found.completed() == 0 ? "" : ", with " + found.completed() + " pending batches"));
        }
        boolean hasLeft = shards.get(0).backupDirectory() != null
                && shards.stream().filter(NodeRescue::hasReplica).allMatch(shard -> shard.backupDirectory() != null);
        lines.add(
                !hasLeft
                        ? "This node has not left its cluster yet: run again with --yes on the node with the "
                                + "highest position"
                        : "Later writes that only other nodes stored are lost. Bootstrap the new cluster with:\n  "
                                + "tern server --data " + data + " --cluster HOST:PORT"
                                + "     with only this node's address\nand let empty nodes join. The old cluster's files are in "
                                + shards.get(0).backupDirectory());
        return String.join("\n", lines);
    }

    private static String json(List<NodeRescue> shards) {
        Map<String, Object> fields = fields(shards.get(0));
        if (shards.size() > 1) {
            fields.put(
                    "shards", shards.stream().map(ClusterRescueCommand::fields).toList());
        }
        return JsonText.line(fields);
    }

    private static Map<String, Object> fields(NodeRescue found) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("position", found.hasReplica() ? found.positionBytes() : null);
        fields.put("completed", found.completed());
        if (found.backupDirectory() != null) {
            fields.put("lostCluster", found.backupDirectory().toString());
        }
        return fields;
    }
}
