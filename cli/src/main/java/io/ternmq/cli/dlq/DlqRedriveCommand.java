package io.ternmq.cli.dlq;

import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "redrive",
        description = {
            "Publishes a group's dead letters to their original topics, so that every group of those topics "
                    + "receives them; the other groups are named on standard error. 'tern dlq retry' reaches only this "
                    + "group, and selects and marks dead letters in the same way.",
            "With --json it prints an object: group, redriven, topics (counts by topic), failed (objects: offset, id,"
                    + " reason), left, otherGroups."
        },
        footer = {"  tern dlq redrive billing --all --rate 10", "  tern dlq redrive billing --offset 4 --offset 7"})
final class DlqRedriveCommand extends DlqResendCommand {

    @Option(names = "--to", paramLabel = "TOPIC", description = "publish to this topic instead of the original one")
    private @Nullable String topic;

    DlqRedriveCommand(CommandContext context) {
        super(context, RedriveRun.Action.REDRIVE);
    }

    @Override
    @Nullable
    String destination() {
        return topic == null ? null : NameArguments.checkTopic(topic);
    }
}
