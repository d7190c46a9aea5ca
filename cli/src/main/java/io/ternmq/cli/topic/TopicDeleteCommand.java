package io.ternmq.cli.topic;

import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.admin.common.TopicDeletionPlan;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Deletes a topic with its messages, delayed messages, open transactions, retries, schedules and every "
                    + "group's offsets in it. Asks for confirmation on a terminal.",
            "With --json it prints an object: topic, deleted. With --dry-run: topic, messages, delayedMessages, schedules, groups, dryRun."
        },
        footer = "  tern topic delete orders")
final class TopicDeleteCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(
            names = "--messages-max",
            paramLabel = "N",
            description = "fails if the topic has more stored and delayed messages, as it does after a confirmation")
    private @Nullable Long messagesMax;

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    TopicDeleteCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkTopic(topic);
        return server.administer(context, admin -> {
            String name = Lookups.topic(admin, topic).name();
            Long bound = messagesMax;
            if (dryRun.isSet()) {
                return print(TopicDeletionPlan.of(admin, name));
            } else if (confirmation.asksOnTerminal(context)) {
                TopicDeletionPlan plan = TopicDeletionPlan.of(admin, name);
                if (!confirmation.isConfirmedOnTerminal(context, "topic " + name + " and its " + plan.summary())) {
                    return ExitStatus.FAILED;
                }
                bound = Math.min(plan.allMessages(), Objects.requireNonNullElse(bound, Long.MAX_VALUE));
            }
            TopicView deleted =
                    bound == null ? admin.topics().delete(name) : new BoundedDeletion(name, bound).apply(admin);
            return printResult(
                    Map.of("topic", deleted.name(), "deleted", true), "topic " + deleted.name() + " is deleted");
        });
    }

    private int print(TopicDeletionPlan plan) {
        Map<String, Object> json = Fields.of(
                "topic", plan.topic(), "messages", plan.messages(), "delayedMessages", plan.delayedMessages());
        json.put("schedules", plan.schedules());
        json.put(
                "groups",
                plan.groups().stream().map(TopicAdmin.TopicGroup::group).toList());
        json.put("dryRun", true);
        return printResult(json, "topic " + plan.topic() + " would be deleted with its " + plan.summary());
    }
}
