package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats work on a session while it is needed, with pauses that grow while nothing happens. Thread-safe. */
final class AdaptivePoll {

    private static final Logger LOG = LoggerFactory.getLogger(AdaptivePoll.class);
    private static final long FIRST_PAUSE_MS = 2;

    private final Session session;
    private final ConsumeTime time;
    private final long pauseMaxMs;
    private final String operation;
    private final Session.Work<Outcome> work;
    private long pauseMs = FIRST_PAUSE_MS;

    /** Identifies the timer that may start the next run; older timers do nothing. */
    private long generation;

    private boolean isRunning;
    private boolean isWoken;
    private boolean isFailing;

    enum Outcome {
        PROGRESS,
        WAITING,
        /** The work is done; it does not run again until {@link #wake} is called. */
        FINISHED
    }

    AdaptivePoll(Session session, ConsumeTime time, Duration pauseMax, String operation, Session.Work<Outcome> work) {
        this.session = session;
        this.time = time;
        this.pauseMaxMs = pauseMax.toMillis();
        this.operation = operation;
        this.work = work;
    }

    /** Schedules a run that starts soon after this call. */
    synchronized void wake() {
        pauseMs = FIRST_PAUSE_MS;
        if (!isWoken && !isRunning && !isFailing) {
            later(0);
        }
        isWoken = true;
    }

    private void later(long delayMs) {
        long mine = ++generation;
        time.later(Duration.ofMillis(delayMs), () -> run(mine));
    }

    private void run(long expected) {
        synchronized (this) {
            if (expected != generation) {
                return;
            }
            isRunning = true;
            isWoken = false;
        }
        CompletableFuture<Outcome> _ = session.submit(operation, work).whenComplete(this::onRun);
    }

    private synchronized void onRun(@Nullable Outcome outcome, @Nullable Throwable failure) {
        isRunning = false;
        if (failure != null && !isFailing && !session.isClosed()) {
            LOG.warn("Failed {}, retrying: {}", operation, failure.toString());
        }
        isFailing = failure != null;
        if (isFailing) {
            later(ConsumeTime.RETRY_DELAY.toMillis());
        } else if (isWoken || outcome != Outcome.FINISHED) {
            // Two processes that wait for each other would keep their long pauses if these doubled.
            long longerMs = pauseMs + pauseMs / 4 + 1;
            pauseMs = isWoken || outcome == Outcome.PROGRESS ? FIRST_PAUSE_MS : Math.min(pauseMaxMs, longerMs);
            later(pauseMs);
        }
    }
}
