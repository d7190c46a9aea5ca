package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeadLetterErrors;
import io.ternmq.admin.common.Jobs;
import io.ternmq.node.ShardHandle;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The dead letters of all shards. */
record AllDeadLetters(ShardCalls calls, LongSupplier clockMs) implements DeadLetterAdmin {
    @Override
    public List<Summary> summaries() {
        return Merges.byKey(calls.items(admin -> admin.deadLetters().summaries()), Summary::group, Summary::merge);
    }

    @Override
    public Page<DeadLetter> list(
            String group, boolean newestFirst, MessageQuery.Filter filter, Page.Request page, int bodyBytesMax) {
        return new MessagePages<>(calls, DeadLetter::message, newestFirst)
                .merge((admin, part) -> admin.deadLetters().list(group, newestFirst, filter, part, bodyBytesMax), page);
    }

    @Override
    public Page<DeadLetter> search(@Nullable String group, MessageQuery.Filter filter, Page.Request page) {
        return new MessagePages<>(calls, DeadLetter::message, true)
                .merge((admin, part) -> admin.deadLetters().search(group, filter, part), page);
    }

    @Override
    public Page<DeadLetter> select(
            @Nullable String group, Selection selection, boolean newestFirst, Page.Request page, int bodyBytesMax) {
        return new MessagePages<>(calls, DeadLetter::message, newestFirst)
                .merge(
                        (admin, part) -> admin.deadLetters().select(group, selection, newestFirst, part, bodyBytesMax),
                        page);
    }

    @Override
    public List<Span> spans(String group) {
        return ofAll(calls.each(admin -> admin.deadLetters().spans(group))).stream()
                .map(part -> part.isSuccess() ? part.value().get(0) : Span.EMPTY)
                .toList();
    }

    /** Throws unless every shard has responded and one has dead letters, because a plan must be complete. */
    private <T> List<ShardCalls.Part<T>> ofAll(List<ShardCalls.Part<T>> parts) {
        for (ShardCalls.Part<T> part : parts) {
            if (!part.isSuccess()
                    && !(part.isNotFound() && part.failure().code().equals("unknown-group"))) {
                throw part.failure();
            }
        }
        var _ = calls.successful(parts);
        return parts;
    }

    /** Returns the shards whose spans meet the condition. A shard that was added after the plan has none. */
    private List<ShardHandle> shards(List<Span> spans, Predicate<Span> condition) {
        if (spans.size() > calls.shards().size()) {
            throw AdminException.invalid("plan: for " + spans.size() + " shards (expected: "
                    + calls.shards().size() + ")");
        }
        return IntStream.range(0, spans.size())
                .filter(number -> condition.test(spans.get(number)))
                .mapToObj(calls.shards()::get)
                .toList();
    }

    @Override
    public Counts count(String group, @Nullable Resolution intended, Selection selection, List<Span> spans) {
        List<Span> next = new ArrayList<>(
                spans.isEmpty() ? spans(group).stream().map(Span::restarted).toList() : spans);
        var errors = new DeadLetterErrors();
        for (ShardCalls.Part<Counts> part : calls.each(
                shards(next, span -> !span.isFinished()),
                (shard, admin) ->
                        admin.deadLetters().count(group, intended, selection, List.of(next.get(shard.number()))))) {
            if (!part.isSuccess()) {
                throw part.failure();
            }
            next.set(part.shard().number(), part.value().spans().get(0));
            part.value().causes().forEach(errors::add);
        }
        return new Counts(next, errors.causes());
    }

    @Override
    public Step resolve(String group, Resolution resolution, Selection selection, List<Span> spans, int countMax) {
        List<ShardHandle> unfinished = shards(spans, span -> !span.isFinished());
        if (unfinished.isEmpty()) {
            return new Step(spans, Map.of(), List.of());
        }
        ShardHandle shard = unfinished.get(0);
        Step step = calls.of(shard)
                .deadLetters()
                .resolve(group, resolution, selection, List.of(spans.get(shard.number())), countMax);
        List<Span> next = new ArrayList<>(spans);
        next.set(shard.number(), step.spans().get(0));
        return new Step(next, step.resolved(), step.failures());
    }

    @Override
    public Step resolveEach(String group, Resolution resolution, Letters letters) {
        throw calls.shardRequired();
    }

    @Override
    public JobAdmin.Job startResolve(
            String group, Resolution resolution, Selection selection, List<Span> spans, Redrive options) {
        return start(group, options, (shard, admin, part) -> {
            Span span = shard.number() < spans.size() ? spans.get(shard.number()) : Span.EMPTY;
            return admin.startResolve(group, resolution, selection, List.of(span), part);
        });
    }

    @Override
    public long purgeWithin(String group, List<Span> spans) {
        return calls.broadcast(
                        shards(spans, span -> span.end() > 0),
                        (shard, admin) -> admin.deadLetters().purgeWithin(group, List.of(spans.get(shard.number()))))
                .mapToLong(Long::longValue)
                .sum();
    }

    @Override
    public DeadLetter get(String group, String id) {
        return find(group, id).value();
    }

    @Override
    public DeadLetter redrive(String group, String id, MessageAdmin.Edit edit) {
        return calls.of(find(group, id).shard()).deadLetters().redrive(group, id, edit);
    }

    @Override
    public DeadLetter retry(String group, String id, MessageAdmin.Edit edit) {
        return calls.of(find(group, id).shard()).deadLetters().retry(group, id, edit);
    }

    @Override
    public JobAdmin.Job startRetry(String group, Redrive options) {
        return start(group, options, (shard, admin, part) -> admin.startRetry(group, part));
    }

    @Override
    public JobAdmin.Job startRedrive(String group, Redrive redrive) {
        return start(group, redrive, (shard, admin, part) -> admin.startRedrive(group, part));
    }

    @Override
    public JobAdmin.Job startResend(String group, Scope scope, Redrive options) {
        return start(group, options, (shard, admin, part) -> admin.startResend(group, scope, part));
    }

    @Override
    public List<JobAdmin.StepOutcome> resendAt(String group, Scope scope, Batch batch) {
        throw calls.shardRequired();
    }

    private interface Start {
        JobAdmin.Job apply(ShardHandle shard, DeadLetterAdmin admin, Redrive options);
    }

    private JobAdmin.Job start(String group, Redrive redrive, Start start) {
        long jobId = Jobs.clusterWideId(clockMs.getAsLong());
        Map<ShardHandle, List<String>> ids = new LinkedHashMap<>();
        for (String id : Objects.requireNonNullElse(redrive.ids(), List.<String>of())) {
            ids.computeIfAbsent(shardOf(group, id), shard -> new ArrayList<>()).add(id);
        }
        List<ShardHandle> targets = ids.isEmpty() ? calls.shards() : List.copyOf(ids.keySet());
        calls.requireReachable(targets);
        return calls
                .successful(calls.each(
                        targets,
                        (shard, admin) -> start.apply(
                                shard, admin.deadLetters(), new Redrive(ids.get(shard), redrive.perSecond(), jobId))))
                .stream()
                .map(ShardCalls.Part::value)
                .reduce(JobAdmin.Job::merge)
                .orElseThrow();
    }

    @Override
    public Page<DeadLetter> read(String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax) {
        throw calls.shardRequired();
    }

    @Override
    public List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        throw calls.shardRequired();
    }

    @Override
    public List<JobAdmin.StepOutcome> retryAt(String group, Batch batch) {
        throw calls.shardRequired();
    }

    @Override
    public Summary purge(String group) {
        return calls.broadcast(admin -> admin.deadLetters().purge(group), Summary::merge);
    }

    private ShardCalls.Part<DeadLetter> find(String group, String id) {
        return new AllMessages(calls).find(id, admin -> admin.deadLetters().get(group, id), DeadLetter::message);
    }

    /**
     * Returns the shard that has the dead letter. For an unknown id, returns the metadata shard, whose redrive job
     * then reports the id as a failure.
     */
    private ShardHandle shardOf(String group, String id) {
        try {
            return find(group, id).shard();
        } catch (AdminException rejection) {
            if (rejection.kind() != AdminException.Kind.NOT_FOUND) {
                throw rejection;
            }
            return calls.shards().get(0);
        }
    }
}
