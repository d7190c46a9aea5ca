package io.ternmq.node.admin.local;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Notices work that does not end. Its thread cannot report that itself, so this class compares what two checks see.
 * Thread-safe.
 */
final class StallWatch {
    static final long STALLED_MS_MIN = 5_000;

    private final String subject;
    private final String work;
    private final LongSupplier running;
    private final EpochClock clock;
    private long seen;
    private long firstSeenMs;

    /** @param running supplies the number of the running work without blocking; 0 if there is none */
    StallWatch(String subject, String work, LongSupplier running, EpochClock clock) {
        this.subject = subject;
        this.work = work;
        this.running = running;
        this.clock = clock;
    }

    synchronized Optional<HealthProblem> check() {
        long nowMs = clock.time();
        long current = running.getAsLong();
        if (current != seen) {
            seen = current;
            firstSeenMs = nowMs;
        }
        if (current == 0 || nowMs - firstSeenMs < STALLED_MS_MIN) {
            return Optional.empty();
        }
        return Optional.of(ProblemKind.WRITES_STALLED
                .at(subject, work + " has not ended for " + (nowMs - firstSeenMs) / 1_000 + " s")
                .withSince(Instant.ofEpochMilli(firstSeenMs)));
    }
}
