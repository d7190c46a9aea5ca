package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.TopicAdminClient;
import io.ternmq.cli.client.TopicSettings;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern topic create}. */
@Command(
        name = "create",
        description = {
            "Creates a topic, or updates an existing one. Omitted options keep their values.",
            "With --json it prints an object: topic, queues, type (if given), created."
        },
        footer = {
            "",
            "Examples:",
            "  tern topic create orders --queues 8",
            "  tern topic create steps --type fifo",
            "  tern topic create prices --cleanup compaction"
        })
final class TopicCreateCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Mixin
    private final TopicOptions options = new TopicOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    TopicCreateCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        UnaryOperator<TopicSettings> change = options.change();
        try (AdminConnection adminConnection = server.open(context)) {
            TopicAdminClient topicAdminClient = new TopicAdminClient(adminConnection);
            Optional<TopicSettings> known = topicAdminClient.settings(topic);
            TopicSettings before = known.orElse(TopicSettings.NEW);
            TopicSettings after = change.apply(before);
            if (known.isEmpty() || !after.equals(before)) {
                topicAdminClient.put(topic, before, after);
            }
            known.ifPresent(settings -> context.console()
                    .err()
                    .println("topic " + topic + " already exists: "
                            + Changes.text(TopicOptions.fields(settings), TopicOptions.fields(after))));
            print(after, known.isEmpty());
        }
        return ExitStatus.OK;
    }

    private void print(TopicSettings settings, boolean created) {
        Optional<String> type = options.givenType();
        if (common.json()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", topic);
            fields.put("queues", settings.readQueues());
            type.ifPresent(one -> fields.put("type", one));
            fields.put("created", created);
            context.console().out().println(JsonText.line(fields));
        } else {
            context.console()
                    .out()
                    .println("topic " + topic + " has " + settings.readQueues() + " queues"
                            + type.map(one -> " for " + one + " messages").orElse(""));
        }
    }
}
