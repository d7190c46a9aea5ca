package io.ternmq.server.cli;

import io.ternmq.cli.CommandContext;
import io.ternmq.cli.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cluster.control.ClusterControl;
import io.ternmq.cluster.control.NodeView;
import io.ternmq.cluster.control.ShardsControl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = {
            "Shows the nodes of a cluster with their roles and replication progress. Queries each "
                    + "node directly, so it also works without a leader.",
            "With --json it prints an array of objects: address, role (leader, follower, copies, silent), term, batch, behind,"
                    + " logBytes. With several shards there is one for each node and shard, and shard says which."
        },
        footer = {
            "",
            "Fails if any shard has no leader.",
            "",
            "Example:",
            "  tern cluster status --node 127.0.0.1:10911"
        })
final class ClusterStatusCommand extends LeafCommand {
    private static final List<Column> COLUMNS = List.of(
            new Column("NODE", "address"),
            new Column("ROLE", "role"),
            new Column("TERM", "term"),
            new Column("BATCH", "batch"),
            new Column("BEHIND", "behind"),
            new Column("LOG BYTES", "logBytes"));

    @Mixin
    private final NodeOptions node;

    ClusterStatusCommand(CommandContext context) {
        super(context);
        this.node = new NodeOptions(context);
    }

    @Override
    public Integer call() throws IOException {
        try (ShardsControl cluster = node.connect()) {
            List<ClusterControl> shards = cluster.shards();
            boolean isSingleShard = shards.size() == 1;
            List<Column> columns = new ArrayList<>(COLUMNS);
            if (!isSingleShard) {
                columns.add(0, new Column("SHARD", "shard"));
            }
            var listing = new Listing(columns.toArray(Column[]::new));
            List<String> problems = new ArrayList<>();
            for (int number = 0; number < shards.size(); number++) {
                List<NodeView> nodes = shards.get(number).nodes();
                for (NodeView view : nodes) {
                    listing.row(
                            isSingleShard
                                    ? cells(view).toArray()
                                    : cells(number, view).toArray());
                }
                if (nodes.stream().noneMatch(view -> view.role().equals("leader"))) {
                    problems.add(isSingleShard ? "there is no leader" : "shard " + number + " has no leader");
                }
            }
            listing.print(common.json(), context.out());
            problems.forEach(problem -> context.err().println("tern cluster status: " + problem));
            return problems.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
        }
    }

    private static List<Object> cells(int shard, NodeView view) {
        List<Object> cells = new ArrayList<>(cells(view));
        cells.add(0, shard);
        return cells;
    }

    private static List<Object> cells(NodeView view) {
        return List.of(
                view.address().toString(), view.role(), view.term(), view.batch(), view.behind(), view.logBytes());
    }
}
