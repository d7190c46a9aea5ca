package io.ternmq.cli;

import io.ternmq.InvalidRequestException;
import io.ternmq.RecallResult;
import io.ternmq.cli.client.TimerAdminClient;
import io.ternmq.cli.database.DatabaseQueueAccess;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.client.json.JsonText;
import io.ternmq.jdbc.DelayedMessages.Delayed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern timer} for a queue in a database. */
@Command(
        name = "timer",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, reschedules and cancels pending delayed messages of a queue in a database.")
final class DatabaseTimerCommands {

    private final CommandContext context;

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    DatabaseTimerCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the delayed messages that are due next, from all producers.",
                "With --json it prints an array of objects: topic, id, dueMs, recallHandle."
            },
            footer = {"", "Examples:", "  tern timer list", "  tern timer list orders --max 100 --json"})
    int list(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "only messages of this topic") String topic,
            @Option(
                            names = "--max",
                            paramLabel = "N",
                            defaultValue = "20",
                            description = "maximum number of messages, up to 1000 (default: ${DEFAULT-VALUE})")
                    int countMax) {
        Optional<String> wanted = Optional.ofNullable(topic);
        wanted.ifPresent(NameArguments::checkTopic);
        Ranges.check("--max", countMax, 1, TimerAdminClient.COUNT_MAX);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            List<Delayed> messages = queue.await(queue.tools().delayed().next(wanted, Optional.empty(), countMax));
            if (common.json()) {
                var listing = new Listing(
                        new Column("TOPIC", "topic"),
                        new Column("ID", "id"),
                        new Column("DUE", "dueMs"),
                        new Column("HANDLE", "recallHandle"));
                messages.forEach(one -> listing.row(one.topic(), one.id(), one.dueMs(), one.handle()));
                listing.print(true, context.console().out());
            } else {
                var table = new TextTable("DUE", "TOPIC", "ID");
                long nowMs = context.clock().time();
                messages.forEach(one -> table.row(TimeArgument.describe(one.dueMs(), nowMs), one.topic(), one.id()));
                table.print(context.console().out());
            }
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "move",
            description = {
                "Reschedules a delayed message, or delivers it now. Exits with 1 if it was already delivered.",
                "With --json it prints an object: topic, id, dueMs."
            },
            footer = {
                "",
                "Examples:",
                "  tern timer move orders 7F0000010B2018B4AAC2512C4C7E0000 --at '2026-12-24 18:00'",
                "  tern timer move orders 7F0000010B2018B4AAC2512C4C7E0000 --delay 15m"
            })
    int move(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Mixin RescheduleOptions newTime,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "topic of the message") String topic,
            @Parameters(index = "1", paramLabel = "ID", description = "message id, as shown by 'tern timer list'")
                    String id) {
        NameArguments.checkTopic(topic);
        long nowMs = context.clock().time();
        long dueMs = newTime.dueMs(nowMs);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            if (!queue.await(queue.tools().delayed().move(get(queue, topic, id), dueMs))) {
                context.console().err().println("tern timer move: " + id + " was delivered already");
                return ExitStatus.FAILED;
            }
            context.console().out().println(RescheduleOptions.text(topic, id, dueMs, nowMs, common.json()));
        }
        return ExitStatus.OK;
    }

    private static Delayed get(DatabaseQueueAccess queue, String topic, String id) {
        return queue.await(queue.tools().delayed().next(Optional.of(topic), Optional.of(id), 1)).stream()
                .findFirst()
                .orElseThrow(() -> new InvalidRequestException("no message with id '" + id + "' of topic " + topic
                        + " is pending (expected: one that 'tern timer list' shows)"));
    }

    @Command(
            name = "cancel",
            description = {
                "Cancels delayed messages, so that they are never delivered. Exits with 1 if any was "
                        + "already delivered.",
                "With --json it prints an object: topic, cancelled (ids), delivered (ids that were "
                        + "already delivered)."
            },
            footer = {"", "Example:", "  tern timer cancel orders 7F0000010B2018B4AAC2512C4C7E0000"})
    int cancel(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "topic of the messages") String topic,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "ID",
                            description = "message ids, as shown by 'tern timer list'")
                    List<String> ids) {
        NameArguments.checkTopic(topic);
        List<String> cancelled = new ArrayList<>();
        List<String> delivered = new ArrayList<>();
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            for (String id : ids) {
                String handle = get(queue, topic, id).handle();
                boolean inTime = queue.await(queue.tools().engine().recall(topic, handle)) == RecallResult.CANCELLED;
                (inTime ? cancelled : delivered).add(id);
            }
        }
        if (common.json()) {
            Map<String, Object> fields = Map.of("topic", topic, "cancelled", cancelled, "delivered", delivered);
            context.console().out().println(JsonText.line(fields));
        } else {
            cancelled.forEach(id -> context.console().out().println("cancelled " + id));
            delivered.forEach(id -> context.console().err().println(id + " was delivered already"));
        }
        return delivered.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
