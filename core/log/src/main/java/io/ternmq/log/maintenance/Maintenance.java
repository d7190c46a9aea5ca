package io.ternmq.log.maintenance;

import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.fault.LogFailureLatch;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Runs the log's background tasks, either on a dedicated thread or on demand on the caller's thread. */
public final class Maintenance {
    /** An incremental background task. */
    public interface Task {
        /**
         * Does a bounded amount of work. A task reports its own I/O errors and retries, unless the error is a failed
         * write or fsync of the log. Any other exception is a bug and stops the log.
         *
         * @return whether the task did something and may have more to do
         */
        boolean work(long nowMs);
    }

    /** Pause between rounds while the log is being written or scrubbed. */
    private static final long BUSY_PAUSE_NS = 100_000_000;
    /** Pause between rounds while idle. */
    private static final long IDLE_PAUSE_NS = 1_000_000_000;
    /** Pause between rounds after a longer idle time, to keep an idle server's CPU use low. A write ends the pause. */
    private static final long DORMANT_PAUSE_NS = 5_000_000_000L;

    private static final long DORMANT_AFTER_MS = 2_000;

    private final EpochClock clock;
    private final LogFailureLatch logFailureLatch;
    private final LongSupplier activity;
    private final BooleanSupplier isWaiting;
    private long activitySeen;
    private long activeMs;
    private volatile boolean dormant;
    private final List<Task> tasks = new CopyOnWriteArrayList<>();
    private volatile boolean running;
    private volatile @Nullable Thread thread;

    /**
     * @param activity a counter that changes whenever the log is written or scrubbed
     * @param isWaiting whether a task polls for something that does not wake the thread, such as free disk space
     */
    public Maintenance(
            EpochClock clock, LogFailureLatch logFailureLatch, LongSupplier activity, BooleanSupplier isWaiting) {
        this.clock = clock;
        this.logFailureLatch = logFailureLatch;
        this.activity = activity;
        this.isWaiting = isWaiting;
    }

    public void add(Task task) {
        tasks.add(task);
    }

    public void start() {
        running = true;
        Thread started = new Thread(this::run, "ternmq-log");
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    public boolean hasThread() {
        return thread != null;
    }

    private void run() {
        try {
            while (running) {
                if (!doWork()) {
                    LockSupport.parkNanos(this, pauseNanos());
                }
            }
        } catch (Error e) {
            logFailureLatch.record("background work", e); // or the writer would wait for a checkpoint for ever
            throw e;
        }
    }

    long pauseNanos() {
        dormant = true; // set before the checks below, so that any later change wakes the thread
        long nowMs = clock.time();
        long seen = activitySeen;
        activitySeen = activity.getAsLong();
        boolean isBusy = activitySeen != seen;
        if (isBusy) {
            activeMs = nowMs;
        }
        if (nowMs - activeMs >= DORMANT_AFTER_MS && !isWaiting.getAsBoolean()) {
            return DORMANT_PAUSE_NS;
        }
        dormant = false;
        return isBusy ? BUSY_PAUSE_NS : IDLE_PAUSE_NS;
    }

    /** Runs each task once and returns whether any did work. */
    public boolean doWork() {
        boolean worked = false;
        long nowMs = clock.time();
        for (Task task : tasks) {
            if (logFailureLatch.failed()) {
                return false;
            }
            worked |= work(task, nowMs);
        }
        return worked;
    }

    private boolean work(Task task, long nowMs) {
        try {
            return task.work(nowMs);
        } catch (LogFailedException e) {
            return false; // already reported
        } catch (RuntimeException e) {
            logFailureLatch.record("background work", e);
            return false;
        }
    }

    public void wake() {
        LockSupport.unpark(thread);
    }

    /**
     * Call after a change that may give the tasks work. Makes a system call only if the thread is in its long idle
     * sleep.
     */
    public void wakeIfDormant() {
        if (dormant) {
            wake();
        }
    }

    /** Stops the thread and waits for its current work to finish. */
    public void stop() {
        running = false;
        Thread stopping = thread;
        if (stopping == null) {
            return;
        }
        boolean interrupted = false;
        LockSupport.unpark(stopping);
        while (stopping.isAlive()) {
            try {
                stopping.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
