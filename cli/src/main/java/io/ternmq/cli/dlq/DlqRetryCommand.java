package io.ternmq.cli.dlq;

import io.ternmq.cli.command.CommandContext;
import picocli.CommandLine.Command;

@Command(
        name = "retry",
        description = {
            "Delivers a group's dead letters again to that group only: the selected ones, or all that are left. "
                    + "The originals are kept and marked as redriven. An interrupted run resumes where it stopped. "
                    + "A selected dead letter is sent even if it is marked.",
            "With --json it prints an object: group, retried, topics (counts by topic), failed (objects: offset, id,"
                    + " reason), left."
        },
        footer = {
            "  tern dlq retry billing --all",
            "  tern dlq retry billing --all --rate 10",
            "  tern dlq retry billing --offset 4 --offset 7",
            "  tern dlq retry billing --id 7F0000010B2018B4AAC2512C4C7E0000"
        })
final class DlqRetryCommand extends DlqResendCommand {
    DlqRetryCommand(CommandContext context) {
        super(context, RedriveRun.Action.RETRY);
    }
}
