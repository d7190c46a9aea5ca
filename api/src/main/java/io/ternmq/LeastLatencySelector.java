package io.ternmq;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Prefers brokers with low send latency, and temporarily avoids slow or failing ones. */
final class LeastLatencySelector implements QueueSelector {

    /** A broker is avoided after a send that takes at least this long. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(550);

    /** A slow broker is avoided for this multiple of its latency, up to a maximum. */
    private static final int AVOID_FACTOR = 50;

    private static final long AVOID_MS_MAX = TimeUnit.MINUTES.toMillis(10);
    private static final long FAILED_AVOID_MS = TimeUnit.SECONDS.toMillis(30);

    /** Each new sample contributes 1/SMOOTHING to the moving average. */
    private static final int SMOOTHING = 8;

    /** Latency samples expire after this time. */
    private static final long EXPIRY_MS = TimeUnit.SECONDS.toMillis(10);

    /** The cost of a broker that is being avoided. Every other broker costs less. */
    private static final long AVOIDED_COST = Long.SIZE;

    private static final int BROKERS_MAX = 1_024;

    private final InstantSource clock;
    private final ConcurrentHashMap<String, BrokerLatency> brokers = new ConcurrentHashMap<>();
    private final AtomicInteger next = new AtomicInteger();

    private record BrokerLatency(long averageNanos, long avoidUntilMs, long updatedMs) {}

    LeastLatencySelector(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public Partition select(Message message, List<Partition> partitions) {
        long nowMs = clock.millis();
        int start = Math.floorMod(next.getAndIncrement(), partitions.size());
        Partition best = partitions.get(start);
        long bestCost = cost(best, nowMs);
        for (int i = 1; i < partitions.size(); i++) {
            Partition other = partitions.get((start + i) % partitions.size());
            long cost = cost(other, nowMs);
            if (cost < bestCost) {
                best = other;
                bestCost = cost;
            }
        }
        return best;
    }

    @Override
    public void sent(Partition partition, long nanos, boolean failed) {
        if (brokers.size() >= BROKERS_MAX) {
            brokers.clear();
        }
        brokers.compute(partition.broker(), (broker, known) -> updated(known, nanos, failed));
    }

    private BrokerLatency updated(@Nullable BrokerLatency known, long nanos, boolean failed) {
        long nowMs = clock.millis();
        long average = known == null ? nanos : known.averageNanos + (nanos - known.averageNanos) / SMOOTHING;
        long avoidMs = 0;
        if (failed) {
            avoidMs = FAILED_AVOID_MS;
        } else if (nanos >= SLOW_NANOS) {
            avoidMs = Math.min(AVOID_MS_MAX, TimeUnit.NANOSECONDS.toMillis(nanos) * AVOID_FACTOR);
        }
        return new BrokerLatency(average, nowMs + avoidMs, nowMs);
    }

    /**
     * Avoided brokers cost more than all others. The cost is logarithmic in latency, so similar brokers tie and are
     * used round-robin.
     */
    private long cost(Partition partition, long nowMs) {
        BrokerLatency known = brokers.get(partition.broker());
        if (known == null) {
            return 0;
        }
        long avoidedMs = known.avoidUntilMs - nowMs;
        if (avoidedMs > 0) {
            return AVOIDED_COST + avoidedMs;
        }
        boolean isExpired = nowMs - known.updatedMs >= EXPIRY_MS; // give a formerly slow broker another chance
        return isExpired ? 0 : Long.SIZE - Long.numberOfLeadingZeros(known.averageNanos);
    }
}
