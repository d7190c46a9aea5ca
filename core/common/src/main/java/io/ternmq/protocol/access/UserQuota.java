package io.ternmq.protocol.access;

import io.ternmq.admin.Quota;
import io.ternmq.admin.Role;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.limit.Throttle;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The quota of one user or team on one node. A rate is a token bucket with a burst of one second. The bytes of a
 * request are taken from it afterwards, so the user then waits until it has paid for them. The bytes that the user
 * sends and consumes on other nodes are taken from it too. Thread-safe.
 */
public final class UserQuota {
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** A user who is further ahead of a rate than this is not slowing down when asked to, and gets nothing. */
    public static final long AHEAD_MS_MAX = 2_000;

    /** If the clock is set back by more than this, the buckets are reset, or they would not refill for that long. */
    private static final long CLOCK_STEP_MS_MAX = 1_000;

    /** Less than the minute for which a limit is listed as a problem after a hit. */
    private static final long DEBT_REPORT_MS = 20_000;

    private final StateKey<Quota> key;
    private final String user;
    private final EpochClock clock;
    private final Limits limits;
    private @Nullable StateValue ownRow;
    private @Nullable StateValue defaultRow;
    private @Nullable Role role;
    private Quota max = Quota.NONE;
    private Throttle sends = Throttle.UNLIMITED;
    private Throttle deliveries = Throttle.UNLIMITED;
    private long storedBytes;

    /** The part of the stored bytes that is in retry and dead-letter topics. */
    private long sentBackBytes;
    /** The bytes of the sends that have no result yet. */
    private long reservedBytes;

    private long usedMs;
    private long debtReportedMs;
    private long unreportedIn;
    private long unreportedOut;
    private Map<String, Long> unreportedStored = new HashMap<>();
    private Map<String, Long> unreportedWaiting = new HashMap<>();

    UserQuota(StateKey<Quota> key, EpochClock clock, Limits limits, Quotas.UsageElsewhere known) {
        this.key = key;
        this.user = key.name(0);
        this.clock = clock;
        this.limits = limits;
        this.storedBytes = known.storedBytes();
        this.sentBackBytes = known.sentBackBytes();
    }

    /** Returns the name of the user or team that has the quota. */
    public String holder() {
        return user;
    }

    StateKey<Quota> key() {
        return key;
    }

    /** Applies the current rows. A rate that has changed starts with a full bucket. */
    synchronized void update(@Nullable StateValue own, @Nullable StateValue defaults, Role newRole) {
        long nowMs = clock.time();
        if (nowMs < usedMs - CLOCK_STEP_MS_MAX) {
            sends = new Throttle(sends.rate(), nowMs);
            deliveries = new Throttle(deliveries.rate(), nowMs);
        }
        usedMs = nowMs;
        if (newRole != role || !Objects.equals(own, ownRow) || !Objects.equals(defaults, defaultRow)) {
            ownRow = own;
            defaultRow = defaults;
            role = newRole;
            max = Quotas.limitsOf(decode(own), decode(defaults), newRole);
            sends = withRate(sends, max.bytesIn(), nowMs);
            deliveries = withRate(deliveries, max.bytesOut(), nowMs);
        }
    }

    private Quota decode(@Nullable StateValue row) {
        return row == null ? Quota.NONE : row.decode(key);
    }

    private static Throttle withRate(Throttle before, @Nullable Long bytesPerSecond, long nowMs) {
        var rate = new Rate(0, Objects.requireNonNullElse(bytesPerSecond, 0L));
        return before.rate().equals(rate) ? before : new Throttle(rate, nowMs);
    }

    private static long orUnlimited(@Nullable Long limit) {
        return limit == null ? UNLIMITED : limit;
    }

    /**
     * Checks a send from a protocol that cannot make every sender wait.
     *
     * @throws RejectedException if the user is too far ahead of its rate
     */
    public synchronized void requireSendRate() {
        if (sendWaitMs() > AHEAD_MS_MAX) {
            throw tooFast();
        }
    }

    /** Counts and returns the rejection of a send that cannot wait for the rate. */
    public synchronized RejectedException tooFast() {
        limits.hit(LimitKind.USER_BYTES_IN, user);
        return new RejectedException(
                ErrorCode.BUSY,
                "the user '" + user + "' has exceeded its quota of " + max.bytesIn()
                        + " bytes per second; send again in " + sendWaitMs() + " ms");
    }

    /** @throws RejectedException if the quota is used up; see {@link #noSpace} */
    public void requireSpace(boolean isSendBack) {
        Supplier<RejectedException> rejection = noSpace(isSendBack);
        if (rejection != null) {
            throw rejection.get();
        }
    }

    /**
     * Returns null if the user can store more, and else what counts and returns its rejection.
     *
     * @param isSendBack whether a consumer hands a failed message back. It could not go on otherwise, so it is rejected only
     *     once such messages alone fill the quota
     */
    public synchronized @Nullable Supplier<RejectedException> noSpace(boolean isSendBack) {
        long bytesMax = orUnlimited(max.storedBytes());
        long usedBytes = (isSendBack ? sentBackBytes : storedBytes) + reservedBytes;
        return usedBytes >= bytesMax
                ? () -> reject(LimitKind.USER_STORED_BYTES, ErrorCode.OVER_QUOTA, "stored bytes", usedBytes, bytesMax)
                : null;
    }

    /** Reserves the bytes of a send, so that the sends behind it cannot overrun the quota. {@link #onResult} must follow. */
    public synchronized void onSent(boolean isCounted, long bytes) {
        charge(sends, bytes, LimitKind.USER_BYTES_IN);
        reservedBytes += isCounted ? bytes : 0;
    }

    /**
     * Replaces the reservation of a send with what it has stored.
     *
     * @param isCounted whether the send counts as stored, and not only for the rate
     * @param bytes 0 for a duplicate, or for a send that was skipped or rejected
     * @param waitingBytes the part that has a {@link Payer}, which {@link #onWaiting} counts
     */
    public synchronized void onResult(String topic, boolean isCounted, long sentBytes, long bytes, long waitingBytes) {
        unreportedIn += bytes;
        if (bytes != sentBytes) {
            charge(sends, bytes - sentBytes, LimitKind.USER_BYTES_IN);
        }
        if (isCounted) {
            reservedBytes -= sentBytes;
            add(unreportedStored, topic, max.storedBytes() == null ? 0 : bytes - waitingBytes);
        }
    }

    /** Returns the payer of a counted message that waits for this topic; null if stored bytes are unlimited. */
    public synchronized @Nullable Payer payer(String topic) {
        return max.storedBytes() != null ? new Payer(user, topic) : null;
    }

    synchronized void onWaiting(String topic, long addedBytes, long deliveredBytes) {
        usedMs = clock.time();
        add(unreportedWaiting, topic, addedBytes);
        add(unreportedStored, topic, deliveredBytes);
    }

    private void add(Map<String, Long> unreported, String topic, long bytes) {
        if (bytes != 0) {
            count(topic, bytes);
            unreported.merge(topic, bytes, Long::sum);
        }
    }

    private void count(String topic, long bytes) {
        storedBytes += bytes;
        sentBackBytes += Names.isGroupTopic(topic) ? bytes : 0;
    }

    public synchronized void onDelivered(long bytes) {
        unreportedOut += bytes;
        charge(deliveries, bytes, LimitKind.USER_BYTES_OUT);
    }

    private void charge(Throttle throttle, long bytes, LimitKind limit) {
        long nowMs = clock.time();
        throttle.charge(0, bytes, nowMs);
        if (bytes > 0 && throttle.waitMs(nowMs) > 0) {
            limits.hit(limit, user);
        }
    }

    /** Returns the time until the user is within its rate for sending again; 0 if it is now. */
    public synchronized long sendWaitMs() {
        return sends.waitMs(clock.time());
    }

    /** Returns the time until the user is within its rate for consuming again; 0 if it is now. */
    public synchronized long deliveryWaitMs() {
        return deliveries.waitMs(clock.time());
    }

    /** Returns the most that one response should have, which is a second's worth; or {@link #UNLIMITED}. */
    public synchronized long deliveryBytesMax() {
        return orUnlimited(max.bytesOut());
    }

    synchronized long connectionsMax() {
        return orUnlimited(max.connections());
    }

    /** Returns the limit on partitions, or {@link #UNLIMITED}. */
    public synchronized long partitionsMax() {
        return orUnlimited(max.partitions());
    }

    /** Counts and returns the rejection of a request that would give the user this many partitions. */
    public RejectedException tooManyPartitions(long count) {
        return reject(LimitKind.USER_PARTITIONS, ErrorCode.OVER_QUOTA, "partitions", count, partitionsMax());
    }

    RejectedException reject(LimitKind limit, ErrorCode code, String what, long amount, long amountMax) {
        limits.hit(limit, user);
        return new RejectedException(
                code,
                what + " of user '" + user + "': " + amount + " (expected: at most " + amountMax + ", its quota)");
    }

    /** Keeps the user in the list of problems while it is ahead of a rate. Its waiting clients cause no hits. */
    synchronized void reportDebt(@Nullable StateValue own, @Nullable StateValue defaults) {
        long nowMs = clock.time();
        if (role == null
                || Math.abs(nowMs - debtReportedMs) < DEBT_REPORT_MS
                || (sendWaitMs() == 0 && deliveryWaitMs() == 0)) {
            return;
        }
        debtReportedMs = nowMs;
        update(own, defaults, role); // the quota may have been raised since the user's last request
        if (sendWaitMs() > 0) {
            limits.hit(LimitKind.USER_BYTES_IN, user);
        }
        if (deliveryWaitMs() > 0) {
            limits.hit(LimitKind.USER_BYTES_OUT, user);
        }
    }

    /** Returns null if the user has neither sent nor consumed since the last call. */
    synchronized Quotas.@Nullable UsageReport takeReport(int connections) {
        if (unreportedIn == 0 && unreportedOut == 0 && unreportedStored.isEmpty() && unreportedWaiting.isEmpty()) {
            return null;
        }
        var report =
                new Quotas.UsageReport(unreportedIn, unreportedOut, connections, unreportedStored, unreportedWaiting);
        unreportedIn = 0;
        unreportedOut = 0;
        unreportedStored = new HashMap<>();
        unreportedWaiting = new HashMap<>();
        return report;
    }

    synchronized void reportAgain(Quotas.UsageReport lost) {
        lost.storedByTopic().forEach((topic, bytes) -> unreportedStored.merge(topic, bytes, Long::sum));
        lost.waitingByTopic().forEach((topic, bytes) -> unreportedWaiting.merge(topic, bytes, Long::sum));
    }

    synchronized void onResponse(Quotas.UsageElsewhere others) {
        charge(sends, others.bytesIn(), LimitKind.USER_BYTES_IN);
        charge(deliveries, others.bytesOut(), LimitKind.USER_BYTES_OUT);
        storedBytes = others.storedBytes();
        sentBackBytes = others.sentBackBytes();
        unreportedStored.forEach(this::count);
        unreportedWaiting.forEach(this::count);
    }

    /** Returns the time since the last request; 0 while the user has yet to pay for one. */
    synchronized long idleMs() {
        return sendWaitMs() > 0 || deliveryWaitMs() > 0 ? 0 : clock.time() - usedMs;
    }
}
