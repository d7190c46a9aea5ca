package io.ternmq.admin.problem;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One limit of a node or shard. The code that enforces the limit calls {@link #hit} whenever it rejects, drops or
 * pauses, and {@link #measure}s the use if it can, so that operators are warned before the limit is reached.
 * Thread-safe. Only a hit costs anything on a request's path, and a burst of hits does not make threads wait for each
 * other.
 */
public final class Limit {
    /** How long a limit counts as reached after its last hit. Longer than the pause between two alert evaluations. */
    static final long RECENT_MS = 60_000;

    static final int CLIENTS_MAX = 16;
    static final int NAME_LENGTH_MAX = 100;

    private final LimitKind kind;
    private final LongSupplier clockMs;
    private final Map<String, Supplier<Use>> gauges = new ConcurrentSkipListMap<>();
    private final LongAdder hits = new LongAdder();
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, long[]> recentClients = new HashMap<>();
    private long hitsBeforeRecent;
    private volatile boolean wasHit;
    private volatile long lastHitMs;

    /**
     * How much of a limit is in use.
     *
     * @param largestUsers the clients, groups or topics that use the most, largest first; may be empty
     */
    public record Use(long used, long max, List<String> largestUsers) {
        public Use(long used, long max) {
            this(used, max, List.of());
        }

        double share() {
            return max <= 0 ? 0 : (double) used / max;
        }
    }

    /** The use at one of the places that apply the limit. */
    record Reading(String place, Use use) {
        static final Comparator<Reading> BY_SHARE = Comparator.comparingDouble(reading -> reading.use.share());
    }

    /**
     * A limit at one moment.
     *
     * @param fullest null if the limit is not measured
     * @param hits since the node started, or began to lead the shard
     * @param recentHits since the limit was last without a hit for a minute; 0 if it is now
     * @param recentClients about how many of those hits the most frequent clients had
     */
    record State(
            LimitKind kind, @Nullable Reading fullest, long hits, long recentHits, Map<String, Long> recentClients) {}

    Limit(LimitKind kind, LongSupplier clockMs) {
        this.kind = kind;
        this.clockMs = clockMs;
    }

    /**
     * Sets the gauge of a limit that applies in one place.
     *
     * @param use is called from any thread, and must not block. It may read a counter of another thread without
     *     synchronization, because an outdated value does no harm.
     */
    public void measure(Supplier<Use> use) {
        measure("", use);
    }

    /**
     * Sets the gauge of one of several places that each have the whole limit, such as the ports. The fullest place is
     * reported.
     *
     * @param place a name for the operator, from a small, fixed set
     */
    public void measure(String place, Supplier<Use> use) {
        gauges.put(place, use);
    }

    /** @param client the user, client id, address or group that was affected; empty if not known */
    public void hit(String client) {
        long nowMs = clockMs.getAsLong();
        if (!isRecent(nowMs)) {
            lock.lock();
        } else if (client.isEmpty() || !lock.tryLock()) { // a sample of the names is enough to find the frequent ones
            count(nowMs);
            return;
        }
        try {
            if (!isRecent(nowMs)) {
                hitsBeforeRecent = hits.sum();
                recentClients.clear();
            }
            count(nowMs);
            if (!client.isEmpty()) {
                countClient(client.length() > NAME_LENGTH_MAX ? client.substring(0, NAME_LENGTH_MAX) : client);
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isRecent(long nowMs) {
        return wasHit && Math.abs(nowMs - lastHitMs) < RECENT_MS; // the clock may have been set back
    }

    private void count(long nowMs) {
        hits.increment();
        if (lastHitMs != nowMs || !wasHit) {
            lastHitMs = nowMs;
            wasHit = true;
        }
    }

    /** Finds the frequent clients in bounded memory, by the algorithm of Misra and Gries. */
    private void countClient(String client) {
        if (recentClients.size() < CLIENTS_MAX || recentClients.containsKey(client)) {
            recentClients.computeIfAbsent(client, name -> new long[1])[0]++;
        } else {
            recentClients.values().removeIf(count -> --count[0] == 0);
        }
    }

    /** Returns how often the limit has rejected, dropped or paused. */
    public long hits() {
        return hits.sum();
    }

    State state() {
        Reading fullest = gauges.entrySet().stream() // outside the lock, which the measured code takes in hit()
                .map(gauge -> new Reading(gauge.getKey(), gauge.getValue().get()))
                .max(Reading.BY_SHARE)
                .orElse(null);
        lock.lock();
        try {
            long count = hits.sum();
            if (!isRecent(clockMs.getAsLong())) {
                return new State(kind, fullest, count, 0, Map.of());
            }
            Map<String, Long> clients = new HashMap<>();
            recentClients.forEach((client, times) -> clients.put(client, times[0]));
            return new State(kind, fullest, count, count - hitsBeforeRecent, clients);
        } finally {
            lock.unlock();
        }
    }
}
