package io.ternmq.cli;

import io.ternmq.admin.TopicView;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Deletes a topic with all its messages and every group's offsets in it, without confirmation.",
            "With --json it prints an object: topic, deleted."
        },
        footer = "  tern topic delete orders")
final class TopicDeleteCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(names = "--yes", description = "accepted as for purge; has no effect")
    @SuppressWarnings("UnusedVariable")
    private boolean yes;

    TopicDeleteCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        return server.administer(context, admin -> {
            TopicView deleted =
                    admin.topics().delete(Lookups.topic(admin, topic).name());
            return printResult(
                    Map.of("topic", deleted.name(), "deleted", true), "topic " + deleted.name() + " is deleted");
        });
    }
}
