package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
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
        name = "delete",
        description = {
            "Deletes a consumer group with its settings and offsets, without confirmation. Messages "
                    + "and dead letters are kept.",
            "With --json it prints an object: group, deleted. With --dry-run: group, members, unconsumed, topics (objects: topic, unconsumed, offsets), dryRun."
        },
        footer = "  tern group delete billing")
final class GroupDeleteCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Mixin
    private final DryRun dryRun = new DryRun();

    GroupDeleteCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        return server.administer(context, admin -> {
            String name = Lookups.group(admin, group).name();
            if (dryRun.isSet()) {
                return DeletedOffsets.print(
                        context, common, GroupDeletionPlan.of(admin, name), "group " + name + " would be deleted");
            }
            GroupView deleted = admin.groups().delete(name);
            return printResult(
                    Map.of("group", deleted.name(), "deleted", true), "group " + deleted.name() + " is deleted");
        });
    }
}
