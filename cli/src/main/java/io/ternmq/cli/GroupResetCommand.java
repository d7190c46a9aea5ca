package io.ternmq.cli;

import io.ternmq.Partition;
import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.GroupAdminClient;
import io.ternmq.cli.client.TopicAdminClient;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern group reset}. */
@Command(
        name = "reset",
        description = {
            "Resets a group's offsets in a topic, including for connected consumers.",
            "With --json it prints an object: group, topic, queues (objects: broker, queue, offset)."
        },
        footer = {
            "",
            "Examples:",
            "  tern group reset billing --topic orders --to earliest",
            "  tern group reset billing --topic orders --to '1h ago'"
        })
final class GroupResetCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "topic whose offsets are reset")
    private String topic = "";

    @Option(
            names = "--to",
            paramLabel = "earliest|latest|TIME",
            required = true,
            description = "new position: the oldest message, the end, or the first message stored since TIME, such "
                    + "as '1h ago'")
    private String to = "";

    GroupResetCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        Instant time = time(to, context.clock().time());
        try (AdminConnection adminConnection = server.open(context)) {
            new TopicAdminClient(adminConnection).get(topic);
            printResolvedTime(time);
            print(new GroupAdminClient(adminConnection).reset(group, topic, time));
            CommandAudit.add(
                    context, adminConnection, "group reset", group, Map.of("topic", topic, "to", describe(time)));
        }
        return ExitStatus.OK;
    }

    /** @throws UsageException if {@code --to} is not earliest, latest or a past time */
    static Instant time(String to, long nowMs) {
        return switch (to) {
            case "earliest" -> Instant.EPOCH;
            case "latest" -> Instant.MAX;
            default -> Instant.ofEpochMilli(TimeArgument.past("--to", to, nowMs));
        };
    }

    /** Prints the resolved time before the reset, so that a user who meant another time can abort or correct it. */
    private void printResolvedTime(Instant time) {
        if (!time.equals(Instant.EPOCH) && !time.equals(Instant.MAX)) {
            context.console()
                    .err()
                    .println("group " + group + " resumes in topic " + topic + " with messages stored since "
                            + TimeArgument.describe(
                                    time.toEpochMilli(), context.clock().time()));
            context.console().err().flush();
        }
    }

    private String describe(Instant time) {
        return time.equals(Instant.EPOCH) || time.equals(Instant.MAX) ? to : time.toString();
    }

    private void print(Map<Partition, Long> offsets) {
        if (common.json()) {
            List<Map<String, Object>> queues = offsets.entrySet().stream()
                    .map(entry -> fields(entry.getKey(), entry.getValue()))
                    .toList();
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("group", group);
            fields.put("topic", topic);
            fields.put("queues", queues);
            context.console().out().println(JsonText.line(fields));
            return;
        }
        var table = new TextTable("BROKER", "QUEUE", "OFFSET");
        offsets.forEach((queue, offset) -> table.row(queue.broker(), queue.id(), offset));
        table.print(context.console().out());
    }

    private static Map<String, Object> fields(Partition queue, long offset) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("broker", queue.broker());
        fields.put("queue", queue.id());
        fields.put("offset", offset);
        return fields;
    }
}
