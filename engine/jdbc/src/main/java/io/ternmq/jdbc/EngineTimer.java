package io.ternmq.jdbc;

import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.jdbc.sql.BackgroundFailures;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A single-threaded scheduler. Thread-safe. */
final class EngineTimer implements AutoCloseable {

    private final BackgroundFailures failures;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "ternmq-timer");
        thread.setDaemon(true);
        return thread;
    });

    EngineTimer(BackgroundFailures failures) {
        this.failures = failures;
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Returns a handle for cancellation. After close, the task is ignored. */
    Scheduled schedule(Duration delay, Runnable task) {
        try {
            Future<?> scheduled = timer.schedule(() -> failures.guard(task), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
