package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Deletes a consumer group with its settings and offsets, without confirmation. Messages "
                    + "and dead letters are kept.",
            "With --json it prints an object: group, deleted."
        },
        footer = "  tern group delete billing")
final class GroupDeleteCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupDeleteCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        return server.administer(context, admin -> {
            GroupView deleted =
                    admin.groups().delete(Lookups.group(admin, group).name());
            return printResult(
                    Map.of("group", deleted.name(), "deleted", true), "group " + deleted.name() + " is deleted");
        });
    }
}
