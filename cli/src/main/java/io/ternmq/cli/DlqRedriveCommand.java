package io.ternmq.cli;

import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.DeadLetterAdminClient;
import io.ternmq.cli.client.DeadLetterQueue;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.Redriver;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern dlq redrive}. */
@Command(
        name = "redrive",
        description = {
            "Resends a group's dead letters to their original topics: the selected ones, or all not "
                    + "yet redriven. The originals are kept and marked as redriven. An interrupted run resumes "
                    + "where it stopped, and may duplicate the messages that were in flight. A selected dead "
                    + "letter is resent even if it was redriven before.",
            "With --json it prints an object: group, redriven, topics (counts by topic), failed (objects: offset, id,"
                    + " reason), left."
        },
        footer = {
            "",
            "Examples:",
            "  tern dlq redrive billing --all",
            "  tern dlq redrive billing --all --rate 10",
            "  tern dlq redrive billing --offset 4 --offset 7",
            "  tern dlq redrive billing --id 7F0000010B2018B4AAC2512C4C7E0000"
        })
final class DlqRedriveCommand implements Callable<Integer> {

    private static final int RATE_MAX = 100_000;

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--all", description = "all dead letters not yet redriven")
    private boolean all;

    @Option(names = "--offset", paramLabel = "N", description = "the dead letter at this offset; may be repeated")
    private List<Long> offsets = List.of();

    @Option(names = "--id", paramLabel = "ID", description = "the dead letter with this id; may be repeated")
    private List<String> ids = List.of();

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "100",
            description = "maximum messages per second (default: ${DEFAULT-VALUE})")
    private int rate;

    DlqRedriveCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        check();
        try (AdminConnection adminConnection = server.open(context)) {
            var deadLetterAdminClient = new DeadLetterAdminClient(adminConnection);
            List<DeadLetterQueue> queues = deadLetterAdminClient.queues(group);
            if (!all && queues.size() > 1) {
                throw new UsageException("group '" + group + "' has dead letters on " + queues.size()
                        + " brokers, so an offset is ambiguous (expected: --all)");
            }
            var redriver = new Redriver(adminConnection);
            var rateLimiter = new PacingLimiter(rate, context.nanoClock());
            var report = new RedriveReport(context, group);
            for (DeadLetterQueue queue : queues) {
                try (var redrive = new Redrive(deadLetterAdminClient, queue, redriver, rateLimiter)) {
                    report.add(redrive, queue);
                    redrive(adminConnection, queue, redrive, report);
                } catch (TernMQException failed) {
                    throw new UnavailableException(
                            failed.getMessage() + " (after " + report.count() + " that were redriven)", failed);
                }
            }
            report.print(common.json());
            if (report.count() > 0) {
                CommandAudit.add(context, adminConnection, "dlq redrive", group, Map.of("redriven", report.count()));
            }
            return report.failed() ? ExitStatus.FAILED : ExitStatus.OK;
        }
    }

    private void check() {
        NameArguments.checkGroup(group);
        Ranges.check("--rate", rate, 1, RATE_MAX);
        offsets.forEach(offset -> Ranges.check("--offset", offset, 0, Long.MAX_VALUE));
        boolean chosen = !offsets.isEmpty() || !ids.isEmpty();
        if (all == chosen) {
            throw new UsageException(
                    all
                            ? "--all together with --offset or --id (expected: one of them)"
                            : "nothing is chosen (expected: --all, --offset or --id)");
        }
    }

    private void redrive(
            AdminConnection adminConnection, DeadLetterQueue queue, Redrive redrive, RedriveReport report) {
        if (all) {
            redriveAll(adminConnection, queue, redrive, report);
            return;
        }
        for (long offset : offsets) {
            redrive.send(new DeadLetterAdminClient(adminConnection).at(group, queue, offset));
        }
        for (String id : ids) {
            redrive.send(new DeadLetterAdminClient(adminConnection).withId(group, id));
        }
    }

    private void redriveAll(
            AdminConnection adminConnection, DeadLetterQueue queue, Redrive redrive, RedriveReport report) {
        long offset = queue.firstLeftOffset();
        while (offset < queue.endOffset()) {
            var response = adminConnection.read(queue.queue(), offset, AdminConnection.TOOLS_COUNT_MAX);
            for (MessageDetails message : response.messages()) {
                redrive.skipGap(offset, message.queueOffset());
                if (queue.isRedriven(message)) {
                    redrive.skip(message);
                } else {
                    redrive.send(message);
                    report.progress();
                }
                offset = message.queueOffset() + 1;
            }
            redrive.skipGap(offset, response.nextOffset());
            if (response.nextOffset() <= offset && response.messages().isEmpty()) {
                break;
            }
            offset = Math.max(offset, response.nextOffset());
        }
    }
}
