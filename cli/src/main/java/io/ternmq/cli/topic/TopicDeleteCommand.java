package io.ternmq.cli.topic;

import io.ternmq.admin.TopicView;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Deletes a topic with its messages, delayed messages, open transactions, retries, schedules and every "
                    + "group's offsets in it. Asks for confirmation on a terminal.",
            "With --json it prints an object: topic, deleted."
        },
        footer = "  tern topic delete orders")
final class TopicDeleteCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    TopicDeleteCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkTopic(topic);
        return server.administer(context, admin -> {
            TopicView found = Lookups.topic(admin, topic);
            if (!confirmation.isConfirmedOnTerminal(
                    context, "topic " + found.name() + " and its " + found.messages() + " messages")) {
                return ExitStatus.FAILED;
            }
            TopicView deleted = admin.topics().delete(found.name());
            return printResult(
                    Map.of("topic", deleted.name(), "deleted", true), "topic " + deleted.name() + " is deleted");
        });
    }
}
