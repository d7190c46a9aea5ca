package io.ternmq.cluster.raft;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Batches the work of one follower that no commit waits for. Each request wakes several threads on both nodes, however
 * small it is.
 *
 * <ul>
 *   <li>A follower that the last quorum did not include gets at most one request in each interval. If a member of that
 *       quorum stalls, a commit therefore waits for up to one interval, and this follower then takes its place.
 *   <li>The commit index in requests advances once in each busy interval, so that the follower applies entries together.
 *       If no request follows within an interval, a heartbeat announces it, because clients wait for the follower's view.
 * </ul>
 *
 * <p>Each proposal extends a deferred follower's interval, up to a busy interval. The shard proposes only after a
 * commit, so the quorum is then working. Soon after an urgent proposal, all intervals are short.
 *
 * <p>Only one thread at a time may call {@link #onRequest} and {@link #onAnnounced}; any may call the other methods.
 */
final class AppendPacing {
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    static final long BUSY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** How long intervals stay short after an urgent proposal, so that all followers soon learn of its commit. */
    static final long URGENCY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NanoClock clock;

    private volatile boolean isOutsideQuorum;
    private volatile long intervalEndNanos;
    private volatile long busyEndNanos;
    private volatile long urgencyEndNanos;
    private volatile long applicableIndex = -1;

    private long announcedCommitIndex = -1;
    private long announcedNanos;

    AppendPacing(NanoClock clock) {
        this.clock = clock;
        this.intervalEndNanos = clock.nanoTime();
        this.busyEndNanos = intervalEndNanos;
        this.urgencyEndNanos = intervalEndNanos;
        this.announcedNanos = intervalEndNanos - BUSY_INTERVAL_NANOS;
    }

    /** @param isUrgent whether clients may wait until every follower has applied it */
    void onProposal(boolean isUrgent) {
        long nowNanos = clock.nanoTime();
        if (isUrgent) {
            urgencyEndNanos = nowNanos + URGENCY_NANOS;
        } else if (isDeferred() && !isUrgent(nowNanos)) {
            intervalEndNanos = nowNanos + Math.min(INTERVAL_NANOS, busyEndNanos - nowNanos);
        }
    }

    private boolean isUrgent(long nowNanos) {
        return urgencyEndNanos - nowNanos > 0;
    }

    void onConfirmation(boolean isInQuorum) {
        isOutsideQuorum = !isInQuorum;
    }

    /** Returns whether new entries wait for the end of the interval. */
    boolean isDeferred() {
        return isOutsideQuorum && intervalEndNanos - clock.nanoTime() > 0;
    }

    /**
     * Returns whether the interval has ended, and the follower does not know that it may apply the entries up to an index.
     *
     * @param index the last entry that is committed, and that the follower has confirmed
     */
    boolean needsHeartbeat(long index) {
        return index > applicableIndex && intervalEndNanos - clock.nanoTime() <= 0;
    }

    /** Records that a request lets the follower apply the entries up to this index. */
    void onAnnounced(long index) {
        applicableIndex = index;
    }

    /** Returns the rest of the interval, rounded up; 0 if it has ended. */
    long remainingMs() {
        long nanos = intervalEndNanos - clock.nanoTime();
        return nanos > 0 ? TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1 : 0;
    }

    /**
     * Records a request with entries, and returns the commit index that it announces.
     *
     * @param reachesEnd whether it has the log's last entry; a follower that is catching up never waits
     */
    long onRequest(long commitIndex, boolean reachesEnd) {
        long nowNanos = clock.nanoTime();
        intervalEndNanos = reachesEnd ? nowNanos + INTERVAL_NANOS : nowNanos;
        busyEndNanos = nowNanos + BUSY_INTERVAL_NANOS;
        if (!reachesEnd || nowNanos - announcedNanos >= (isUrgent(nowNanos) ? INTERVAL_NANOS : BUSY_INTERVAL_NANOS)) {
            announcedCommitIndex = commitIndex;
            announcedNanos = nowNanos;
        }
        return announcedCommitIndex;
    }
}
