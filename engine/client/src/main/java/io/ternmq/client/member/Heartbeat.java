package io.ternmq.client.member;

import io.ternmq.ClosedException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task periodically while a condition holds. The schedule continues even if a run of the task fails.
 * Thread-safe.
 */
final class Heartbeat {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    private final Duration interval;
    private final Scheduler scheduler;
    private final BooleanSupplier isNeeded;
    private final Runnable beat;
    private final AtomicBoolean running = new AtomicBoolean();

    @FunctionalInterface
    interface Scheduler {

        /**
         * Schedules a task and returns an action that cancels it.
         *
         * @throws ClosedException if the client is closed
         */
        Runnable schedule(Duration delay, Runnable task);
    }

    Heartbeat(Duration interval, Scheduler scheduler, BooleanSupplier isNeeded, Runnable beat) {
        this.interval = interval;
        this.scheduler = scheduler;
        this.isNeeded = isNeeded;
        this.beat = beat;
    }

    /** Starts the heartbeat unless it is already running. Call this after the condition has become true. */
    void start() {
        if (running.compareAndSet(false, true)) {
            scheduler.schedule(interval, this::next);
        }
    }

    private void next() {
        if (!isNeeded.getAsBoolean()) {
            running.set(false);
            restartIfNeeded();
            return;
        }
        try {
            beat.run();
        } catch (RuntimeException e) {
            LOG.warn("Heartbeat failed, retrying in {}", interval, e);
        } finally {
            scheduleNext();
        }
    }

    /**
     * Checks the condition again after stopping. A {@link #start} call just before the stop saw the heartbeat still
     * running and did nothing.
     */
    private void restartIfNeeded() {
        if (isNeeded.getAsBoolean() && running.compareAndSet(false, true)) {
            scheduleNext();
        }
    }

    private void scheduleNext() {
        try {
            scheduler.schedule(interval, this::next);
        } catch (ClosedException closed) {
            LOG.debug("Heartbeats stopped because the client is closed", closed);
        }
    }
}
