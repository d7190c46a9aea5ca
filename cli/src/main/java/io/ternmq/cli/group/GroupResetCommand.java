package io.ternmq.cli.group;

import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reset",
        description = {
            "Resets a group's offsets in a topic, including for connected consumers.",
            "With --json it prints an object: group, topic, queues (objects: partition, broker, queue, previous, offset).",
            "The previous offset is -1 if the group had none."
        },
        footer = {
            "  tern group reset billing --topic orders --to earliest",
            "  tern group reset billing --topic orders --to '1h ago'",
            "  tern group reset billing --topic orders --partition 4 --offset 1187"
        })
final class GroupResetCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "topic whose offsets are reset")
    private String topic = "";

    @Option(
            names = "--to",
            paramLabel = "earliest|latest|TIME",
            description = "new position: the oldest message, the end, or the first message stored since TIME, such "
                    + "as '1h ago'")
    private @Nullable String to;

    @Option(names = "--offset", paramLabel = "N", description = "new position in --partition, instead of --to")
    private @Nullable Long offset;

    @Option(names = "--partition", paramLabel = "N", description = "only this partition, numbered across all shards")
    private @Nullable Integer partition;

    @Option(names = "--dry-run", description = "prints the old and new offsets, and changes nothing")
    private boolean isDryRun;

    GroupResetCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        if ((to == null) == (offset == null)) {
            throw new UsageException(
                    "--to and --offset: " + (to == null ? "neither" : "both") + " (expected: one of them)");
        }
        if (offset != null && partition == null) {
            throw new UsageException("--partition: none (expected: one, since there is an offset)");
        }
        long nowMs = context.clock().time();
        OffsetAdmin.Edge edge = switch (Objects.requireNonNullElse(to, "")) {
            case "earliest" -> OffsetAdmin.Edge.EARLIEST;
            case "latest" -> OffsetAdmin.Edge.LATEST;
            default -> null;
        };
        Instant time = edge == null && to != null ? Instant.ofEpochMilli(TimeArgument.past("--to", to, nowMs)) : null;
        return server.administer(context, admin -> {
            String name = Lookups.topic(admin, topic).name();
            NumberedPartition only = partition == null ? null : NumberedPartition.find(admin, name, partition);
            var target = new OffsetAdmin.Target(name, only == null ? null : only.queueId(), edge, time, offset);
            OffsetAdmin offsets = (only == null ? admin : only.shard()).offsets();
            OffsetAdmin.Reset reset =
                    isDryRun ? offsets.preview(group, target) : offsets.forceReset(group, target, true);
            print(admin, reset);
            context.out().flush();
            String since = time == null
                    ? ""
                    : " with the messages stored since " + TimeArgument.describe(time.toEpochMilli(), nowMs);
            context.err()
                    .println("group " + group + (isDryRun ? " would resume" : " resumes") + " in topic " + topic + since
                            + ": " + reset.again() + " messages again, " + reset.skipped() + " skipped");
            return ExitStatus.OK;
        });
    }

    private void print(ServerAdmin admin, OffsetAdmin.Reset reset) {
        var queues = new Listing("partition", "broker", "queue", "previous", "offset");
        Lookups.inOutputOrder(common.json(), reset.partitions())
                .forEach(queue -> queues.row(
                        NumberedPartition.numberOf(queue),
                        Lookups.broker(admin, queue.broker()),
                        queue.partition(),
                        Objects.requireNonNullElse(queue.from(), -1L),
                        queue.to()));
        queues.mergeIfEqual("partition", "queue");
        if (common.json()) {
            context.out().println(JsonText.line(Fields.of("group", group, "topic", topic, "queues", queues.objects())));
        } else {
            queues.print(false, context.out());
        }
    }
}
