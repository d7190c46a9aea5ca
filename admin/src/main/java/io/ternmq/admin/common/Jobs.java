package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.NameEscaping;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs long admin jobs step by step, rate-limited. Jobs do not survive a restart. Thread-safe.
 */
public final class Jobs implements JobAdmin {
    public static final int RUNNING_MAX = 16;
    static final int ENDED_MAX = 100;
    static final int FAILURES_MAX = 20;
    /** A job keeps the outcomes of this many steps, and after them those of failures until it has twice as many. */
    static final int OUTCOMES_MAX = 1_000;

    /** A job is aborted after this many consecutive ticks in which the queue was busy. */
    private static final int BUSY_TICKS_MAX = 100;

    private static final int TICKS_PER_SECOND = 10;
    private static final long SECOND_MS = 1_000;

    private final Map<Long, Run> runs = new LinkedHashMap<>();
    private final ScheduledExecutorService threads;
    private final LongSupplier clockMs;
    private final Supplier<@Nullable String> label;
    private final LongSupplier newId;
    private final BiConsumer<String, Throwable> errorLog;
    private final Runnable onTooMany;
    private volatile AuditLog audit = (_, _, _) -> {};

    /**
     * @param clockMs epoch milliseconds
     * @param label the shard's name in outcomes; null if there is only one
     * @param onTooMany is called when a job is rejected because {@link #RUNNING_MAX} are running
     */
    public Jobs(
            ScheduledExecutorService threads,
            LongSupplier clockMs,
            LongSupplier newId,
            Supplier<@Nullable String> label,
            BiConsumer<String, Throwable> errorLog,
            Runnable onTooMany) {
        this.onTooMany = onTooMany;
        this.errorLog = errorLog;
        this.newId = newId;
        this.label = label;
        this.threads = threads;
        this.clockMs = clockMs;
    }

    /** Appends an entry in the server's name. Blocks. */
    public interface AuditLog {
        void append(String action, String subject, Map<String, String> details);
    }

    /** Records how each job ends, because the entry of its start has only what it was meant to do. */
    public void auditTo(AuditLog log) {
        audit = log;
    }

    /** The work of a job. Called by one admin thread at a time. */
    public interface Work {
        /**
         * Performs at most {@code countMax} steps, and returns whether any may be left. An exception aborts the job,
         * unless it says that the queue is busy.
         *
         * @param outcomes gets the subject of each step, such as a message id, and its problem; null after a success
         */
        boolean perform(long countMax, BiConsumer<String, @Nullable String> outcomes);
    }

    @Override
    public List<StepOutcome> outcomes(long id) {
        return find(id).outcomes();
    }

    /** @param id null to generate a job id */
    public synchronized Job start(String name, String group, long total, int perSecond, @Nullable Long id, Work work) {
        if (perSecond < 1) {
            throw AdminException.invalid("rate: " + perSecond + " (expected: 1 or more a second)");
        }
        long running =
                runs.values().stream().filter(run -> run.state == State.RUNNING).count();
        if (running >= RUNNING_MAX) {
            onTooMany.run();
            throw new AdminException(
                    AdminException.Kind.BUSY,
                    "busy",
                    "jobs: " + running + " running, which is the limit; wait for one to finish");
        }
        Run run = new Run(
                id == null ? newId.getAsLong() : id,
                name,
                group,
                total,
                perSecond,
                work,
                Instant.ofEpochMilli(clockMs.getAsLong()));
        if (runs.putIfAbsent(run.id, run) != null) {
            throw AdminException.invalid("job: " + run.id + " (expected: an id that is not in use)");
        }
        runs.values().stream()
                .filter(one -> one.state != State.RUNNING)
                .map(one -> one.id)
                .limit(Math.max(0, runs.size() - RUNNING_MAX - ENDED_MAX))
                .toList()
                .forEach(runs::remove);
        threads.execute(run::tick);
        return run.view();
    }

    @Override
    public synchronized List<Job> list() {
        return runs.values().stream()
                .map(Run::view)
                .sorted(Comparator.comparingLong(Job::id).reversed())
                .toList();
    }

    @Override
    public Job get(long id) {
        return find(id).view();
    }

    @Override
    public Job stop(long id) {
        Run run = find(id);
        run.stopRequested = true;
        return run.view();
    }

    private synchronized Run find(long id) {
        Run run = runs.get(id);
        if (run == null) {
            throw unknown(id);
        }
        return run;
    }

    public static AdminException unknown(long id) {
        return new AdminException(
                AdminException.Kind.NOT_FOUND,
                "unknown-message",
                "job: " + id + " (expected: a running or recently finished job)");
    }

    /**
     * A running job. It ticks every 100 ms, and each tick performs the steps that the rate limit allows in that time.
     */
    private final class Run {
        private final long id;
        private final String name;
        private final String group;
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
        private int busyTicks;

        Run(long id, String name, String group, long total, int perSecond, Work work, Instant started) {
            this.id = id;
            this.name = name;
            this.group = group;
            this.total = total;
            this.perSecond = perSecond;
            this.work = work;
            this.started = started;
        }

        synchronized Job view() {
            return new Job(id, name, state, total, done, failed, List.copyOf(failures), started, group);
        }

        synchronized List<StepOutcome> outcomes() {
            return List.copyOf(outcomes);
        }

        void tick() {
            State next = State.FAILED;
            try {
                next = steps();
                busyTicks = 0;
            } catch (AdminException rejection) {
                if (rejection.kind() == AdminException.Kind.BUSY && ++busyTicks < BUSY_TICKS_MAX) {
                    next = State.RUNNING;
                } else {
                    abort(rejection.detail());
                }
            } catch (RuntimeException failure) {
                errorLog.accept("Job " + id + " failed: " + name, failure);
                abort(failure.toString());
            } finally {
                if (next != State.RUNNING) {
                    auditEnd(view(), next);
                }
                state = next;
            }
            if (state == State.RUNNING && !threads.isShutdown()) {
                var _ = threads.schedule(this::tick, SECOND_MS / TICKS_PER_SECOND, TimeUnit.MILLISECONDS);
            }
        }

        private void auditEnd(Job job, State end) {
            boolean hasFailed = end == State.FAILED || (job.done() == 0 && job.failed() > 0);
            String outcome = hasFailed
                    ? "failed: "
                            + job.failures().stream()
                                    .reduce((_, later) -> later)
                                    .map(NameEscaping::unescape)
                                    .orElse("")
                    : end.name().toLowerCase(Locale.ROOT);
            Map<String, String> details = new LinkedHashMap<>(Map.of("outcome", outcome));
            details.putAll(job.auditDetails());
            details.put("resolved", Long.toString(job.done()));
            details.put("rejected", Long.toString(job.failed()));
            try {
                audit.append("job end", NameEscaping.unescape(group), details);
            } catch (RuntimeException failure) {
                errorLog.accept("Failed to write the end of job " + id + " to the audit log", failure);
            }
        }

        private synchronized void abort(String reason) {
            failures.add(reason);
        }

        /** Gives up the thread after a second, because a search can go on for long without a step. */
        private State steps() {
            tick++;
            long stepCount =
                    (long) perSecond * tick / TICKS_PER_SECOND - (long) perSecond * (tick - 1) / TICKS_PER_SECOND;
            long deadlineMs = clockMs.getAsLong() + SECOND_MS;
            long end = attempted() + stepCount;
            while (attempted() < end && !stopRequested && clockMs.getAsLong() < deadlineMs) {
                if (!work.perform(end - attempted(), this::record)) {
                    return State.DONE;
                }
            }
            return stopRequested ? State.STOPPED : State.RUNNING;
        }

        private synchronized long attempted() {
            return done + failed;
        }

        private synchronized void record(String subject, @Nullable String problem) {
            if (problem == null) {
                done++;
            } else {
                failed++;
                if (failures.size() < FAILURES_MAX) {
                    failures.add(problem);
                }
            }
            if (outcomes.size() < (problem == null ? OUTCOMES_MAX : 2 * OUTCOMES_MAX)) {
                outcomes.add(new StepOutcome(subject, problem, label.get()));
            }
        }
    }

    /** Returns an id that is unique among the shards of a cluster, and greater than those of earlier jobs. */
    public static long clusterWideId(long nowMs) {
        return nowMs * SECOND_MS + ThreadLocalRandom.current().nextLong(SECOND_MS);
    }
}
