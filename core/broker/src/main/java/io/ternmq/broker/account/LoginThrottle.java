package io.ternmq.broker.account;

import io.ternmq.admin.problem.Limit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/**
 * Throttles credential guessing by address and user name. After several consecutive failures, further attempts are
 * rejected without checking the credentials, with an exponential backoff starting at one second.
 *
 * <p>Many clients may share an address, so a name is never blocked for the failures of other names. If an address has
 * many failures, each name gets the longest backoff at its second failure. Repeating a wrong password, as a retired
 * device does, is no new guess and does not count.
 *
 * <p>A SCRAM proof of a replaced password cannot be told from a guess, because the salt has changed. Such failures are
 * limited to a rate instead. Their responses are delayed, which keeps a client that retries far below that rate.
 *
 * <p>A recent successful login with the same name and address lifts the throttle. This matters during a rolling secret
 * change, when some clients still use the old secret. While no failures are recorded, a login skips the table lookup.
 * Thread-safe.
 */
public final class LoginThrottle {
    static final int FREE_BY_NAME = 10;
    static final int FREE_BY_ADDRESS = 100;

    /** The failed proofs that may be old passwords, for each address and name within {@link #PROOF_WINDOW_MS}. */
    static final int PROOFS_MAX = 30;

    /** Below the request timeout of Kafka's clients. */
    static final long PROOF_WINDOW_MS = 20_000;

    private static final long BACKOFF_MS_MIN = 1_000;
    private static final long BACKOFF_MS_MAX = 60_000;
    private static final long EXPIRY_MS = 600_000;
    private static final int COUNT_MAX = 10_000;
    /** The number of wrong passwords that are remembered for each address and name. */
    private static final int WRONG_PASSWORDS_MAX = 32;

    /** Stands for credentials that differ with each request. */
    static final long NO_DIGEST = 0;

    private static final String ANY_NAME = "";

    private final EpochClock clock;
    private final Limit limit;
    private final Map<Source, History> records = new HashMap<>();
    private volatile boolean isEmpty = true;

    LoginThrottle(EpochClock clock, Limit limit) {
        this.limit = limit;
        this.clock = clock;
    }

    private record Source(HostAddress address, String name) {}

    private static final class History {
        private int failures;
        private int unreported;
        private long blockedUntilMs;
        private long lastMs;
        private long trustedUntilMs;
        private boolean isOfUser;
        private long[] wrongDigests = {};

        private long[] proofTimesMs = {};

        long[] recentProofTimesMs(long nowMs) {
            return Arrays.stream(proofTimesMs)
                    .filter(timeMs -> Math.abs(nowMs - timeMs) < PROOF_WINDOW_MS)
                    .toArray();
        }

        boolean isWrong(long digest) {
            return Arrays.stream(wrongDigests).anyMatch(wrong -> wrong == digest);
        }
    }

    /** Throws {@link RejectedException} while the backoff lasts. */
    void admit(HostAddress from, String name) {
        if (isEmpty) {
            return;
        }
        long nowMs = clock.time();
        long backoffMs;
        synchronized (this) {
            History record = records.get(new Source(from.withoutPort(), name));
            backoffMs = record == null || nowMs < record.trustedUntilMs ? 0 : record.blockedUntilMs - nowMs;
        }
        if (backoffMs > 0) {
            limit.hit(name + " at " + from.nameOf(""));
            throw new RejectedException(
                    ErrorCode.UNAUTHENTICATED,
                    "too many logins of '" + name + "' failed (try again in " + (backoffMs / 1_000 + 1) + " s)");
        }
    }

    /** Returns whether these credentials have failed before. If so, records the failure without counting it as a guess. */
    synchronized boolean isRepeated(HostAddress from, String name, long digest) {
        History record = records.get(new Source(from.withoutPort(), name));
        if (record == null || !record.isWrong(digest)) {
            return false;
        }
        record.unreported++;
        record.lastMs = clock.time();
        return true;
    }

    /**
     * @param isOfUser whether a user of that name exists
     * @param digest identifies the credentials for {@link #isRepeated}, or {@link #NO_DIGEST}
     */
    synchronized void failed(HostAddress from, String name, boolean isOfUser, long digest) {
        HostAddress address = from.withoutPort();
        long nowMs = clock.time();
        History record = addToReport(new Source(address, name), isOfUser, nowMs);
        if (record.isWrong(digest)) {
            return; // a concurrent attempt with the same password
        }
        if (digest != NO_DIGEST && record.wrongDigests.length < WRONG_PASSWORDS_MAX) {
            record.wrongDigests = Arrays.copyOf(record.wrongDigests, record.wrongDigests.length + 1);
            record.wrongDigests[record.wrongDigests.length - 1] = digest;
        }
        record.failures++;
        History ofAddress = history(new Source(address, ANY_NAME), nowMs);
        ofAddress.isOfUser |= isOfUser;
        if (++ofAddress.failures > FREE_BY_ADDRESS && record.failures > 1) {
            record.blockedUntilMs = nowMs + BACKOFF_MS_MAX;
        } else if (record.failures > FREE_BY_NAME) {
            int doublings = Math.min(record.failures - FREE_BY_NAME - 1, 10);
            record.blockedUntilMs = nowMs + Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN << doublings);
        }
    }

    /** Records a failure that is no guess. It neither extends a backoff nor lifts one. */
    synchronized void usedExpiredSecret(HostAddress from, String name) {
        var _ = addToReport(new Source(from.withoutPort(), name), true, clock.time());
    }

    /** Records a failed proof that may have been made with a replaced password. */
    synchronized void failedAfterChange(HostAddress from, String name) {
        long nowMs = clock.time();
        History record = addToReport(new Source(from.withoutPort(), name), true, nowMs);
        long[] recent = record.recentProofTimesMs(nowMs);
        record.proofTimesMs = Arrays.copyOfRange(recent, recent.length == PROOFS_MAX ? 1 : 0, recent.length + 1);
        record.proofTimesMs[record.proofTimesMs.length - 1] = nowMs;
        if (record.proofTimesMs.length == PROOFS_MAX) {
            record.blockedUntilMs = Math.max(record.blockedUntilMs, record.proofTimesMs[0] + PROOF_WINDOW_MS);
        }
    }

    /** Returns how long to hold back the response to a failed proof. */
    synchronized long failureDelayMs(HostAddress from, String name) {
        History record = records.get(new Source(from.withoutPort(), name));
        return record != null && record.recentProofTimesMs(clock.time()).length > FREE_BY_NAME ? PROOF_WINDOW_MS : 0;
    }

    private History addToReport(Source source, boolean isOfUser, long nowMs) {
        if (records.size() >= COUNT_MAX) {
            evict(nowMs);
        }
        isEmpty = false;
        History record = history(source, nowMs);
        record.unreported++;
        record.isOfUser = isOfUser;
        return record;
    }

    private History history(Source source, long nowMs) {
        History record = records.computeIfAbsent(source, missing -> new History());
        record.lastMs = nowMs;
        return record;
    }

    void succeeded(HostAddress from, String name) {
        if (isEmpty) {
            return;
        }
        long nowMs = clock.time();
        synchronized (this) {
            History record = records.get(new Source(from.withoutPort(), name));
            if (record != null) {
                record.failures = 0;
                record.trustedUntilMs = nowMs + EXPIRY_MS;
            }
        }
    }

    /**
     * Frees at least a tenth of the table. The entries of users go last, so that made-up names cannot reset the throttle.
     */
    private void evict(long nowMs) {
        records.values()
                .removeIf(record -> !record.isOfUser || (nowMs - record.lastMs > EXPIRY_MS && record.unreported == 0));
        if (records.size() > COUNT_MAX - COUNT_MAX / 10) {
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
        return Collections.unmodifiableList(failures);
    }
}
