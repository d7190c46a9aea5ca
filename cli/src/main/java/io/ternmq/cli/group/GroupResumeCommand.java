package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "resume",
        description = {
            "Ends a group's pause. Its members go on by themselves.",
            "With --json it prints an object: group, paused."
        },
        footer = "  tern group resume billing")
final class GroupResumeCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupResumeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        return server.administer(context, admin -> {
            GroupView before = Lookups.group(admin, group);
            var _ = admin.groups().resume(before.name());
            return printResult(
                    Fields.of("group", group, "paused", false),
                    "group " + group + (before.consumeEnabled() ? " was not paused" : " is resumed"));
        });
    }
}
