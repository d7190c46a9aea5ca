package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.Jobs;
import io.ternmq.node.ShardHandle;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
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
        return start(group, options, (admin, part) -> admin.startRetry(group, part));
    }

    @Override
    public JobAdmin.Job startRedrive(String group, Redrive redrive) {
        return start(group, redrive, (admin, part) -> admin.startRedrive(group, part));
    }

    @Override
    public JobAdmin.Job startResend(String group, Scope scope, Redrive options) {
        return start(group, options, (admin, part) -> admin.startResend(group, scope, part));
    }

    @Override
    public List<JobAdmin.StepOutcome> resendAt(String group, Scope scope, Batch batch) {
        throw calls.shardRequired();
    }

    private JobAdmin.Job start(
            String group, Redrive redrive, BiFunction<DeadLetterAdmin, Redrive, JobAdmin.Job> start) {
        long jobId = Jobs.clusterWideId(clockMs.getAsLong());
        Map<ShardHandle, List<String>> ids = new LinkedHashMap<>();
        for (String id : Objects.requireNonNullElse(redrive.ids(), List.<String>of())) {
            ids.computeIfAbsent(shardOf(group, id), shard -> new ArrayList<>()).add(id);
        }
        List<ShardHandle> targets = ids.isEmpty() ? calls.shards() : List.copyOf(ids.keySet());
        return calls
                .successful(calls.each(
                        targets,
                        (shard, admin) -> start.apply(
                                admin.deadLetters(), new Redrive(ids.get(shard), redrive.perSecond(), jobId))))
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
