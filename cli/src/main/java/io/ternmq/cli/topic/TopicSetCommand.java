package io.ternmq.cli.topic;

import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.protocol.attribute.RetentionPlan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description = {
            "Updates an existing topic. Omitted options keep their values. If partitions are removed, "
                    + "they get no new messages but can still be consumed.",
            "With --json it prints an object: topic, queues, type, permission, cleanup, deduplicate, "
                    + "retention, retentionSize. With --dry-run it adds deleted (by the new retention), estimated and dryRun."
        },
        footer = {
            "  tern topic set orders --partitions 16",
            "  tern topic set orders --retention 90d --retention-size 10g",
            "  tern topic set orders --permission read-only"
        })
final class TopicSetCommand extends QueueCommand {

    @Mixin
    private final TopicOptions options = new TopicOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Mixin
    private final DryRun dryRun = new DryRun();

    TopicSetCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        TopicAdmin.Change change = options.change(server);
        // A database's first read-only topic needs a newer schema.
        boolean mayChangeSchema = Boolean.FALSE.equals(change.writable()) && !dryRun.isSet();
        return server.administer(context, mayChangeSchema, server.timeout(), admin -> {
            TopicView before = Lookups.topic(admin, topic);
            Map<String, Object> old = TopicOptions.fields(admin, before);
            if (change.partitions() != null) {
                old.put("queues", writableQueues(admin));
            }
            if (dryRun.isSet()) {
                return preview(admin, old, change);
            }
            Map<String, Object> now = TopicOptions.fields(admin, options.update(admin, before, change));
            Map<String, Object> json = Fields.of("topic", topic);
            json.putAll(now);
            return printResult(json, "topic " + topic + ": " + TopicOptions.changes(admin, old, now));
        });
    }

    private int preview(ServerAdmin admin, Map<String, Object> old, TopicAdmin.Change change) {
        RetentionPlan plan = RetentionPlan.of(admin, topic, Objects.requireNonNullElse(change.attributes(), Map.of()));
        Map<String, Object> planned = options.planned(old, plan);
        Map<String, Object> json = Fields.of("topic", topic);
        json.putAll(planned);
        json.putAll(Fields.of("deleted", plan.deleted(), "estimated", plan.isEstimate(), "dryRun", true));
        return printResult(
                json,
                "topic " + topic + " would change: " + TopicOptions.changes(admin, old, planned)
                        + "; its retention would delete " + plan.summary());
    }

    /** Counts in the shard that has the most. The topic's own count includes removed queues that are still readable. */
    private int writableQueues(ServerAdmin admin) {
        List<PartitionView> queues = Page.all(page -> admin.topics().partitions(topic, page));
        return queues.stream()
                .filter(PartitionView::writable)
                .mapToInt(queue -> queue.partition() + 1)
                .max()
                .orElse(0);
    }
}
