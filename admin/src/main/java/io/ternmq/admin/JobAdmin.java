package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Long-running operations. Jobs survive neither a restart nor a leader change. */
public interface JobAdmin {
    /** Returns the running and recently finished jobs, newest first. */
    List<Job> list();

    Job get(long id);

    /** Returns the outcomes of the job's first 1,000 steps in each shard, and of 1,000 later ones that failed. */
    List<StepOutcome> outcomes(long id);

    /** Stops a job. Completed steps are not undone. */
    @Audited(value = "job stop", result = "*")
    Job stop(long id);

    enum State {
        RUNNING,
        /** All steps were attempted. */
        DONE,
        /** Stopped by an operator. */
        STOPPED,
        /** Aborted by an error. */
        FAILED
    }

    /**
     * @param name its description
     * @param total the number of steps at the start
     * @param failures the reasons of the first failures
     * @param group the group that it works on
     */
    record Job(
            long id,
            @Name String name,
            State state,
            long total,
            long done,
            long failed,
            @Name List<String> failures,
            Instant started,
            @Name(Name.Of.GROUP) @Nullable String group)
            implements Audited.Result {
        private static final List<State> PRECEDENCE = List.of(State.RUNNING, State.FAILED, State.STOPPED, State.DONE);

        @Override
        public Map<String, String> auditDetails() {
            return new TreeMap<>(
                    Map.of("job", id + " (" + NameEscaping.unescape(name) + ")", "count", Long.toString(total)));
        }

        public Job merge(Job other) {
            return new Job(
                    id,
                    name,
                    PRECEDENCE.indexOf(state) <= PRECEDENCE.indexOf(other.state) ? state : other.state,
                    total + other.total,
                    done + other.done,
                    failed + other.failed,
                    Merges.concat(failures, other.failures),
                    started,
                    group);
        }
    }

    /**
     * @param subject such as a message id
     * @param problem why the step failed; null if it succeeded
     */
    record StepOutcome(
            String subject,
            @Name @Nullable String problem,
            @Nullable String broker) {}
}
