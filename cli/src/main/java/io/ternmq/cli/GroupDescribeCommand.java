package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.GroupAdminClient;
import io.ternmq.cli.client.GroupClient;
import io.ternmq.cli.client.GroupProgress;
import io.ternmq.cli.client.GroupSettings;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.client.json.JsonText;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern group describe}. */
@Command(
        name = "describe",
        description = {
            "Shows a group's members, and its committed offset and lag in each queue.",
            "With --json it prints an object: group, members (objects: clientId, address, language, "
                    + "version), queues (objects: topic, broker, queue, end, offset, lag), settings (an object,"
                    + " named like the options of 'tern group set').",
            "The lag excludes expired messages."
        },
        footer = {"", "Example:", "  tern group describe billing"})
final class GroupDescribeCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupDescribeCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        try (AdminConnection adminConnection = server.open(context)) {
            var groupAdminClient = new GroupAdminClient(adminConnection);
            GroupSettings settings =
                    groupAdminClient.settings(group).orElseThrow(() -> groupAdminClient.missing(group));
            List<GroupClient> clients = groupAdminClient.clients(group);
            List<GroupProgress> queues = groupAdminClient.progress(group);
            if (common.json()) {
                context.console().out().println(json(clients, queues, settings));
            } else {
                print(context.console().out(), clients, queues);
                printSettings(context.console().out(), settings);
            }
        }
        return ExitStatus.OK;
    }

    private void print(PrintWriter out, List<GroupClient> clients, List<GroupProgress> queues) {
        long lag = queues.stream().mapToLong(GroupProgress::lag).sum();
        out.println("group " + group + ": " + clients.size() + " members, lag " + lag);
        if (!clients.isEmpty()) {
            var table = new TextTable("MEMBER", "ADDRESS", "LANGUAGE", "VERSION");
            clients.forEach(
                    client -> table.row(client.clientId(), client.address(), client.language(), client.version()));
            table.print(out);
        }
        if (!queues.isEmpty()) {
            var table = new TextTable("TOPIC", "BROKER", "QUEUE", "END", "OFFSET", "LAG");
            queues.forEach(row -> table.row(
                    row.queue().topic(),
                    row.queue().broker(),
                    row.queue().id(),
                    row.endOffset(),
                    row.consumerOffset(),
                    row.lag()));
            table.print(out);
        }
    }

    /** Prints only the settings that differ from the defaults. */
    private void printSettings(PrintWriter out, GroupSettings settings) {
        Map<String, Object> fields = GroupOptions.fields(settings);
        Map<String, Object> defaults = GroupOptions.fields(GroupSettings.defaults(group));
        String text = fields.entrySet().stream()
                .filter(field -> !field.getValue().equals(defaults.get(field.getKey())))
                .map(field -> field.getKey() + " " + field.getValue())
                .collect(Collectors.joining(", "));
        if (!text.isEmpty()) {
            out.println("settings: " + text);
        }
    }

    private String json(List<GroupClient> clients, List<GroupProgress> queues, GroupSettings settings) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("group", group);
        fields.put("members", clients.stream().map(GroupDescribeCommand::fields).toList());
        fields.put("queues", queues.stream().map(GroupDescribeCommand::fields).toList());
        fields.put("settings", GroupOptions.fields(settings));
        return JsonText.line(fields);
    }

    private static Map<String, Object> fields(GroupClient client) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("clientId", client.clientId());
        fields.put("address", client.address());
        fields.put("language", client.language());
        fields.put("version", client.version());
        return fields;
    }

    private static Map<String, Object> fields(GroupProgress row) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", row.queue().topic());
        fields.put("broker", row.queue().broker());
        fields.put("queue", row.queue().id());
        fields.put("end", row.endOffset());
        fields.put("offset", row.consumerOffset());
        fields.put("lag", row.lag());
        return fields;
    }
}
