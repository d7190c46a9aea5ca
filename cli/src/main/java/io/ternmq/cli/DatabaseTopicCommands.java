package io.ternmq.cli;

import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.cli.database.DatabaseQueueAccess;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.OffsetRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern topic} for a queue in a database. */
@Command(
        name = "topic",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, creates, changes, describes and deletes topics of a queue in a database.")
final class DatabaseTopicCommands {

    private static final int PARTITIONS_MAX = 1_024;
    private static final int PARTITIONS = 8;

    private final CommandContext context;

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    DatabaseTopicCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {"Lists the topics.", "With --json it prints an array of objects: topic, queues, permission."
            },
            footer = {"", "Example:", "  tern topic list --json"})
    int list(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Option(names = "--all", description = "include retry, dead-letter and reply topics") boolean all) {
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            var listing = new Listing(
                    new Column("TOPIC", "topic"),
                    new Column("QUEUES", "queues"),
                    new Column("PERMISSION", "permission"));
            for (String name : all ? queue.await(queue.tools().allTopics()) : queue.topics()) {
                listing.row(name, queue.find(name).size(), "read-write");
            }
            listing.print(common.json(), context.console().out());
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "create",
            description = {
                "Creates a topic, or changes an existing topic's number of queues.",
                "With --json it prints an object: topic, queues, created."
            },
            footer = {"", "Example:", "  tern topic create orders --queues 8"})
    int create(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOPIC", description = "topic name") String topic,
            @Option(
                            names = "--queues",
                            paramLabel = "N",
                            description = "number of queues; each is consumed by one process at a time (default: 8)")
                    @Nullable
                    Integer queues) {
        NameArguments.checkTopic(topic);
        try (DatabaseQueueAccess queue = server.database(context, true)) {
            int before = queue.find(topic).size();
            int after = queues != null ? queues : before == 0 ? PARTITIONS : before;
            put(queue, topic, after);
            if (common.json()) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("topic", topic);
                fields.put("queues", after);
                fields.put("created", before == 0);
                context.console().out().println(JsonText.line(fields));
            } else {
                context.console().out().println("topic " + topic + " has " + after + " queues");
            }
        }
        return ExitStatus.OK;
    }

    private static void put(DatabaseQueueAccess queue, String topic, int count) {
        Ranges.check("--queues", count, 1, PARTITIONS_MAX);
        queue.await(queue.tools().engine().admin().putTopic(topic, count, Map.of()));
    }

    @Command(
            name = "set",
            description = {
                "Changes an existing topic's number of queues. Removed queues can still be consumed.",
                "With --json it prints an object: topic, queues."
            },
            footer = {"", "Example:", "  tern topic set orders --queues 16"})
    int set(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOPIC", description = "topic name") String topic,
            @Option(names = "--queues", paramLabel = "N", required = true, description = "number of queues")
                    int queues) {
        NameArguments.checkTopic(topic);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            int before = queue.get(topic).size();
            put(queue, topic, queues);
            context.console()
                    .out()
                    .println(
                            common.json()
                                    ? JsonText.line(Map.of("topic", topic, "queues", queues))
                                    : "topic " + topic + ": queues " + before + " -> " + queues);
        }
        return ExitStatus.OK;
    }

    @Command(
            name = "describe",
            description = {
                "Shows each queue's first retained offset, end offset and message count, and the topic's "
                        + "number of pending delayed messages.",
                "With --json it prints an object: topic, permission, waiting, queues (objects: broker, queue, first, end,"
                        + " messages)."
            },
            footer = {"", "Example:", "  tern topic describe orders"})
    int describe(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOPIC", description = "topic name") String topic) {
        NameArguments.checkTopic(topic);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            Optional<TopicDescription> known =
                    queue.await(queue.tools().engine().admin().topic(topic));
            TopicDescription found = known.orElseThrow(() -> QueueAccess.missing(topic, queue.topics()));
            List<Map<String, Object>> queues = new ArrayList<>();
            var table = new TextTable("BROKER", "QUEUE", "FIRST", "END", "MESSAGES");
            for (Partition each : found.partitions()) {
                OffsetRange range = queue.range(each);
                long messages = range.end() - range.begin();
                queues.add(fields(each, range));
                table.row(each.broker(), each.id(), range.begin(), range.end(), messages);
            }
            if (common.json()) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("topic", topic);
                fields.put("permission", "read-write");
                fields.put("waiting", found.waiting());
                fields.put("queues", queues);
                context.console().out().println(JsonText.line(fields));
            } else {
                context.console()
                        .out()
                        .println("topic " + topic + ": " + queues.size() + " queues, " + found.messages() + " messages"
                                + (found.waiting() > 0 ? ", " + found.waiting() + " more are delayed" : ""));
                table.print(context.console().out());
            }
        }
        return ExitStatus.OK;
    }

    private static Map<String, Object> fields(Partition queue, OffsetRange range) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("broker", queue.broker());
        fields.put("queue", queue.id());
        fields.put("first", range.begin());
        fields.put("end", range.end());
        fields.put("messages", range.end() - range.begin());
        return fields;
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a topic with all its messages and every group's offsets in it, without confirmation.",
                "With --json it prints an object: topic, deleted."
            },
            footer = {"", "Example:", "  tern topic delete orders"})
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "TOPIC", description = "topic name") String topic) {
        NameArguments.checkTopic(topic);
        try (DatabaseQueueAccess queue = server.database(context, false)) {
            queue.get(topic);
            queue.await(queue.tools().engine().admin().deleteTopic(topic));
        }
        context.console()
                .out()
                .println(
                        common.json()
                                ? JsonText.line(Map.of("topic", topic, "deleted", true))
                                : "topic " + topic + " is deleted");
        return ExitStatus.OK;
    }
}
