package io.ternmq.cli.dlq;

import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Letter;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.DeadLetterErrors;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Paces the steps of one {@code tern dlq retry}, {@code redrive} or {@code discard}, and reports them. Not thread-safe. */
final class ResolveRun {
    private static final int FAILURES_MAX = 1_000;
    private static final int STEPS_PER_SECOND = 10;

    /** Well below a server's limit for one request. A larger edit is sent alone. */
    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final CommandContext context;
    private final ServerAdmin admin;
    private final String group;
    private final Resolution resolution;
    private final boolean isDryRun;
    private final int stepCountMax;
    private final OtherGroups otherGroups;
    private final PacingLimiter limiter;
    private final ProgressLine progress;
    private final Map<String, Long> countByTopic = new TreeMap<>();
    private final List<Map<String, Object>> failures = new ArrayList<>();
    private final DeadLetterErrors causes = new DeadLetterErrors();
    private final Map<Long, Letter> batch = new LinkedHashMap<>();
    private @Nullable DeadLetterShard batchShard;
    private boolean skipsResolved;
    private long batchBytes;
    private @Nullable DeadLetterTriage plan;
    private long count;
    private long failedCount;
    private long skippedCount;

    ResolveRun(
            CommandContext context,
            ServerAdmin admin,
            String group,
            Resolution resolution,
            int perSecond,
            boolean isDryRun) {
        this.context = context;
        this.admin = admin;
        this.group = group;
        this.resolution = resolution;
        this.isDryRun = isDryRun;
        this.stepCountMax = Math.max(1, Math.min(perSecond / STEPS_PER_SECOND, DeadLetterAdmin.STEP_MAX));
        this.otherGroups = new OtherGroups(admin, group, context.err());
        this.limiter = new PacingLimiter(perSecond, context.nanoClock());
        this.progress = new ProgressLine(context.console(), context.nanoClock());
    }

    private String participle() {
        return switch (resolution.action()) {
            case RETRY -> "retried";
            case REDRIVE -> "redriven";
            case DISCARD -> "discarded";
        };
    }

    /** Throws if the target is wrong, as the plan of a filter does. */
    void checkTarget() {
        var nothing = new Selection(null, null, null, null, MessageQuery.Filter.ALL, Long.MAX_VALUE, true);
        var _ = admin.deadLetters().count(group, resolution, nothing, List.of());
    }

    void resolve(DeadLetterTriage triage) {
        plan = triage;
        triage.causes().forEach(this::expect);
        if (isDryRun) {
            count = triage.count();
            return;
        }
        limiter.await();
        interruptibly(() -> triage.run(admin.deadLetters(), resolution, stepCountMax, step -> {
            record(step);
            if (!step.spans().stream().allMatch(DeadLetterAdmin.Span::isFinished)) {
                limiter.await();
            }
        }));
    }

    private void expect(DeadLetterAdmin.Cause cause) {
        causes.add(cause);
        String topic = resolution.topic() == null ? cause.topic() : resolution.topic();
        if (resolution.action() == Action.REDRIVE && topic != null) {
            progress.clear();
            otherGroups.warnAbout(topic);
        }
    }

    /**
     * Resolves a dead letter, at the latest in {@link #finish}.
     *
     * @param skipsIfResolved false to send it even if it is resolved
     */
    void add(DeadLetterShard.Located found, MessageAdmin.Edit edit, boolean skipsIfResolved) {
        if (skipsIfResolved && found.letter().isRedriven()) {
            skippedCount++;
            return;
        }
        String error =
                DeadLetterErrors.error(found.letter().message().properties().get(PropertyNames.FAILURE));
        expect(new DeadLetterAdmin.Cause(error, found.letter().originTopic(), 1));
        if (isDryRun) {
            count++;
            return;
        }
        Letter letter = Letter.of(found.letter(), edit);
        long bytes = found.letter().message().bodyBytes()
                + (edit.body() == null ? 0L : edit.body().length)
                + String.valueOf(edit.properties()).length();
        if (!found.shard().equals(batchShard)
                || batch.size() >= stepCountMax
                || batchBytes + bytes > BATCH_BYTES_MAX
                || batch.containsKey(letter.offset())) {
            flush();
        }
        batch.put(letter.offset(), letter);
        batchShard = found.shard();
        batchBytes += bytes;
        skipsResolved = skipsIfResolved;
    }

    void flush() {
        DeadLetterShard shard = batchShard;
        if (shard != null && !batch.isEmpty()) {
            var letters = new DeadLetterAdmin.Letters(List.copyOf(batch.values()), skipsResolved);
            batch.clear();
            batchBytes = 0;
            limiter.await();
            interruptibly(() -> record(shard.admin().resolveEach(group, resolution, letters)));
        }
    }

    private void interruptibly(Runnable work) {
        try {
            work.run();
        } catch (AdminException | TernMQException failed) {
            throw interrupted(failed);
        }
    }

    UnavailableException interrupted(RuntimeException failed) {
        progress.clear();
        return new UnavailableException(
                failed.getMessage() + " (after " + count + " that were " + participle() + ")", failed);
    }

    private void record(DeadLetterAdmin.Step step) {
        count += step.resolvedCount();
        step.resolved().forEach((topic, some) -> countByTopic.merge(topic, some, Long::sum));
        for (DeadLetterAdmin.Failure failure : step.failures()) {
            if (failure.problem().equals(DeadLetterAdmin.Failure.RESOLVED)) {
                skippedCount++;
            } else {
                fail(failure.offset(), failure.id(), failure.problem());
            }
        }
        limiter.charge((int) step.resolvedCount() - 1);
        progress.show(() -> String.format(
                "%,d%s %s", count, plan == null ? "" : String.format(" of %,d", plan.count()), participle()));
    }

    /** Names a dead letter that stays as it is. */
    void fail(long offset, String id, String reason) {
        if (failedCount++ < FAILURES_MAX) {
            failures.add(Fields.of("offset", offset, "id", id, "reason", reason));
        }
        progress.clear();
        context.err()
                .println(MessageFormat.escaped(
                        "offset " + offset + "  " + id + "  not " + participle() + ": " + reason));
    }

    /**
     * Prints the result, and returns the exit status.
     *
     * @param namesTopics whether the text has the counts by topic; false for a queue in a database
     */
    int finish(boolean json, boolean namesTopics) {
        flush();
        progress.clear();
        if (skippedCount > 0) {
            context.err().println("tern dlq: skipped " + skippedCount + " dead letters that are resolved already");
        }
        if (isDryRun) {
            printPlan(json);
        } else {
            printResult(json, namesTopics);
        }
        return failedCount == 0 ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private void printPlan(boolean json) {
        Listing listing = PlanOptions.causes(causes.causes(), json);
        String bounds = plan == null ? "" : DeadLetterTriage.bounds(plan.spans());
        if (json) {
            context.out()
                    .println(JsonText.line(
                            Fields.of("group", group, "count", count, "causes", listing.objects(), "plan", bounds)));
            return;
        }
        if (count > 0) {
            listing.print(false, context.out());
        }
        context.out()
                .println("would " + resolution.action().verb() + " " + count + " dead letters of group " + group
                        + (resolution.topic() == null ? "" : " to " + resolution.topic())
                        + (bounds.isEmpty() ? "" : "; to leave later ones alone, add --plan " + bounds));
    }

    private void printResult(boolean json, boolean namesTopics) {
        long left = DeadLetterShard.left(admin, group);
        if (json) {
            Map<String, Object> fields = Fields.of(
                    "group", group, participle(), count, "topics", countByTopic, "failed", failures, "left", left);
            if (resolution.action() == Action.REDRIVE) {
                fields.put("otherGroups", otherGroups.names());
            }
            fields.put("failedCount", failedCount);
            context.out().println(JsonText.line(fields));
            return;
        }
        String topics = countByTopic.entrySet().stream()
                .map(topic -> (topic.getKey().isEmpty() ? "?" : topic.getKey()) + " " + topic.getValue())
                .collect(Collectors.joining(", ", " (", ")"));
        context.out()
                .println(MessageFormat.escaped((resolution.action() == Action.REDRIVE ? "redrove" : participle()) + " "
                        + count + " dead letters of group " + group + (namesTopics && count > 0 ? topics : "") + ", "
                        + left + " left"));
    }
}
