package io.ternmq.cli;

import io.ternmq.Partition;
import io.ternmq.cli.database.DatabaseQueueAccess;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.OffsetRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern group} for a queue in a database. */
@Command(
        name = "group",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, creates, describes, resets and deletes consumer groups of a queue in a database.")
final class DatabaseGroupCommands {

    private final CommandContext context;

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    DatabaseGroupCommands(CommandContext context) {
        this.context = context;
    }

    /** A group's committed offset and lag in one queue. */
    private record Progress(Partition queue, long end, long offset, long lag) {

        Map<String, Object> fields() {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", queue.topic());
            fields.put("broker", queue.broker());
            fields.put("queue", queue.id());
            fields.put("end", end);
            fields.put("offset", offset);
            fields.put("lag", lag());
            return fields;
        }
    }

    private static List<Progress> progress(DatabaseQueueAccess queue, String group) {
        List<Progress> rows = new ArrayList<>();
        new TreeMap<>(queue.await(queue.tools().positions(group))).forEach((partition, position) -> {
            OffsetRange range = queue.range(partition);
            long offset = Math.min(position.oldest(range.begin()), range.end());
            rows.add(new Progress(partition, range.end(), offset, position.lag(range.begin(), range.end())));
        });
        return rows;
    }

    @Command(
            name = "list",
            description = {
                "Lists the consumer groups.",
                "With --json it prints an array of objects: group, members, lag."
            },
            footer = {"", "Example:", "  tern group list"})
    int list(@Mixin ServerOptions server, @Mixin CommonOptions common) {
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            var listing = new Listing(
                    new Column("GROUP", "group"), new Column("MEMBERS", "members"), new Column("LAG", "lag"));
            for (String group : queue.await(queue.tools().engine().admin().groups())) {
                long lag =
                        progress(queue, group).stream().mapToLong(Progress::lag).sum();
                listing.row(group, queue.await(queue.tools().members(group)).size(), lag);
            }
            listing.print(common.json(), context.console().out());
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "create",
            description = {"Creates a consumer group.", "With --json it prints an object: group, created."},
            footer = {"", "Example:", "  tern group create billing"})
    int create(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "group name") String group) {
        NameArguments.checkGroup(group);
        try (DatabaseQueueAccess queue = server.database(context, true)) {
            boolean isNew =
                    !queue.await(queue.tools().engine().admin().groups()).contains(group);
            queue.await(queue.tools().engine().commit(group, Map.of()));
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("group", group);
            fields.put("created", isNew);
            context.console()
                    .out()
                    .println(
                            common.json()
                                    ? JsonText.line(fields)
                                    : "group " + group + (isNew ? " is created" : " already exists"));
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "describe",
            description = {
                "Shows a group's members, and its committed offset and lag in each queue.",
                "With --json it prints an object: group, members (objects: clientId), queues (objects: topic, broker,"
                        + " queue, end, offset, lag).",
                "The lag excludes expired messages."
            },
            footer = {"", "Example:", "  tern group describe billing"})
    int describe(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "group name") String group) {
        NameArguments.checkGroup(group);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            requireGroup(queue, group);
            List<String> members = queue.await(queue.tools().members(group));
            List<Progress> rows = progress(queue, group);
            if (common.json()) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("group", group);
                fields.put(
                        "members",
                        members.stream().map(name -> Map.of("clientId", name)).toList());
                fields.put("queues", rows.stream().map(Progress::fields).toList());
                context.console().out().println(JsonText.line(fields));
            } else {
                long lag = rows.stream().mapToLong(Progress::lag).sum();
                context.console().out().println("group " + group + ": " + members.size() + " members, lag " + lag);
                members.forEach(name -> context.console().out().println("member " + name));
                var table = new TextTable("TOPIC", "BROKER", "QUEUE", "END", "OFFSET", "LAG");
                rows.forEach(row -> table.row(
                        row.queue().topic(),
                        row.queue().broker(),
                        row.queue().id(),
                        row.end(),
                        row.offset(),
                        row.lag()));
                table.print(context.console().out());
            }
        }
        return ExitStatus.OK;
    }

    private static void requireGroup(DatabaseQueueAccess queue, String group) {
        if (!queue.await(queue.tools().engine().admin().groups()).contains(group)) {
            throw DatabaseQueueAccess.missingGroup(group);
        }
    }

    @Command(
            name = "reset",
            description = {
                "Resets a group's offsets in a topic, including for connected consumers.",
                "With --json it prints an object: group, topic, queues (objects: broker, queue, offset)."
            },
            footer = {
                "",
                "Examples:",
                "  tern group reset billing --topic orders --to earliest",
                "  tern group reset billing --topic orders --to '1h ago'"
            })
    int reset(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "group name") String group,
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            required = true,
                            description = "topic whose offsets are reset")
                    String topic,
            @Option(
                            names = "--to",
                            paramLabel = "earliest|latest|TIME",
                            required = true,
                            description =
                                    "new position: the oldest message, the end, or the first message stored since TIME")
                    String to) {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        Instant time = GroupResetCommand.time(to, context.clock().time());
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            List<Partition> partitions = queue.get(topic);
            queue.await(queue.tools().engine().admin().reset(group, topic, time));
            Map<Partition, Long> offsets = queue.await(queue.tools().progress(group));
            var table = new TextTable("BROKER", "QUEUE", "OFFSET");
            List<Map<String, Object>> queues = new ArrayList<>();
            for (Partition each : partitions) {
                long offset = offsets.getOrDefault(each, 0L);
                table.row(each.broker(), each.id(), offset);
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("broker", each.broker());
                fields.put("queue", each.id());
                fields.put("offset", offset);
                queues.add(fields);
            }
            if (common.json()) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("group", group);
                fields.put("topic", topic);
                fields.put("queues", queues);
                context.console().out().println(JsonText.line(fields));
            } else {
                table.print(context.console().out());
            }
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a consumer group and its offsets, without confirmation. Messages and dead "
                        + "letters are kept.",
                "With --json it prints an object: group, deleted."
            },
            footer = {"", "Example:", "  tern group delete billing"})
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "GROUP", description = "group name") String group) {
        NameArguments.checkGroup(group);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            requireGroup(queue, group);
            queue.await(queue.tools().engine().admin().deleteGroup(group));
        }
        context.console()
                .out()
                .println(
                        common.json()
                                ? JsonText.line(Map.of("group", group, "deleted", true))
                                : "group " + group + " is deleted");
        return ExitStatus.OK;
    }
}
