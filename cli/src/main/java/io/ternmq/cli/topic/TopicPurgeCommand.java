package io.ternmq.cli.topic;

import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        description = {
            "Permanently deletes a topic's stored messages. The topic, its offsets, its delayed messages and its "
                    + "groups' retry topics and dead letters stay. Asks for confirmation; without a terminal, --yes is required.",
            "With --json it prints an object: topic, purged."
        },
        footer = "  tern topic purge orders --yes")
final class TopicPurgeCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    TopicPurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkTopic(topic);
        confirmation.requirePossible(context, "the topic '" + topic + "'");
        return server.administer(context, admin -> {
            long count = Lookups.topic(admin, topic).messages();
            if (!confirmation.isConfirmed(context, count + " messages of topic " + topic)) {

                return ExitStatus.FAILED;
            }
            long purged = admin.topics().purge(topic);
            return printResult(
                    Fields.of("topic", topic, "purged", purged), "purged " + purged + " messages of topic " + topic);
        });
    }
}
