package io.ternmq.cli.timer;

import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.common.DelayedScan;
import io.ternmq.admin.common.FirstItems;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.protocol.message.PropertyNames;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Lists the delayed messages that are due next, from all producers. Messages that use one "
                    + "of RocketMQ's 18 delay levels cannot be cancelled or moved; with --json their "
                    + "recallHandle is empty.",
            "With --json it prints an array of objects: topic, id, dueMs, recallHandle, and job if "
                    + "the list has a keyed job."
        },
        footer = {"  tern timer list", "  tern timer list orders --max 100 --json"})
final class TimerListCommand extends QueueCommand {
    private static final int COUNT_MAX = 1_000;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "only messages of this topic")
    private String topic = "";

    @Option(
            names = "--max",
            paramLabel = "N",
            description = "maximum number of messages, up to 1000 (default: ${DEFAULT-VALUE})")
    private int countMax = 20;

    @Option(
            names = "--all",
            description = "list every message, in no particular order; with --json, one array per page")
    private boolean isAll;

    TimerListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        if (!topic.isEmpty()) {
            NameArguments.checkTopic(topic);
        }
        Ranges.check("--max", countMax, 1, COUNT_MAX);
        return server.administer(context, admin -> {
            if (isAll) {
                printAll(admin.timers());
            } else {
                FirstItems<TimerAdmin.TimedMessage> next =
                        FirstItems.ofDelayed(countMax, count -> DelayedScan.next(admin.timers(), topic, count));
                print(next.items(), true, true);
                context.reportCut("timer list", next.truncated(), "--all lists every message");
            }
            return ExitStatus.OK;
        });
    }

    /** Prints page by page, so that a list of any length needs little memory. */
    private void printAll(TimerAdmin timers) {
        boolean isFirst = true;
        for (String next = ""; next != null && !context.out().checkError(); ) {
            Page<TimerAdmin.TimedMessage> page =
                    DelayedScan.page(timers, topic, new Page.Request(next, Page.LIMIT_MAX));
            boolean isOnlyPage = isFirst && page.next() == null;
            if (isOnlyPage || !page.items().isEmpty()) {
                print(page.items(), isFirst, isOnlyPage);
                isFirst = false;
            }
            next = page.next();
        }
    }

    private void print(List<TimerAdmin.TimedMessage> messages, boolean isFirstPage, boolean isOnlyPage) {
        var listing = new Listing("due", "topic", "id", "dueMs", "recallHandle", "job");
        (common.json() ? List.of("due") : List.of("dueMs", "recallHandle")).forEach(listing::omit);
        // All pages of a table have the columns of its headings.
        if ((isOnlyPage || common.json())
                && messages.stream().allMatch(one -> jobKey(one).isEmpty())) {
            listing.omit("job");
        }

        long nowMs = context.clock().time();
        for (TimerAdmin.TimedMessage one : messages) {
            long dueMs = one.deliverAt().toEpochMilli();
            listing.row(
                    TimeArgument.describe(dueMs, nowMs),
                    one.topic(),
                    one.message().id(),
                    dueMs,
                    one.handle(),
                    jobKey(one));
        }
        listing.print(common.json(), context.out(), isFirstPage);
    }

    private static String jobKey(TimerAdmin.TimedMessage timed) {
        return timed.message().properties().getOrDefault(PropertyNames.JOB_KEY, "");
    }
}
