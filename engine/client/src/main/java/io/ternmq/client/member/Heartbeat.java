package io.ternmq.client.member;

import io.ternmq.ClosedException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task periodically while a condition holds. A failure does not stop it. Thread-safe. */
final class Heartbeat {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    private final Duration interval;
    private final Later later;
    private final BooleanSupplier hasReason;
    private final Runnable beat;
    private final AtomicBoolean beating = new AtomicBoolean();

    @FunctionalInterface
    interface Later {

        /**
         * Schedules a task and returns an action that cancels it.
         *
         * @throws ClosedException if the client is closed
         */
        Runnable schedule(Duration delay, Runnable task);
    }

    Heartbeat(Duration interval, Later later, BooleanSupplier hasReason, Runnable beat) {
        this.interval = interval;
        this.later = later;
        this.hasReason = hasReason;
        this.beat = beat;
    }

    /** Starts the heartbeat once the condition holds. Idempotent. */
    void start() {
        if (beating.compareAndSet(false, true)) {
            Runnable unused = later.schedule(interval, this::next);
        }
    }

    private void next() {
        if (!hasReason.getAsBoolean()) {
            beating.set(false);
            startForWhoCameMeanwhile();
            return;
        }
        try {
            beat.run();
        } catch (RuntimeException once) {
            LOG.warn("Heartbeat failed, retrying in {}", interval, once);
        } finally {
            again();
        }
    }

    /** A {@link #start} call may have been ignored just before the heartbeat stopped. */
    private void startForWhoCameMeanwhile() {
        if (hasReason.getAsBoolean() && beating.compareAndSet(false, true)) {
            again();
        }
    }

    private void again() {
        try {
            Runnable unused = later.schedule(interval, this::next);
        } catch (ClosedException ended) {
            LOG.debug("Heartbeats stopped because the client is closed", ended);
        }
    }
}
