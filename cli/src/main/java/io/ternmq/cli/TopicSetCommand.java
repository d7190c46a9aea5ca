package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.TopicAdminClient;
import io.ternmq.cli.client.TopicSettings;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern topic set}. */
@Command(
        name = "set",
        description = {
            "Updates an existing topic. Omitted options keep their values. If queues are removed, "
                    + "they get no new messages but can still be consumed.",
            "With --json it prints an object: topic, queues, type, permission, cleanup, deduplicate."
        },
        footer = {
            "",
            "Examples:",
            "  tern topic set orders --queues 16",
            "  tern topic set orders --permission read-only"
        })
final class TopicSetCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Mixin
    private final TopicOptions options = new TopicOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    TopicSetCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        UnaryOperator<TopicSettings> change = options.change();
        try (AdminConnection adminConnection = server.open(context)) {
            TopicAdminClient topicAdminClient = new TopicAdminClient(adminConnection);
            TopicSettings before = topicAdminClient.settings(topic).orElseThrow(() -> topicAdminClient.missing(topic));
            TopicSettings after = change.apply(before);
            if (!after.equals(before)) {
                topicAdminClient.put(topic, before, after);
            }
            print(TopicOptions.fields(before), TopicOptions.fields(after));
        }
        return ExitStatus.OK;
    }

    private void print(Map<String, Object> before, Map<String, Object> after) {
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("topic", topic));
        fields.putAll(after);
        context.console()
                .out()
                .println(common.json() ? JsonText.line(fields) : "topic " + topic + ": " + Changes.text(before, after));
    }
}
