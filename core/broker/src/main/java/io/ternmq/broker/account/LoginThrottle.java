package io.ternmq.broker.account;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/**
 * Throttles credential guessing by address and user name. After several consecutive failures, further attempts are
 * rejected without checking the credentials, with an exponential backoff starting at one second.
 *
 * <p>A recent successful login with the same name and address lifts the throttle. This matters during a rolling secret
 * change, when some clients still use the old secret. While no failures are recorded, a login skips the table lookup.
 * Thread-safe.
 */
public final class LoginThrottle {
    static final int FREE_BY_NAME = 10;
    static final int FREE_BY_ADDRESS = 100;

    private static final long BACKOFF_MS_MIN = 1_000;
    private static final long BACKOFF_MS_MAX = 60_000;
    private static final long EXPIRY_MS = 600_000;
    private static final int COUNT_MAX = 10_000;
    private static final String ANY_NAME = "";

    private final EpochClock clock;
    private final Map<Source, History> records = new HashMap<>();
    private volatile boolean isEmpty = true;

    LoginThrottle(EpochClock clock) {
        this.clock = clock;
    }

    private record Source(HostAddress address, String name) {}

    private static final class History {
        private int failures;
        private int unreported;
        private long blockedUntilMs;
        private long lastMs;
        private long trustedUntilMs;
    }

    /** Throws {@link RejectedException} while the backoff lasts. */
    void admit(HostAddress from, String name) {
        if (isEmpty) {
            return;
        }
        HostAddress address = from.withoutPort();
        long nowMs = clock.time();
        long backoffMs;
        synchronized (this) {
            backoffMs =
                    Math.max(remainingBackoffMs(address, name, nowMs), remainingBackoffMs(address, ANY_NAME, nowMs));
        }
        if (backoffMs > 0) {
            throw new RejectedException(
                    ErrorCode.UNAUTHENTICATED,
                    "too many logins of '" + name + "' failed (expected: the next one in " + (backoffMs / 1_000 + 1)
                            + " s)");
        }
    }

    private long remainingBackoffMs(HostAddress address, String name, long nowMs) {
        History record = records.get(new Source(address, name));
        return record == null || nowMs < record.trustedUntilMs ? 0 : record.blockedUntilMs - nowMs;
    }

    void failed(HostAddress from, String name) {
        HostAddress address = from.withoutPort();
        long nowMs = clock.time();
        synchronized (this) {
            if (records.size() >= COUNT_MAX) {
                evict(nowMs);
            }
            failed(new Source(address, name), FREE_BY_NAME, nowMs).unreported++;
            failed(new Source(address, ANY_NAME), FREE_BY_ADDRESS, nowMs);
            isEmpty = false;
        }
    }

    private History failed(Source source, int free, long nowMs) {
        History record = records.computeIfAbsent(source, missing -> new History());
        record.failures++;
        record.lastMs = nowMs;
        if (record.failures > free) {
            int doublings = Math.min(record.failures - free - 1, 10);
            record.blockedUntilMs = nowMs + Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN << doublings);
        }
        return record;
    }

    void succeeded(HostAddress from, String name) {
        if (isEmpty) {
            return;
        }
        HostAddress address = from.withoutPort();
        long nowMs = clock.time();
        synchronized (this) {
            for (Source source : List.of(new Source(address, name), new Source(address, ANY_NAME))) {
                History record = records.get(source);
                if (record != null) {
                    record.failures = 0;
                    record.trustedUntilMs = nowMs + EXPIRY_MS;
                }
            }
        }
    }

    /**
     * Evicts old entries, or all entries if the table is still full. An attacker could reset the throttle by filling
     * the table, but would need many addresses.
     */
    private void evict(long nowMs) {
        records.values().removeIf(record -> nowMs - record.lastMs > EXPIRY_MS && record.unreported == 0);
        if (records.size() >= COUNT_MAX) {
            records.clear();
        }
    }

    /**
     * Failed logins.
     *
     * @param address the source address, without a port
     * @param name the claimed user name
     */
    public record Failure(HostAddress address, String name, int count) {}

    /** Returns the failures since the previous call, by address and name. */
    public List<Failure> report() {
        if (isEmpty) {
            return List.of();
        }
        List<Failure> failures = new ArrayList<>();
        long nowMs = clock.time();
        synchronized (this) {
            records.forEach((source, record) -> {
                if (record.unreported > 0) {
                    failures.add(new Failure(source.address, source.name, record.unreported));
                    record.unreported = 0;
                }
            });
            records.values().removeIf(record -> nowMs - record.lastMs > EXPIRY_MS);
            isEmpty = records.isEmpty();
        }
        return failures;
    }
}
