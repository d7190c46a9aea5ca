package io.ternmq.cli;

import io.ternmq.Partition;
import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.TopicAdminClient;
import io.ternmq.cli.client.TopicSettings;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.client.json.JsonText;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.engine.OffsetRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern topic describe}. */
@Command(
        name = "describe",
        description = {
            "Shows each queue's first retained offset, end offset and message count, and the topic's "
                    + "number of pending delayed messages.",
            "With --json it prints an object: topic, permission, waiting, type, cleanup, deduplicate,"
                    + " queues (objects: broker, queue, first, end, messages)."
        },
        footer = {"", "Example:", "  tern topic describe orders"})
final class TopicDescribeCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    TopicDescribeCommand(CommandContext context) {
        this.context = context;
    }

    private record QueueExtent(Partition queue, long first, long end) {
        long messages() {
            return end - first;
        }
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        try (AdminConnection adminConnection = server.open(context)) {
            TopicAdminClient topicAdminClient = new TopicAdminClient(adminConnection);
            TopicRoute route = topicAdminClient.get(topic);
            List<QueueExtent> queues = new ArrayList<>();
            for (Partition queue : route.readable()) {
                OffsetRange range =
                        adminConnection.await(adminConnection.offsets().range(queue));
                queues.add(new QueueExtent(queue, range.begin(), range.end()));
            }
            print(
                    route,
                    queues,
                    topicAdminClient.waiting(topic),
                    topicAdminClient.settings(topic).orElse(TopicSettings.NEW));
        }
        return ExitStatus.OK;
    }

    private void print(TopicRoute route, List<QueueExtent> queues, long waiting, TopicSettings settings) {
        String permission = PermissionText.of(route);
        if (common.json()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", topic);
            fields.put("permission", permission);
            fields.put("waiting", waiting);
            fields.put("type", settings.type());
            fields.put("cleanup", settings.isCompacted() ? "compaction" : "delete");
            fields.put("deduplicate", settings.deduplication().orElse("off"));
            fields.put(
                    "queues", queues.stream().map(TopicDescribeCommand::fields).toList());
            context.console().out().println(JsonText.line(fields));
            return;
        }
        long messages = queues.stream().mapToLong(QueueExtent::messages).sum();
        context.console()
                .out()
                .println("topic " + topic + ": " + queues.size() + " queues, " + permission + ", " + messages
                        + " messages" + (waiting > 0 ? ", " + waiting + " more are delayed" : "")
                        + (settings.type().equals("any") ? "" : ", takes " + settings.type() + " messages")
                        + (settings.isCompacted() ? ", keeps the newest of each key" : "")
                        + settings.deduplication()
                                .map(window -> ", stores each id once within " + window)
                                .orElse(""));
        var table = new TextTable("BROKER", "QUEUE", "FIRST", "END", "MESSAGES");
        queues.forEach(
                row -> table.row(row.queue().broker(), row.queue().id(), row.first(), row.end(), row.messages()));
        table.print(context.console().out());
    }

    private static Map<String, Object> fields(QueueExtent extent) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("broker", extent.queue().broker());
        fields.put("queue", extent.queue().id());
        fields.put("first", extent.first());
        fields.put("end", extent.end());
        fields.put("messages", extent.messages());
        return fields;
    }
}
