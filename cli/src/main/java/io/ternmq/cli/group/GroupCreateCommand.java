package io.ternmq.cli.group;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.Changes;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description = {
            "Creates a consumer group, or updates an existing one. Omitted options keep their values.",
            "With --json it prints an object: group, created, and its settings, named like the options."
        },
        footer = {
            "  tern group create billing --topics orders,refunds",
            "  tern group create billing --retries 5 --retry-delays 1s,10s,1m",
            "  tern group create reports --rate 100 --byte-rate 1mb"
        })
final class GroupCreateCommand extends QueueCommand {

    @Mixin
    private final GroupOptions options = new GroupOptions();

    @Mixin
    private final FairOptions fair = new FairOptions();

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupCreateCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        GroupAdmin.Change change = options.change(server);
        return server.administerOrCreate(context, admin -> {
            Optional<Map<String, Object>> known = AdminException.ifFound(
                            () -> admin.groups().get(group))
                    .map(view -> GroupOptions.fields(admin, group));
            Map<String, Object> fields = GroupOptions.fields(
                    admin,
                    admin.groups()
                            .put(group, fair.addTo(change, admin.groups(), group))
                            .name());
            Map<String, Object> json = Fields.of("group", group, "created", known.isEmpty());
            json.putAll(fields);
            String what = known.map(before -> " already exists"
                            + (before.equals(fields) && !Lookups.hasSettings(admin)
                                    ? ""
                                    : ": " + Changes.text(before, fields)))
                    .orElse(" is created");
            return printResult(json, "group " + group + what);
        });
    }
}
