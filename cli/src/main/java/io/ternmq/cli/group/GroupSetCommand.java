package io.ternmq.cli.group;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.Changes;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description = {
            "Updates an existing consumer group. Omitted options keep their values.",
            "With --json it prints an object: group, and its settings, named like the options."
        },
        footer = {
            "  tern group set billing --retries 3 --retry-delays 1s..10m",
            "  tern group set render --fair-by tenant --concurrency-per-key 4"
        })
final class GroupSetCommand extends QueueCommand {

    @Mixin
    private final GroupOptions options = new GroupOptions();

    @Mixin
    private final FairOptions fair = new FairOptions();

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupSetCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);

        GroupAdmin.Change change = options.change(server);
        return server.administer(context, admin -> {
            Map<String, Object> before =
                    GroupOptions.fields(admin, Lookups.group(admin, group).name());
            Map<String, Object> after = GroupOptions.fields(
                    admin,
                    admin.groups()
                            .put(group, fair.addTo(change, admin.groups(), group))
                            .name());
            Map<String, Object> line = Fields.of("group", group);
            line.putAll(after);
            return printResult(line, "group " + group + ": " + Changes.text(before, after));
        });
    }
}
