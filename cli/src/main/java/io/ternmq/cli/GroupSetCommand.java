package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.GroupAdminClient;
import io.ternmq.cli.client.GroupSettings;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern group set}. */
@Command(
        name = "set",
        description = {
            "Updates an existing consumer group. Omitted options keep their values.",
            "With --json it prints an object: group, and its settings, named like the options."
        },
        footer = {
            "",
            "Examples:",
            "  tern group set billing --retries 3 --retry-delays 1s..10m",
            "  tern group set billing --consuming off"
        })
final class GroupSetCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Mixin
    private final GroupOptions options = new GroupOptions();

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupSetCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        UnaryOperator<GroupSettings> change = options.change();
        try (AdminConnection adminConnection = server.open(context)) {
            var groupAdminClient = new GroupAdminClient(adminConnection);
            GroupSettings before = groupAdminClient.settings(group).orElseThrow(() -> groupAdminClient.missing(group));
            GroupSettings after = change.apply(before);
            groupAdminClient.put(group, after);
            Map<String, Object> fields = GroupOptions.fields(after);
            Map<String, Object> line = new LinkedHashMap<>(Map.of("group", group));
            line.putAll(fields);
            context.console()
                    .out()
                    .println(
                            common.json()
                                    ? JsonText.line(line)
                                    : "group " + group + ": " + Changes.text(GroupOptions.fields(before), fields));
        }
        return ExitStatus.OK;
    }
}
