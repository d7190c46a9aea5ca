package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reset",
        description = {
            "Resets a group's offsets in a topic, including for connected consumers.",
            "With --json it prints an object: group, topic, queues (objects: partition, broker, queue, previous, offset), again, skipped, dryRun, and offsets and undo (both for --offsets).",
            "The previous offset is -1 if the group had none."
        },
        footer = {
            "  tern group reset billing --topic orders --to earliest",
            "  tern group reset billing --topic orders --to '1h ago'",
            "  tern group reset billing --topic orders --partition 4 --offset 1187",
            "  tern group reset billing --topic orders --offsets 0=1187,1=940"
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

    @Option(
            names = "--offsets",
            paramLabel = "P=N,...",
            description = "new position in each of these partitions, as a dry run or an earlier reset prints it")
    private @Nullable String offsets;

    @Mixin
    private final DryRun dryRun = new DryRun();

    GroupResetCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        if (offsets != null && (to != null || offset != null || partition != null)) {
            throw new UsageException(
                    "--offsets: " + offsets + " (expected: none beside --to, --offset or --partition)");
        }
        if (offsets == null && (to == null) == (offset == null)) {
            throw new UsageException(
                    "--to and --offset: " + (to == null ? "neither" : "both") + " (expected: one of them)");
        }
        List<NumberedOffset> exact = offsets == null ? null : DryRun.offsets("--offsets", offsets);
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
            var target = new OffsetAdmin.Target(name, only == null ? null : only.queueId(), edge, time, offset, exact);
            OffsetAdmin scope = (only == null ? admin : only.shard()).offsets();
            OffsetAdmin.Reset reset =
                    dryRun.isSet() ? scope.preview(group, target) : scope.forceReset(group, target, true);
            print(admin, reset);
            context.out().flush();
            String since = time == null
                    ? ""
                    : " with the messages stored since " + TimeArgument.describe(time.toEpochMilli(), nowMs);
            context.err()
                    .println("group " + group + (dryRun.isSet() ? " would resume" : " resumes") + " in topic " + topic
                            + since + ": " + reset.again() + " messages again, " + reset.skipped() + " skipped");
            if (dryRun.isSet() && hasKafkaMembers(admin)) {
                context.err().println("the reset is rejected while Kafka's consumers are active; stop them first");
            }
            List<NumberedOffset> next = dryRun.isSet() ? reset.offsets() : reset.undoOffsets();
            if (!next.isEmpty()) {
                context.err()
                        .println((dryRun.isSet() ? "to do exactly this" : "to undo this") + ": tern group reset "
                                + group + " --topic " + topic + " --offsets " + NumberedOffset.format(next));
            }
            return ExitStatus.OK;
        });
    }

    private boolean hasKafkaMembers(ServerAdmin admin) {
        GroupView.KafkaGroup kafka = admin.groups().get(group).kafka();
        return kafka != null && kafka.members() > 0;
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
            Map<String, Object> json = Fields.of("group", group, "topic", topic, "queues", queues.objects());
            json.putAll(Fields.of("again", reset.again(), "skipped", reset.skipped(), "dryRun", dryRun.isSet()));
            json.put("offsets", NumberedOffset.format(reset.offsets()));
            json.put("undo", NumberedOffset.format(reset.undoOffsets()));
            context.out().println(JsonText.line(json));
        } else {
            queues.print(false, context.out());
        }
    }
}
