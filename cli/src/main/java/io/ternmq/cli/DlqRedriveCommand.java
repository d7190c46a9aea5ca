package io.ternmq.cli;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
                    + "letter is resent even if it was redriven before, except in a database, where each is sent once.",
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
    public Integer call() throws IOException {
        check();
        return server.administer(context, admin -> {
            List<DeadLetterShard> shards = DeadLetterShard.all(admin, group);
            List<DeadLetterShard.Located> chosen = new ArrayList<>();
            offsets.forEach(offset -> chosen.add(DeadLetterShard.at(shards, offset)));
            ids.forEach(id -> chosen.add(DeadLetterShard.withId(shards, id)));
            var run = new RedriveRun(context, group, rate);
            chosen.forEach(one -> run.redrive(one.shard(), List.of(one.letter())));
            for (DeadLetterShard shard : all ? shards : List.<DeadLetterShard>of()) {
                shard.read(0, true, 0, letters -> {
                    run.redrive(shard, letters);
                    return true;
                });
            }
            long left = admin.deadLetters().summaries().stream()
                    .filter(summary -> summary.group().equals(group))
                    .mapToLong(DeadLetterAdmin.Summary::left)
                    .sum();
            return run.report(left, common.json(), !server.isDatabase());
        });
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
}
