package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

abstract class DlqResendCommand extends QueueCommand {

    private static final int RATE_MAX = 100_000;

    private final RedriveRun.Action action;

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--all", description = "all dead letters not yet retried or redriven")
    private boolean all;

    @Option(names = "--offset", paramLabel = "N", description = "the dead letter at this offset; may be repeated")
    private List<Long> offsets = List.of();

    @Option(names = "--id", paramLabel = "ID", description = "the dead letter with this id; may be repeated")
    private List<String> ids = List.of();

    @Option(names = "--rate", paramLabel = "N", description = "maximum messages per second (default: ${DEFAULT-VALUE})")
    private int rate = 100;

    DlqResendCommand(CommandContext context, RedriveRun.Action action) {
        super(context);
        this.action = action;
    }

    /** Returns the topic that receives the dead letters, or null for their original topics. */
    @Nullable
    String destination() {
        return null;
    }

    @Override
    public final Integer call() {
        check();
        String destination = destination();
        return server.administer(context, admin -> {
            List<DeadLetterShard> shards = DeadLetterShard.all(admin, group);
            List<DeadLetterShard.Located> chosen = new ArrayList<>();
            offsets.forEach(offset -> chosen.add(DeadLetterShard.at(shards, offset)));
            ids.forEach(id -> chosen.add(DeadLetterShard.withId(shards, id)));
            var run = new RedriveRun(context, admin, action, group, destination, rate);
            chosen.forEach(one -> run.redriveChosen(one.shard(), one.letter()));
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
