package io.ternmq.cli.topic;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description = {
            "Creates a topic, or updates an existing one. Omitted options keep their values.",
            "With --json it prints an object: topic, queues, type (if given), created, partitions (if in several shards)."
        },
        footer = {
            "  tern topic create orders --partitions 8",
            "  tern topic create steps --type fifo",
            "  tern topic create prices --cleanup compaction"
        })
final class TopicCreateCommand extends QueueCommand {

    @Mixin
    private final TopicOptions options = new TopicOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    TopicCreateCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        TopicAdmin.Change change = options.change(server);
        return server.administerOrCreate(context, admin -> {
            Optional<TopicView> known =
                    AdminException.ifFound(() -> admin.topics().get(topic));
            TopicView after = known.isPresent()
                    ? options.update(admin, known.get(), change)
                    : options.create(admin, topic, change, server);
            known.ifPresent(before -> context.err()
                    .println("topic " + topic + " already exists: "
                            + TopicOptions.changes(
                                    admin, TopicOptions.fields(admin, before), TopicOptions.fields(admin, after))));
            return print(after, known.isEmpty());
        });
    }

    private int print(TopicView view, boolean created) {
        Optional<String> type = options.givenType();
        Map<String, Object> fields = Fields.of("topic", topic, "queues", view.partitions());
        type.ifPresent(one -> fields.put("type", one));
        fields.put("created", created);
        boolean isSpread = view.totalPartitions() > view.partitions();
        if (isSpread) {
            fields.put("partitions", view.totalPartitions());
        }
        String size = TopicOptions.partitionsText(isSpread ? view.totalPartitions() : view.partitions());
        String purpose = type.map(one -> " for " + one + " messages").orElse("");
        return printResult(fields, "topic " + topic + " has " + size + purpose);
    }
}
