package io.ternmq.cli;

import io.ternmq.Message;
import io.ternmq.cli.client.DeadLetterAdminClient;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.database.DatabaseDeadLetters;
import io.ternmq.cli.database.DatabaseQueueAccess;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern dlq} for a queue in a database. */
@Command(
        name = "dlq",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, shows, edits, redrives and purges dead letters of a queue in a database.")
final class DatabaseDeadLetterCommands {

    private static final int RATE_MAX = 100_000;

    private final CommandContext context;

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    DatabaseDeadLetterCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the groups that have dead letters: how many there are, and how many were not redriven.",
                "With --json it prints an array of objects: group, deadLetters, redriven, left."
            },
            footer = {"", "Example:", "  tern dlq list"})
    int list(@Mixin ServerOptions server, @Mixin CommonOptions common) {
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            var listing = new Listing(
                    new Column("GROUP", "group"),
                    new Column("DEAD LETTERS", "deadLetters"),
                    new Column("REDRIVEN", "redriven"),
                    new Column("LEFT", "left"));
            String prefix = DeadLetterAdminClient.topic("");
            for (String topic : queue.await(queue.tools().allTopics())) {
                if (topic.startsWith(prefix)) {
                    String group = topic.substring(prefix.length());
                    var deadLetters = new DatabaseDeadLetters(queue, group);
                    long count = deadLetters.count();
                    long redriven = deadLetters.redrivenCount();
                    listing.row(group, count, redriven, count - redriven);
                }
            }
            listing.print(common.json(), context.console().out());
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "show",
            description = {
                "Shows a group's dead letters, oldest first, with their original topics.",
                "With --json it prints a line for each message, as 'tern sub --json' does, with originTopic and redriven."
            },
            footer = {"", "Example:", "  tern dlq show billing --left --max 100 --json"})
    int show(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "consumer group") String group,
            @Option(names = "--from-offset", paramLabel = "N", description = "start at this offset") long fromOffset,
            @Option(
                            names = "--max",
                            paramLabel = "N",
                            defaultValue = "20",
                            description = "maximum number of messages (default: ${DEFAULT-VALUE})")
                    int countMax,
            @Option(names = "--left", description = "only those that were not redriven") boolean onlyLeft,
            @Option(names = "--hex", description = "show bodies in hex") boolean hex) {
        NameArguments.checkGroup(group);
        Ranges.check("--max", countMax, 1, Integer.MAX_VALUE);
        Ranges.check("--from-offset", fromOffset, 0, Long.MAX_VALUE);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            new DatabaseDeadLetters(queue, group)
                    .forEach(
                            fromOffset,
                            onlyLeft,
                            countMax,
                            (message, shown, redriven) ->
                                    print(message.partition().topic(), shown, redriven, common.json(), hex));
        }
        return ExitStatus.OK;
    }

    private void print(String origin, MessageDetails message, boolean redriven, boolean json, boolean hex) {
        if (json) {
            Map<String, Object> fields = MessageFormat.fields(message);
            fields.put("originTopic", origin);
            fields.put("redriven", redriven);
            context.console().out().println(JsonText.line(fields));
        } else {
            context.console()
                    .out()
                    .println(MessageFormat.line(message, hex) + "  from=" + origin + (redriven ? "  redriven" : ""));
        }
    }

    @Command(
            name = "redrive",
            description = {
                "Resends dead letters to their original topics. Each is sent once, even if the command is"
                        + " repeated or interrupted.",
                "With --json it prints an object: group, redriven, topics, failed (objects: offset, id, reason), left."
            },
            footer = {"", "Examples:", "  tern dlq redrive billing --all", "  tern dlq redrive billing --offset 4"})
    int redrive(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "consumer group") String group,
            @Option(names = "--all", description = "all dead letters not yet redriven") boolean all,
            @Option(
                            names = "--offset",
                            paramLabel = "N",
                            description = "the dead letter at this offset; may be repeated")
                    List<Long> offsets,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "maximum messages per second (default: ${DEFAULT-VALUE})")
                    int rate) {
        NameArguments.checkGroup(group);
        Ranges.check("--rate", rate, 1, RATE_MAX);
        List<Long> chosen = offsets == null ? List.of() : offsets;
        if (all != chosen.isEmpty()) {
            throw new UsageException(
                    all
                            ? "--all together with --offset (expected: one of them)"
                            : "nothing is chosen (expected: --all or --offset)");
        }
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            var deadLetters = new DatabaseDeadLetters(queue, group);
            var rateLimiter = new PacingLimiter(rate, context.nanoClock());
            var progress = new ProgressLine(context.console(), context.nanoClock());
            Map<String, Long> countByTopic = new TreeMap<>();
            List<Map<String, Object>> failed = new ArrayList<>();
            DatabaseDeadLetters.Visitor send = (message, shown, redriven) -> {
                rateLimiter.await();
                String reason = deadLetters.redrive(message);
                if (reason.isEmpty()) {
                    countByTopic.merge(message.partition().topic(), 1L, Long::sum);
                    progress.show(() -> sum(countByTopic) + " redriven");
                } else {
                    failed.add(failure(message, reason));
                }
            };
            if (all) {
                deadLetters.forEach(0, true, Integer.MAX_VALUE, send);
            } else {
                chosen.forEach(offset -> deadLetters.visitAt(offset, send));
            }
            progress.clear();
            report(group, common.json(), countByTopic, failed, deadLetters.count() - deadLetters.redrivenCount());
            return failed.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
        }
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<String, Object> failure(StoredMessage message, String reason) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("offset", message.offset());
        fields.put("id", message.id());
        fields.put("reason", reason);
        return fields;
    }

    private void report(
            String group, boolean json, Map<String, Long> countByTopic, List<Map<String, Object>> failed, long left) {
        if (json) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("group", group);
            fields.put("redriven", sum(countByTopic));
            fields.put("topics", countByTopic);
            fields.put("failed", failed);
            fields.put("left", left);
            context.console().out().println(JsonText.line(fields));
            return;
        }
        context.console()
                .out()
                .println("redrove " + sum(countByTopic) + " dead letters of group " + group + ", " + left + " left");
        failed.forEach(each -> context.console()
                .err()
                .println("offset " + each.get("offset") + "  " + each.get("id") + "  not redriven: "
                        + each.get("reason")));
    }

    @Command(
            name = "edit",
            description = {
                "Resends a modified copy of a dead letter. Without --body or --file it opens the body in "
                        + "your editor (VISUAL, EDITOR). The original is unchanged and marked as redriven.",
                "With --json it prints an object: group, offset, topic, id."
            },
            footer = {
                "",
                "Examples:",
                "  tern dlq edit billing --offset 4",
                "  tern dlq edit billing --offset 4 --body '{\"amount\": 12}' --property checked=yes"
            })
    int edit(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Mixin DeadLetterChange change,
            @Parameters(paramLabel = "GROUP", description = "consumer group") String group)
            throws IOException {
        NameArguments.checkGroup(group);
        change.check(context.console().terminal());
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            var deadLetters = new DatabaseDeadLetters(queue, group);
            StoredMessage dead =
                    change.id().isPresent() ? deadLetters.withId(change.id().get()) : deadLetters.at(change.offset());
            Optional<byte[]> body = change.body(dead.body());
            if (change.isUnchanged(dead.body(), body)) {
                context.console().err().println(DeadLetterChange.UNCHANGED_MESSAGE);
                return ExitStatus.FAILED;
            }
            String topic = change.topic().orElse(dead.partition().topic());
            String reason = deadLetters.sendChanged(dead, topic, message -> changed(message, change, body));
            if (!reason.isEmpty()) {
                context.console().err().println("tern dlq edit: not sent: " + reason);
                return ExitStatus.FAILED;
            }
            var sent = new DeadLetterChange.Sent(group, dead.offset(), topic, dead.id());
            context.console().out().println(sent.text(common.json()));
        }
        return ExitStatus.OK;
    }

    private static Message changed(Message message, DeadLetterChange change, Optional<byte[]> body) {
        Message changed = message;
        for (Map.Entry<String, String> each : change.properties().entrySet()) {
            changed = changed.property(each.getKey(), each.getValue());
        }
        if (change.tag().isPresent()) {
            changed = changed.tag(change.tag().get());
        }
        if (!change.keys().isEmpty()) {
            changed = changed.keys(change.keys());
        }
        return body.isPresent() ? changed.body(body.get()) : changed;
    }

    @Command(
            name = "purge",
            description = {
                "Permanently deletes all dead letters of a group.",
                "With --json it prints an object: group, purged."
            },
            footer = {"", "Example:", "  tern dlq purge billing --yes"})
    int purge(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "consumer group") String group,
            @Option(names = "--yes", description = "confirm the deletion") boolean yes) {
        NameArguments.checkGroup(group);
        if (!yes) {
            throw new UsageException("purging the dead letters of group '" + group + "' (expected: --yes)");
        }
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            long count = new DatabaseDeadLetters(queue, group).count();
            queue.await(queue.tools().engine().admin().deleteTopic(DeadLetterAdminClient.topic(group)));
            context.console()
                    .out()
                    .println(
                            common.json()
                                    ? JsonText.line(Map.of("group", group, "purged", count))
                                    : "purged " + count + " dead letters of group " + group);
        }
        return ExitStatus.OK;
    }
}
