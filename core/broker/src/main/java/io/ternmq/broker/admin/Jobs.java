package io.ternmq.broker.admin;

import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs long admin jobs step by step, rate-limited, on the admin threads. Jobs do not survive a restart. Thread-safe.
 */
public final class Jobs {
    static final int RUNNING_MAX = 16;
    /** The number of finished jobs that are retained. */
    static final int ENDED_MAX = 100;
    /** The number of failures reported with a job. */
    static final int FAILURES_MAX = 20;
    /** Outcomes are retained for this many initial steps of a job. */
    static final int OUTCOMES_MAX = 1_000;

    private static final int TICKS_PER_SECOND = 10;
    private static final long SECOND_MS = 1_000;

    private final Map<Long, Run> runs = new LinkedHashMap<>();
    private final ScheduledExecutorService threads;
    private final LongSupplier clockMs;
    private long lastId;

    /** @param clockMs epoch milliseconds */
    Jobs(ScheduledExecutorService threads, LongSupplier clockMs) {
        this.threads = threads;
        this.clockMs = clockMs;
    }

    /** The work of a job. Called by one admin thread at a time. */
    interface Work {
        /**
         * Performs the next step, or returns false if none is left. A {@link RejectedException} fails only this step.
         */
        boolean step();

        /** Returns the subject of the last step, such as a message id. */
        String subject();

        /** Called once after the last step. */
        void end();
    }

    public enum State {
        RUNNING,
        /** All steps were attempted. */
        DONE,
        /** Stopped by an operator. */
        STOPPED,
        /** Aborted by an error. */
        FAILED
    }

    /**
     * The status of a job.
     *
     * @param name its description
     * @param total the number of steps at the start
     * @param done the successful steps
     * @param failed the failed steps
     * @param failures the reasons of the first failures
     */
    public record Job(
            long id,
            String name,
            State state,
            long total,
            long done,
            long failed,
            List<String> failures,
            Instant started) {}

    /**
     * The outcome of a step.
     *
     * @param subject such as a message id
     * @param problem why the step failed; null if it succeeded
     */
    public record StepOutcome(String subject, @Nullable String problem) {}

    /** Returns the outcomes of the first {@value #OUTCOMES_MAX} steps, or throws if the job is unknown. */
    public List<StepOutcome> outcomes(long id) {
        return find(id).outcomes();
    }

    /**
     * Starts a job.
     *
     * @param perSecond the maximum number of steps per second
     */
    synchronized Job start(String name, long total, int perSecond, Work work) {
        if (perSecond < 1) {
            throw AdminErrors.illegal("rate: " + perSecond + " (expected: 1 or more a second)");
        }
        long running =
                runs.values().stream().filter(run -> run.state == State.RUNNING).count();
        if (running >= RUNNING_MAX) {
            throw new RejectedException(
                    ErrorCode.BUSY, "jobs: " + running + " running (expected: fewer than " + RUNNING_MAX + ")");
        }
        Run run = new Run(++lastId, name, total, perSecond, work, Instant.ofEpochMilli(clockMs.getAsLong()));
        runs.put(run.id, run);
        runs.values().stream()
                .filter(one -> one.state != State.RUNNING)
                .map(one -> one.id)
                .limit(Math.max(0, runs.size() - RUNNING_MAX - ENDED_MAX))
                .toList()
                .forEach(runs::remove);
        threads.execute(run::tick);
        return run.view();
    }

    /** Returns all retained jobs, newest first. */
    public synchronized List<Job> list() {
        return runs.values().stream()
                .map(Run::view)
                .sorted(Comparator.comparingLong(Job::id).reversed())
                .toList();
    }

    /** Returns the job, or throws if it is unknown. */
    public Job get(long id) {
        return find(id).view();
    }

    Job stop(long id) {
        Run run = find(id);
        run.stopRequested = true;
        return run.view();
    }

    private synchronized Run find(long id) {
        Run run = runs.get(id);
        if (run == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_MESSAGE, "job: " + id + " (expected: a running or recently finished job)");
        }
        return run;
    }

    /** A running job. Each tick performs the steps of 100 ms. */
    private final class Run {
        private final long id;
        private final String name;
        private final long total;
        private final int perSecond;
        private final Work work;
        private final Instant started;
        private final List<String> failures = new ArrayList<>();
        private final List<StepOutcome> outcomes = new ArrayList<>();
        private volatile boolean stopRequested;
        private volatile State state = State.RUNNING;
        private long done;
        private long failed;
        private int tick;

        Run(long id, String name, long total, int perSecond, Work work, Instant started) {
            this.id = id;
            this.name = name;
            this.total = total;
            this.perSecond = perSecond;
            this.work = work;
            this.started = started;
        }

        synchronized Job view() {
            return new Job(id, name, state, total, done, failed, List.copyOf(failures), started);
        }

        synchronized List<StepOutcome> outcomes() {
            return List.copyOf(outcomes);
        }

        void tick() {
            State next = State.FAILED;
            try {
                next = steps();
                if (next != State.RUNNING) {
                    work.end();
                }
            } finally {
                state = next;
            }
            if (next == State.RUNNING && !threads.isShutdown()) {
                var unused = threads.schedule(this::tick, SECOND_MS / TICKS_PER_SECOND, TimeUnit.MILLISECONDS);
            }
        }

        private State steps() {
            tick++;
            long stepCount =
                    (long) perSecond * tick / TICKS_PER_SECOND - (long) perSecond * (tick - 1) / TICKS_PER_SECOND;
            for (long i = 0; i < stepCount; i++) {
                if (stopRequested) {
                    return State.STOPPED;
                }
                if (!step()) {
                    return State.DONE;
                }
            }
            return stopRequested ? State.STOPPED : State.RUNNING;
        }

        private boolean step() {
            @Nullable String problem = null;
            boolean hasMore = true;
            try {
                hasMore = work.step();
            } catch (RejectedException rejected) {
                problem = rejected.detail();
            }
            synchronized (this) {
                if (problem != null) {
                    failed++;
                    if (failures.size() < FAILURES_MAX) {
                        failures.add(problem);
                    }
                } else if (hasMore) {
                    done++;
                }
                if (hasMore && outcomes.size() < OUTCOMES_MAX) {
                    outcomes.add(new StepOutcome(work.subject(), problem));
                }
            }
            return hasMore;
        }
    }
}
