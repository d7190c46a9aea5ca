package io.ternmq.cli;

import io.ternmq.admin.GroupView;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.client.admin.SystemNames;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {
            "Lists the consumer groups.",
            "With --json it prints an array of objects: group, members, lag, retryMax."
        },
        footer = {"", "Example:", "  tern group list"})
final class GroupListCommand extends QueueCommand {

    @Option(names = "--all", description = "include internal groups of the server and its clients")
    private boolean all;

    GroupListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        return server.administer(context, admin -> {
            List<Column> columns = List.of(
                    new Column("GROUP", "group"),
                    new Column("MEMBERS", "members"),
                    new Column("LAG", "lag"),
                    new Column("RETRIES", "retryMax"));
            int count = Lookups.hasSettings(admin) ? columns.size() : columns.size() - 1;
            var listing = new Listing(columns.subList(0, count).toArray(Column[]::new));
            for (GroupView group : Lookups.groups(admin)) {
                if (all || !SystemNames.isGroup(group.name())) {
                    Object[] cells = {group.name(), group.members(), group.lagMessages(), group.retriesMax()};
                    listing.row(Arrays.copyOf(cells, count));
                }
            }
            listing.print(common.json(), context.out());
            return ExitStatus.OK;
        });
    }
}
