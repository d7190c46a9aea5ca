package io.ternmq.cli;

import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.client.json.JsonText;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reset",
        description = {
            "Resets a group's offsets in a topic, including for connected consumers.",
            "With --json it prints an object: group, topic, queues (objects: broker, queue, offset)."
        },
        footer = {
            "  tern group reset billing --topic orders --to earliest",
            "  tern group reset billing --topic orders --to '1h ago'"
        })
final class GroupResetCommand extends QueueCommand {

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
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        long nowMs = context.clock().time();
        OffsetAdmin.Edge edge = switch (to) {
            case "earliest" -> OffsetAdmin.Edge.EARLIEST;
            case "latest" -> OffsetAdmin.Edge.LATEST;
            default -> null;
        };
        Instant time = edge == null ? Instant.ofEpochMilli(TimeArgument.past("--to", to, nowMs)) : null;
        return server.administer(context, admin -> {
            var target = new OffsetAdmin.Target(Lookups.topic(admin, topic).name(), null, edge, time, null);
            // Printed before the reset, so that a user who meant a different time can abort the command or repeat it
            // with the right time.
            if (time != null) {
                context.err()
                        .println("group " + group + " resumes in topic " + topic + " with messages stored since "
                                + TimeArgument.describe(time.toEpochMilli(), nowMs));
                context.err().flush();
            }
            print(admin, admin.offsets().forceReset(group, target, true));
            return ExitStatus.OK;
        });
    }

    private void print(ServerAdmin admin, OffsetAdmin.Reset reset) {
        var queues = new Listing("broker", "queue", "offset");
        reset.partitions()
                .forEach(queue -> queues.row(Lookups.broker(admin, queue.broker()), queue.partition(), queue.to()));
        if (common.json()) {
            context.out().println(JsonText.line(Fields.of("group", group, "topic", topic, "queues", queues.objects())));
        } else {
            queues.print(false, context.out());
        }
    }
}
