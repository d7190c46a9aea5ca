package io.ternmq.broker.lease;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Briefly caches the messages delivered per receive attempt id. A client that lost the response retries with the same
 * id and gets the same messages, which would otherwise stay invisible until their deadline. Shard thread only.
 */
final class Attempts {
    /** The maximum number of cached leases across all attempts; the oldest attempts are evicted first. */
    static final int LEASES_MAX = 16_384;
    /** Longer than clients wait for a response. */
    static final long KNOWN_MS = 60_000;

    /** Oldest first. */
    private final Map<Attempt, HandedOut> byAttempt = new LinkedHashMap<>();

    private int leaseCount;

    /** Identifies a receive attempt. The id is unique only within a group and topic. */
    record Attempt(String group, String topic, String id) {}

    private record HandedOut(List<Lease> leases, long popTimeMs, long atMs) {}

    /** @param leases the delivered messages, all with the given pop time */
    void remember(Attempt attempt, List<Lease> leases, long popTimeMs, long nowMs) {
        HandedOut unused = forget(attempt);
        byAttempt.put(attempt, new HandedOut(List.copyOf(leases), popTimeMs, nowMs));
        leaseCount += leases.size();
        forgetOldest(nowMs);
    }

    /** Releases the attempt's leases that are unchanged since delivery, without counting that delivery. */
    void takeBack(Attempt attempt, long nowMs) {
        HandedOut handedOut = forget(attempt);
        if (handedOut == null || isOld(handedOut, nowMs)) {
            return;
        }
        for (Lease lease : handedOut.leases()) {
            if (lease.state() == Lease.State.HELD && lease.popTimeMs() == handedOut.popTimeMs()) {
                lease.queue().comesBack(lease);
            }
        }
    }

    /** Evicts expired and excess entries. */
    void forgetOldest(long nowMs) {
        Iterator<HandedOut> oldestFirst = byAttempt.values().iterator();
        while (oldestFirst.hasNext()) {
            HandedOut oldest = oldestFirst.next();
            if (leaseCount <= LEASES_MAX && !isOld(oldest, nowMs)) {
                return;
            }
            oldestFirst.remove();
            leaseCount -= oldest.leases().size();
        }
    }

    int leaseCount() {
        return leaseCount;
    }

    private @Nullable HandedOut forget(Attempt attempt) {
        HandedOut known = byAttempt.remove(attempt);
        if (known != null) {
            leaseCount -= known.leases().size();
        }
        return known;
    }

    private static boolean isOld(HandedOut handedOut, long nowMs) {
        return nowMs - handedOut.atMs() > KNOWN_MS;
    }
}
