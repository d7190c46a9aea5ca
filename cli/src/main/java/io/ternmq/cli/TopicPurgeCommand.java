package io.ternmq.cli;

import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern topic purge}. */
@Command(
        name = "purge",
        description = {
            "Permanently deletes a topic's stored messages. The topic, its offsets, its delayed messages and its "
                    + "groups' retries and dead letters stay. Asks for confirmation; without a terminal, --yes is required.",
            "With --json it prints an object: topic, purged."
        },
        footer = {"", "Example:", "  tern topic purge orders --yes"})
final class TopicPurgeCommand implements Callable<Integer> {
    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(names = "--yes", description = "skip the confirmation")
    private boolean yes;

    TopicPurgeCommand(CommandContext context) {
        this.context = context;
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
                context.console().err().println("nothing was purged");
                return ExitStatus.FAILED;
            }
            long purged = admin.topics().purge(topic);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("topic", topic);
            fields.put("purged", purged);
            context.console()
                    .out()
                    .println(
                            common.json() ? JsonText.line(fields) : "purged " + purged + " messages of topic " + topic);
            return ExitStatus.OK;
        });
    }
}
