package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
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
            "With --json it prints the object of 'tern dlq retry', with redriven in place of retried, and otherGroups."
        },
        footer = {
            "  tern dlq redrive billing --all --rate 10",
            "  tern dlq redrive billing --topic orders --to orders-v2",
            "  tern dlq redrive billing --offset 4 --offset 7"
        })
final class DlqRedriveCommand extends DlqResolveCommand {
    @Option(names = "--to", paramLabel = "TOPIC", description = "publish to this topic instead of the original one")
    private @Nullable String topic;

    DlqRedriveCommand(CommandContext context) {
        super(context);
    }

    @Override
    Resolution resolution() {
        return Resolution.of(Action.REDRIVE, topic == null ? null : NameArguments.checkTopic(topic));
    }
}
