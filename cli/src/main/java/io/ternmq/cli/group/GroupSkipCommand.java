package io.ternmq.cli.group;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "skip",
        description = {
            "Makes a group skip one message that it cannot process. The message stays in its topic.",
            "With --json it prints an object: group, topic, queue, offset."
        },
        footer = "  tern group skip billing --topic orders --partition 2 --offset 1187")
final class GroupSkipCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "the message's topic")
    private String topic = "";

    @Option(names = "--partition", paramLabel = "N", description = "its partition, numbered across all shards")
    private @Nullable Integer partition;

    @Option(names = "--broker", paramLabel = "NAME", description = "the broker of --queue, if there are several")
    private @Nullable String broker;

    @Option(
            names = "--queue",
            paramLabel = "N",
            description = "the partition's index in its shard, instead of --partition")
    private @Nullable Integer queueId;

    @Option(
            names = "--offset",
            paramLabel = "N",
            required = true,
            description = "its offset, as 'tern group blocked' shows it")
    private long offset;

    @Mixin
    private final DryRun dryRun = new DryRun();

    GroupSkipCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        if ((partition == null) == (queueId == null)) {
            throw new UsageException(
                    "--partition and --queue: " + (queueId == null ? "neither" : "both") + " (expected: one of them)");
        }
        String unit = partition == null ? "queue" : "partition";
        int given = Objects.requireNonNull(partition == null ? queueId : partition);
        Ranges.check("--" + unit, given, 0, Integer.MAX_VALUE);
        Ranges.check("--offset", offset, 0, Long.MAX_VALUE);
        return server.administer(context, admin -> {
            AdminAreas scope = broker == null ? admin : admin.shard(broker);
            NumberedPartition place = partition == null
                    ? new NumberedPartition(scope, given)
                    : NumberedPartition.find(scope, topic, given);
            if (dryRun.isSet()) {
                int attempts = place.shard()
                        .offsets()
                        .previewSkip(group, topic, place.queueId(), offset)
                        .attempts();
                Map<String, Object> json =
                        Fields.of("group", group, "topic", topic, "queue", place.queueId(), "offset", offset);
                json.putAll(Fields.of("attempts", attempts, "dryRun", true));
                return printResult(
                        json,
                        "group " + group + " would skip 1 message: offset " + offset + " in " + unit + " " + given
                                + " of topic " + topic + ", delivered " + attempts + " times");
            }
            place.shard().offsets().skip(group, topic, place.queueId(), offset);
            context.out()
                    .println(
                            common.json()
                                    ? JsonText.line(Fields.of(
                                            "group", group, "topic", topic, "queue", place.queueId(), "offset", offset))
                                    : "group " + group + " skipped offset " + offset + " in " + unit + " " + given
                                            + " of topic " + topic);
            return ExitStatus.OK;
        });
    }
}
