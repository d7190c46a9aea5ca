package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.GroupAdminClient;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern group delete}. */
@Command(
        name = "delete",
        description = {
            "Deletes a consumer group with its settings and offsets, without confirmation. Messages "
                    + "and dead letters are kept.",
            "With --json it prints an object: group, deleted."
        },
        footer = {"", "Example:", "  tern group delete billing"})
final class GroupDeleteCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupDeleteCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        try (AdminConnection adminConnection = server.open(context)) {
            var groupAdminClient = new GroupAdminClient(adminConnection);
            if (groupAdminClient.settings(group).isEmpty()) {
                throw groupAdminClient.missing(group);
            }
            groupAdminClient.delete(group);
            CommandAudit.add(context, adminConnection, "group delete", group, Map.of());
        }
        context.console()
                .out()
                .println(
                        common.json()
                                ? JsonText.line(Map.of("group", group, "deleted", true))
                                : "group " + group + " is deleted");
        return ExitStatus.OK;
    }
}
