package io.ternmq.cli;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        description = {
            "Permanently deletes a topic's stored messages. The topic, its offsets, its delayed messages and its "
                    + "groups' retries and dead letters stay. Asks for confirmation; without a terminal, --yes is required.",
            "With --json it prints an object: topic, purged."
        },
        footer = {"", "Example:", "  tern topic purge orders --yes"})
final class TopicPurgeCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(names = "--yes", description = "skip the confirmation")
    private boolean yes;

    TopicPurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkTopic(topic);
        if (!yes && !context.console().terminal()) {
            throw new UsageException("purging the topic '" + topic + "' (expected: --yes)");
        }
        return server.administer(context, admin -> {
            long count = Lookups.topic(admin, topic).messages();
            if (!yes && !DlqPurgeCommand.isConfirmed(context, count + " messages of topic " + topic)) {
                context.err().println("nothing was purged");
                return ExitStatus.FAILED;
            }
            long purged = admin.topics().purge(topic);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", topic);
            fields.put("purged", purged);
            printResult(fields, "purged " + purged + " messages of topic " + topic);
            return ExitStatus.OK;
        });
    }
}
