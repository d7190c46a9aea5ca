package io.ternmq.node.admin.merge;

import io.ternmq.admin.JobAdmin;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The jobs of all shards. A job that spans shards runs as one part per shard, and all its parts have the same id. */
record AllJobs(ShardCalls calls) implements JobAdmin {
    @Override
    public List<Job> list() {
        Map<Long, Job> jobs = new TreeMap<>(Comparator.reverseOrder());
        calls.items(admin -> admin.jobs().list()).forEach(job -> jobs.merge(job.id(), job, Job::merge));
        return List.copyOf(jobs.values());
    }

    @Override
    public Job get(long id) {
        return calls.merged(admin -> admin.jobs().get(id), Job::merge);
    }

    @Override
    public List<StepOutcome> outcomes(long id) {
        return calls.items(admin -> admin.jobs().outcomes(id)).toList();
    }

    @Override
    public Job stop(long id) {
        return calls.merged(admin -> admin.jobs().stop(id), Job::merge);
    }
}
