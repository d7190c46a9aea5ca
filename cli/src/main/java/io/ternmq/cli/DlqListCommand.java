package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.DeadLetterAdminClient;
import io.ternmq.cli.client.DeadLetterQueue;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tern dlq list}. */
@Command(
        name = "list",
        description = {
            "Lists the groups that have dead letters: how many there are, and how many were not redriven.",
            "With --json it prints an array of objects: group, deadLetters, redriven, left."
        },
        footer = {"", "Example:", "  tern dlq list"})
final class DlqListCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    DlqListCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try (AdminConnection adminConnection = server.open(context)) {
            var deadLetterAdminClient = new DeadLetterAdminClient(adminConnection);
            var listing = new Listing(
                    new Column("GROUP", "group"),
                    new Column("DEAD LETTERS", "deadLetters"),
                    new Column("REDRIVEN", "redriven"),
                    new Column("LEFT", "left"));
            for (String group : deadLetterAdminClient.groups()) {
                List<DeadLetterQueue> queues = deadLetterAdminClient.queues(group);
                long count = queues.stream().mapToLong(DeadLetterQueue::count).sum();
                long left =
                        queues.stream().mapToLong(DeadLetterQueue::leftCount).sum();
                listing.row(group, count, count - left, left);
            }
            listing.print(common.json(), context.console().out());
        }
        return ExitStatus.OK;
    }
}
