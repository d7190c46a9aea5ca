package io.ternmq.cli.outbox;

import io.ternmq.OutboxMessages;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.jdbc.outbox.OutboxTables;
import io.ternmq.jdbc.outbox.OutboxTables.SenderState;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change some messages by their ids, or all rejected ones. */
abstract class OutboxChanges extends OutboxCommand {

    @Parameters(paramLabel = "ID", arity = "0..*", description = "message ids, as shown by 'tern outbox list'")
    private List<String> ids = List.of();

    @Option(names = "--all-rejected", description = "all rejected messages, instead of ids")
    boolean isAll;

    private final String done;

    /** @param done what has happened to the messages, such as {@code retried} */
    OutboxChanges(CommandContext context, String done) {
        super(context);
        this.done = done;
    }

    @Override
    void check() {
        if (isAll != ids.isEmpty() || ids.contains("")) {
            throw new UsageException("ID: " + ids + " (expected: either message ids or --all-rejected)");
        }
    }

    final int changeEach(Predicate<String> change) {
        List<String> missing = ids.stream().filter(change.negate()).toList();
        missing.forEach(id -> context.err().println(id + " is neither rejected nor delayed; see 'tern outbox list'"));
        return report(ids.size() - missing.size(), missing);
    }

    final int report(long count, List<String> missing) {
        var _ = printResult(Fields.of(done, count, "missing", missing), done + " " + count + " messages");
        return missing.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    @Command(
            name = "retry",
            description = {
                "Makes rejected or delayed messages due now, so that the application relays them. Exits with 1 if an id "
                        + "is not found.",
                "With --json it prints an object: retried (a count), missing (ids)."
            },
            footer = "  tern outbox retry --all-rejected" + EXAMPLE_DATABASE)
    static final class Retry extends OutboxChanges {

        Retry(CommandContext context) {
            super(context, "retried");
        }

        @Override
        int run(OutboxTables tables, List<SenderState> senders) {
            OutboxMessages messages = messages(tables, senders);
            return isAll ? report(messages.retryRejected(), List.of()) : changeEach(messages::retry);
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancels rejected or delayed messages, so that they never reach the server. Exits with 1 if an id is not "
                        + "found. With --all-rejected it asks for confirmation; without a terminal, --yes is required.",
                "With --json it prints an object: cancelled (a count), missing (ids)."
            },
            footer = "  tern outbox cancel 7F0000010B2018B4AAC2512C4C7E0000" + EXAMPLE_DATABASE)
    static final class Cancel extends OutboxChanges {

        @Mixin
        private final PurgeConfirmation confirmation = new PurgeConfirmation();

        Cancel(CommandContext context) {
            super(context, "cancelled");
        }

        @Override
        void check() {
            super.check();
            if (isAll) {
                confirmation.requirePossible(context, "all rejected messages");
            }
        }

        @Override
        int run(OutboxTables tables, List<SenderState> senders) throws IOException {
            OutboxMessages messages = messages(tables, senders);
            if (!isAll) {
                return changeEach(messages::cancel);
            }
            return confirmation.isConfirmed(context, messages.rejectedCount() + " rejected messages")
                    ? report(messages.cancelRejected(), List.of())
                    : ExitStatus.FAILED;
        }
    }
}
