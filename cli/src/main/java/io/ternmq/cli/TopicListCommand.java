package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.TopicAdminClient;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tern topic list}. */
@Command(
        name = "list",
        description = {"Lists the topics.", "With --json it prints an array of objects: topic, queues, permission."},
        footer = {"", "Example:", "  tern topic list --json"})
final class TopicListCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Option(names = "--all", description = "include retry, dead-letter and internal topics")
    private boolean all;

    TopicListCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try (AdminConnection adminConnection = server.open(context)) {
            var topicAdminClient = new TopicAdminClient(adminConnection);
            var listing = new Listing(
                    new Column("TOPIC", "topic"),
                    new Column("QUEUES", "queues"),
                    new Column("PERMISSION", "permission"));
            for (String name : all ? topicAdminClient.allNames() : topicAdminClient.names()) {
                topicAdminClient
                        .find(name)
                        .ifPresent(route -> listing.row(name, route.readable().size(), PermissionText.of(route)));
            }
            listing.print(common.json(), context.console().out());
        }
        return ExitStatus.OK;
    }
}
