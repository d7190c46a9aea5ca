package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.message.ExportReader;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code tern dlq retry}, {@code redrive} and {@code discard} share. */
abstract class DlqResolveCommand extends QueueCommand {
    private static final int RATE_MAX = 1_000_000;
    private static final int RATE_DEFAULT = 100;

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    protected String group = "";

    @Option(names = "--all", description = "all dead letters that are unresolved")
    private boolean all;

    @Option(names = "--offset", paramLabel = "N", description = "the dead letter at this offset; may be repeated")
    private List<Long> offsets = List.of();

    @Option(names = "--id", paramLabel = "ID", description = "the dead letter with this id; may be repeated")
    private List<String> ids = List.of();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "the unresolved dead letters in this export, with the changes made in it; - for standard input")
    private @Nullable String file;

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    @Mixin
    private final PlanOptions plan = new PlanOptions();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "maximum messages per second (default: 100; none for discard)")
    private @Nullable Integer rate;

    DlqResolveCommand(CommandContext context) {
        super(context);
    }

    abstract Resolution resolution();

    /** @param what the number of dead letters, or another description of them */
    boolean isConfirmed(String what) throws IOException {
        return true;
    }

    /** @throws UsageException if {@link #isConfirmed} could not ask */
    void requireConfirmable() {}

    @Override
    public final Integer call() throws IOException {
        check();
        Resolution resolution = resolution();
        Selection selection = filter.selection(context);
        int perSecond = Objects.requireNonNullElse(
                rate, resolution.action() == Action.DISCARD ? Integer.MAX_VALUE : RATE_DEFAULT);
        return server.administer(context, admin -> {
            List<DeadLetterShard> shards = DeadLetterShard.all(admin, group);
            var run = new ResolveRun(context, admin, group, resolution, perSecond, plan.isDryRun);
            if (all || filter.isGiven()) {
                DeadLetterTriage triage = PlanOptions.count(context, admin, group, resolution, selection, plan.bounds);
                if (!plan.isDryRun && triage.count() > 0 && !isConfirmed(Long.toString(triage.count()))) {
                    return ExitStatus.FAILED;
                }
                run.resolve(triage);
            } else if (file != null) {
                if (!plan.isDryRun && !isConfirmed("the file's")) {
                    return ExitStatus.FAILED;
                }
                run.checkTarget();
                try (var export = ExportReader.open(file, context.console().in())) {
                    new EditedExport(shards, run).resolveAll(export);
                }
            } else {
                List<DeadLetterShard.Located> chosen = chosen(shards);
                run.checkTarget();
                chosen.forEach(one -> run.add(one, MessageAdmin.Edit.NONE, false));
            }
            return run.finish(common.json(), !server.isDatabase());
        });
    }

    /** Finds all of them first, so that a wrong offset or id changes nothing. */
    private List<DeadLetterShard.Located> chosen(List<DeadLetterShard> shards) {
        List<DeadLetterShard.Located> chosen = new ArrayList<>();
        offsets.forEach(offset -> chosen.add(DeadLetterShard.at(shards, offset, 0)));
        ids.forEach(id -> chosen.add(DeadLetterShard.withId(shards, id).withoutBody()));
        return chosen;
    }

    private void check() {
        NameArguments.checkGroup(group);
        if (rate != null) {
            Ranges.check("--rate", rate, 1, RATE_MAX);
        }
        offsets.forEach(offset -> Ranges.check("--offset", offset, 0, Long.MAX_VALUE));
        boolean isNamed = !offsets.isEmpty() || !ids.isEmpty();
        boolean isSelected = all || filter.isGiven();
        List<String> ways = Stream.of(
                        isSelected ? (all ? "--all" : "a filter") : "",
                        isNamed ? "--offset or --id" : "",
                        file != null ? "--file" : "")
                .filter(way -> !way.isEmpty())
                .toList();
        if (ways.isEmpty()) {
            throw new UsageException(
                    "nothing is chosen (expected: --all, a filter such as --error, --offset, --id or --file)");
        }
        if (ways.size() > 1) {
            throw new UsageException(String.join(" and ", ways) + " together (expected: one of them)");
        }
        if (plan.bounds != null && !isSelected) {
            throw new UsageException("--plan: '" + plan.bounds + "' (expected: together with --all or a filter)");
        }
        if (!isNamed && !plan.isDryRun) {
            requireConfirmable();
        }
    }
}
