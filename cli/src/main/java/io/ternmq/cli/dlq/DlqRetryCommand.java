package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.cli.command.CommandContext;
import picocli.CommandLine.Command;

@Command(
        name = "retry",
        description = {
            "Delivers a group's dead letters again to that group only: all that are left, those that match a filter, "
                    + "or those in an edited export. The originals are kept and marked as resolved. An interrupted run "
                    + "resumes where it stopped. One that is named by --offset or --id is sent even if it is resolved.",
            "With --json it prints an object: group, retried, topics (counts by topic), failed (the first 1,000 as"
                    + " objects: offset, id, reason), failedCount, left. For --dry-run it has: group, count, causes, plan."
        },
        footer = {
            "  tern dlq retry billing --all",
            "  tern dlq retry billing --error 'timed out' --from-time '2h ago' --dry-run",
            "  tern dlq retry billing --file repaired.jsonl --rate 1000",
            "  tern dlq retry billing --offset 4 --offset 7",
            "  tern dlq retry billing --id 7F0000010B2018B4AAC2512C4C7E0000"
        })
final class DlqRetryCommand extends DlqResolveCommand {
    DlqRetryCommand(CommandContext context) {
        super(context);
    }

    @Override
    Resolution resolution() {
        return Resolution.of(Action.RETRY, null);
    }
}
