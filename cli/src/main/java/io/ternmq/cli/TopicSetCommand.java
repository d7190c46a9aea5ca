package io.ternmq.cli;

import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.terminal.ExitStatus;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description = {
            "Updates an existing topic. Omitted options keep their values. If queues are removed, "
                    + "they get no new messages but can still be consumed.",
            "With --json it prints an object: topic, queues, type, permission, cleanup, deduplicate, "
                    + "retention, retentionSize."
        },
        footer = {
            "",
            "Examples:",
            "  tern topic set orders --queues 16",
            "  tern topic set orders --retention 90d --retention-size 10g",
            "  tern topic set orders --permission read-only"
        })
final class TopicSetCommand extends QueueCommand {

    @Mixin
    private final TopicOptions options = new TopicOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    TopicSetCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkTopic(topic);
        TopicAdmin.Change change = options.change(server);
        return server.administer(context, admin -> {
            TopicView before = Lookups.topic(admin, topic);
            print(
                    TopicOptions.fields(admin, before),
                    TopicOptions.fields(admin, TopicOptions.update(admin, before, change)));
            return ExitStatus.OK;
        });
    }

    private void print(Map<String, Object> before, Map<String, Object> after) {
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("topic", topic));
        fields.putAll(after);
        printResult(fields, "topic " + topic + ": " + Changes.text(before, after));
    }
}
