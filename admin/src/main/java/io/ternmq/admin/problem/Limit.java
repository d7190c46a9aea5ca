package io.ternmq.admin.problem;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One limit of a node or shard. The code that enforces the limit calls {@link #hit} whenever it rejects, drops or
 * pauses, and {@link #measure}s the use if it can, so that operators are warned before the limit is reached.
 * Thread-safe. Only a hit costs anything on a request's path.
 */
public final class Limit {
    /** How long a limit counts as reached after its last hit. Longer than the pause between two alert evaluations. */
    static final long RECENT_MS = 60_000;

    private static final int CLIENTS_MAX = 16;
    private static final int NAME_LENGTH_MAX = 100;

    private final LimitKind kind;
    private final LongSupplier clockMs;
    private final Map<String, Long> recentClients = new HashMap<>();
    private volatile @Nullable Supplier<Use> gauge;
    private long hits;
    private long recentHits;
    private long lastHitMs;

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

    /**
     * A limit at one moment.
     *
     * @param use null if the limit is not measured
     * @param hits since the node started, or began to lead the shard
     * @param recentHits since the limit was last without a hit for a minute; 0 if it is now
     * @param recentClients how many of those hits the most frequent clients had
     */
    record State(LimitKind kind, @Nullable Use use, long hits, long recentHits, Map<String, Long> recentClients) {}

    Limit(LimitKind kind, LongSupplier clockMs) {
        this.kind = kind;
        this.clockMs = clockMs;
    }

    /** @param use is called from any thread, and must not block */
    public void measure(Supplier<Use> use) {
        gauge = use;
    }

    /** @param client the user, client id, address or group that was affected; empty if not known */
    public synchronized void hit(String client) {
        long nowMs = clockMs.getAsLong();
        forgetOldHits(nowMs);
        lastHitMs = nowMs;
        hits++;
        recentHits++;
        if (!client.isEmpty()) {
            countClient(client.length() > NAME_LENGTH_MAX ? client.substring(0, NAME_LENGTH_MAX) : client);
        }
    }

    /** Finds the frequent clients in bounded memory, by the algorithm of Misra and Gries. */
    private void countClient(String client) {
        if (recentClients.size() < CLIENTS_MAX || recentClients.containsKey(client)) {
            recentClients.merge(client, 1L, Long::sum);
        } else {
            recentClients.replaceAll((name, count) -> count - 1);
            recentClients.values().removeIf(count -> count == 0);
        }
    }

    private void forgetOldHits(long nowMs) {
        if (Math.abs(nowMs - lastHitMs) >= RECENT_MS) { // the clock may have been set back
            recentHits = 0;
            recentClients.clear();
        }
    }

    State state() {
        Supplier<Use> measured = gauge;
        Use use = measured == null ? null : measured.get(); // outside the lock, which the measured code takes in hit()
        synchronized (this) {
            forgetOldHits(clockMs.getAsLong());
            return new State(kind, use, hits, recentHits, Map.copyOf(recentClients));
        }
    }
}
