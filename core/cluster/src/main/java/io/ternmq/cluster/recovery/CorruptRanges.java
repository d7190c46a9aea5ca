package io.ternmq.cluster.recovery;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrupt log ranges awaiting repair from other replicas. The other replicas may be offline, so a range is retried
 * until it is repaired. The queue stays small because the log limits how many ranges it reports. Single-threaded,
 * except for {@link #add}.
 */
public final class CorruptRanges {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptRanges.class);
    static final long RETRY_MS = 30_000;

    private final EpochClock clock;
    private final Queue<Range> ranges = new ConcurrentLinkedQueue<>();
    private long triedMs;
    private boolean isRetrying;

    private record Range(long position, long bytes) {}

    @FunctionalInterface
    public interface Repairer {
        /** Returns true if the range needs no further attempt. */
        boolean repair(long position, long bytes);
    }

    public CorruptRanges(EpochClock clock) {
        this.clock = clock;
    }

    /** Thread-safe. */
    public void add(long position, long bytes) {
        ranges.add(new Range(position, bytes));
    }

    public boolean isDue() {
        long sinceMs = clock.time() - triedMs;
        return !ranges.isEmpty() && (!isRetrying || sinceMs >= RETRY_MS || sinceMs < 0);
    }

    public void repair(Repairer repairer) {
        ranges.removeIf(range -> repairer.repair(range.position(), range.bytes()));
        boolean isLeft = !ranges.isEmpty();
        if (isLeft && !isRetrying) {
            LOG.error(
                    "Failed to repair {} corrupt log ranges (the first at position {}) from other replicas; "
                            + "retrying every {} s",
                    ranges.size(),
                    ranges.element().position(),
                    RETRY_MS / 1_000);
        }
        isRetrying = isLeft;
        triedMs = clock.time();
    }
}
