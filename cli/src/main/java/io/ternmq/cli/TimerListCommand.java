package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.PendingTimer;
import io.ternmq.cli.client.TimerAdminClient;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.TextTable;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern timer list}. */
@Command(
        name = "list",
        description = {
            "Lists the delayed messages that are due next, from all producers. Messages that use one "
                    + "of RocketMQ's 18 delay levels cannot be cancelled or moved; with --json their "
                    + "recallHandle is empty.",
            "With --json it prints an array of objects: topic, id, dueMs, recallHandle."
        },
        footer = {"", "Examples:", "  tern timer list", "  tern timer list orders --max 100 --json"})
final class TimerListCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "only messages of this topic")
    private String topic = "";

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "20",
            description = "maximum number of messages, up to 1000 (default: ${DEFAULT-VALUE})")
    private int countMax;

    TimerListCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (!topic.isEmpty()) {
            NameArguments.checkTopic(topic);
        }
        Ranges.check("--max", countMax, 1, TimerAdminClient.COUNT_MAX);
        try (AdminConnection adminConnection = server.open(context)) {
            TimerAdminClient.Listed listed = new TimerAdminClient(adminConnection).next(topic, "", countMax);
            if (common.json()) {
                print(listed.messages());
            } else {
                var table = new TextTable("DUE", "TOPIC", "ID");
                long nowMs = context.clock().time();
                listed.messages()
                        .forEach(one -> table.row(TimeArgument.describe(one.dueMs(), nowMs), one.topic(), one.id()));
                table.print(context.console().out());
            }
            if (!listed.complete()) {
                context.console()
                        .err()
                        .println(
                                "tern timer list: too many messages are pending to scan them all; earlier ones may be missing");
            }
        }
        return ExitStatus.OK;
    }

    private void print(List<PendingTimer> messages) {
        var listing = new Listing(Arrays.stream(new String[] {"topic", "id", "dueMs", "recallHandle"})
                .map(field -> new Column(field, field))
                .toArray(Column[]::new));
        messages.forEach(one -> listing.row(one.topic(), one.id(), one.dueMs(), one.recallHandle()));
        listing.print(true, context.console().out());
    }
}
