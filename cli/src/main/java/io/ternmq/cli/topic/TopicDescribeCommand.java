package io.ternmq.cli.topic;

import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.client.json.JsonText;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = {
            "Shows each partition's first retained offset, end offset and message count, and the topic's "
                    + "number of pending delayed messages.",
            "With --json it prints an object: topic, permission, waiting, type, cleanup, deduplicate,"
                    + " retention, retentionSize, queues (objects: partition, broker, queue, first, end, messages)."
        },
        footer = "  tern topic describe orders")
final class TopicDescribeCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    TopicDescribeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        return server.administer(context, admin -> {
            TopicView view = Lookups.topic(admin, topic);
            long waiting = Lookups.ifPermitted(() -> admin.timers().counts().getOrDefault(topic, 0L), 0L);
            var queues = new Listing("partition", "broker", "queue", "first", "end", "messages");
            for (PartitionView queue : Lookups.inOutputOrder(
                    common.json(), Page.all(page -> admin.topics().partitions(topic, page)))) {
                if (queue.readable() || queue.messages() > 0) {
                    queues.row(
                            NumberedPartition.numberOf(queue),
                            Lookups.broker(admin, queue.broker()),
                            queue.partition(),
                            queue.firstOffset(),
                            queue.endOffset(),
                            queue.messages());
                }
            }
            queues.mergeIfEqual("partition", "queue");
            if (common.json()) {
                printJson(admin, view, waiting, queues);
            } else {
                printText(admin, view, waiting, queues);
            }
            return ExitStatus.OK;
        });
    }

    private void printJson(ServerAdmin admin, TopicView view, long waiting, Listing queues) {
        Map<String, Object> fields =
                Fields.of("topic", topic, "permission", TopicOptions.permission(view), "waiting", waiting);
        fields.putAll(TopicOptions.fields(admin, view));
        // The list of queues replaces the queue count. Remove the key first, so that the list comes last in the JSON.
        fields.remove("queues");
        fields.put("queues", queues.objects());
        context.out().println(JsonText.line(fields));
    }

    private void printText(ServerAdmin admin, TopicView view, long waiting, Listing queues) {
        context.out()
                .println("topic " + topic + ": " + TopicOptions.partitionsText(queues.size()) + ", "
                        + (Lookups.hasSettings(admin) || !view.writable() ? TopicOptions.permission(view) + ", " : "")
                        + view.messages() + " messages"
                        + (waiting > 0 ? ", " + waiting + " more are delayed" : "")
                        + (view.type().equals("any") ? "" : ", takes " + view.type() + " messages")
                        + (view.compacted() ? ", keeps the newest of each key" : "")
                        + TopicOptions.retentionText(view)
                        + TopicOptions.deduplication(view)
                                .map(window -> ", stores each id once within " + window)
                                .orElse(""));
        queues.print(false, context.out());
    }
}
