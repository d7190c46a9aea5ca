package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.GroupAdminClient;
import io.ternmq.cli.client.GroupProgress;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.client.admin.SystemNames;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tern group list}. */
@Command(
        name = "list",
        description = {
            "Lists the consumer groups.",
            "With --json it prints an array of objects: group, members, lag, retryMax."
        },
        footer = {"", "Example:", "  tern group list"})
final class GroupListCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Option(names = "--all", description = "include internal groups of the server and its clients")
    private boolean all;

    GroupListCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try (AdminConnection adminConnection = server.open(context)) {
            var groupAdminClient = new GroupAdminClient(adminConnection);
            var listing = new Listing(
                    new Column("GROUP", "group"),
                    new Column("MEMBERS", "members"),
                    new Column("LAG", "lag"),
                    new Column("RETRIES", "retryMax"));
            for (var entry : groupAdminClient.configs().entrySet()) {
                String group = entry.getKey();
                if (all || !SystemNames.isGroup(group)) {
                    long lag = groupAdminClient.progress(group).stream()
                            .mapToLong(GroupProgress::lag)
                            .sum();
                    int members = groupAdminClient.clients(group).size();
                    listing.row(group, members, lag, entry.getValue().number("retryMaxTimes", 0));
                }
            }
            listing.print(common.json(), context.console().out());
        }
        return ExitStatus.OK;
    }
}
