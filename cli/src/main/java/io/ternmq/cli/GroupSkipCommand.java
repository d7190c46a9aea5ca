package io.ternmq.cli;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.client.json.JsonText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "skip",
        description = {
            "Makes a group skip one message that it cannot process. The message stays in its topic.",
            "With --json it prints an object: group, topic, queue, offset."
        },
        footer = "  tern group skip billing --topic orders --queue 2 --offset 1187")
final class GroupSkipCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "the message's topic")
    private String topic = "";

    @Option(names = "--broker", paramLabel = "NAME", description = "its broker; required with several shards")
    private @Nullable String broker;

    @Option(names = "--queue", paramLabel = "N", required = true, description = "its queue")
    private int queueId;

    @Option(
            names = "--offset",
            paramLabel = "N",
            required = true,
            description = "its offset, as 'tern group blocked' shows it")
    private long offset;

    GroupSkipCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        NameArguments.checkTopic(topic);
        Ranges.check("--queue", queueId, 0, Integer.MAX_VALUE);
        Ranges.check("--offset", offset, 0, Long.MAX_VALUE);
        return server.administer(context, admin -> {
            (broker == null ? admin : admin.shard(broker)).offsets().skip(group, topic, queueId, offset);
            context.out()
                    .println(
                            common.json()
                                    ? JsonText.line(Fields.of(
                                            "group", group, "topic", topic, "queue", queueId, "offset", offset))
                                    : "group " + group + " skipped offset " + offset + " in queue " + queueId
                                            + " of topic " + topic);
            return ExitStatus.OK;
        });
    }
}
