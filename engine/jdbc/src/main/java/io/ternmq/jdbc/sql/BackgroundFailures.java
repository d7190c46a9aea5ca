package io.ternmq.jdbc.sql;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs unexpected exceptions of the engine's threads, and keeps the latest for the health check. Thread-safe. */
public final class BackgroundFailures {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundFailures.class);

    /**
     * How long a failure is reported. Background tasks repeat at least this often, so a task that keeps failing is
     * reported without a gap.
     */
    private static final long REPORTED_NANOS = Duration.ofMinutes(2).toNanos();

    private final LongSupplier nanoTime;
    private volatile @Nullable Failure latest;

    private record Failure(String text, long nanos) {}

    public BackgroundFailures(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Runs a task and records anything that it throws. */
    public void guard(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) { // last-resort handler of the thread
            record(e);
        }
    }

    public void record(Throwable failure) {
        String thread = Thread.currentThread().getName();
        LOG.error("A task of thread {} failed", thread, failure);
        latest = new Failure("background task failed: " + failure + " on thread " + thread, nanoTime.getAsLong());
    }

    /** Describes the latest failure; empty if there was none in the last two minutes. */
    public Optional<String> recent() {
        return Optional.ofNullable(latest)
                .filter(failure -> nanoTime.getAsLong() - failure.nanos() < REPORTED_NANOS)
                .map(Failure::text);
    }
}
