package io.ternmq.cli.group;

import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove-topic",
        description = {
            "Deletes a group's offsets in one topic, without confirmation, so that the topic keeps no messages for "
                    + "the group. Stop the members that subscribe to the topic first.",
            "With --json it prints an object: group, topic, unconsumed. With --dry-run: group, members, unconsumed, topics (objects: topic, unconsumed, offsets), dryRun."
        },
        footer = "  tern group remove-topic billing orders")
final class GroupRemoveTopicCommand extends QueueCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Parameters(index = "1", paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Mixin
    private final DryRun dryRun = new DryRun();

    GroupRemoveTopicCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        return server.administer(context, admin -> {
            String name = Lookups.group(admin, group).name();
            if (dryRun.isSet()) {
                return DeletedOffsets.print(
                        context,
                        common,
                        GroupDeletionPlan.ofTopic(admin, name, topic),
                        "topic " + topic + " would be removed from group " + name);
            }
            long unconsumed = admin.groups().removeTopic(name, topic);
            return printResult(
                    Map.of("group", name, "topic", topic, "unconsumed", unconsumed),
                    "topic " + topic + " is removed from group " + name + ", which had not consumed " + unconsumed
                            + (unconsumed == 1 ? " message" : " messages"));
        });
    }
}
