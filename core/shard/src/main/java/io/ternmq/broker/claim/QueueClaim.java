package io.ternmq.broker.claim;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The ownership of one queue within one group. A pull consumer keeps the queue until it has been inactive for the lock
 * time. Pulls and commits renew the lock, and the lock time does not run during a long poll. Thread-safe, except for
 * the methods in the shard thread section.
 */
public final class QueueClaim {
    /** The lock's expiry is updated only if it is off by more than the lock time divided by this value. */
    private static final int RENEWALS_PER_LOCK = 4;

    private static final Side FREE = new Side(false, null, 0);
    private static final Side LEASED = new Side(true, null, 0);

    /** Placeholder for an unclaimed queue; never assigned. */
    public static final QueueClaim NONE = new QueueClaim(1);

    private final long lockMs;
    private final AtomicReference<Side> side = new AtomicReference<>(FREE);
    private volatile @Nullable DoneOffsets done;
    private volatile long pulledOffset;
    private long doneMs;

    private record Side(boolean leased, @Nullable Connection puller, long untilMs) {
        boolean isByOffset(long nowMs) {
            return puller != null && untilMs > nowMs;
        }
    }

    QueueClaim(long lockMs) {
        this.lockMs = lockMs;
    }


    /** Returns whether the member was the last owner. */
    public boolean isOf(Connection member) {
        return side().puller == member;
    }

    /** Returns the pull consumer that owns the queue, or null. */
    public @Nullable Connection reader(long nowMs) {
        Side now = side();
        return now.isByOffset(nowMs) ? now.puller : null;
    }

    /**
     * Renews the member's lock. Returns false if the member is not the owner and must request the queue from the
     * shard.
     */
    public boolean isHeldBy(Connection member, long nowMs) {
        return hold(member, nowMs + lockMs);
    }

    /** Records that the member pulls from this offset, so all earlier messages were delivered. */
    public void pulls(long offset) {
        pulledOffset = offset;
    }

    /** Returns the offset of the last pull; all earlier messages were delivered. */
    public long pulledOffset() {
        return pulledOffset;
    }

    /** Extends the owner's lock to cover a long poll. */
    public void waits(Connection member, long deadlineMs) {
        boolean unused = hold(member, deadlineMs + lockMs);
    }

    private boolean hold(Connection member, long untilMs) {
        while (true) {
            Side now = side();
            if (now.puller != member) {
                return false;
            }
            boolean isCloseEnough = Math.abs(untilMs - now.untilMs) <= lockMs / RENEWALS_PER_LOCK;
            if (isCloseEnough || side.compareAndSet(now, new Side(false, member, untilMs))) {
                return true;
            }
        }
    }

    /** Frees the queue if the member that left the group owned it. */
    public void left(Connection member) {
        Side now = side();
        while (now.puller == member && !side.compareAndSet(now, FREE)) {
            now = side();
        }
    }

    /** Returns whether the queue is owned by lease consumers. */
    public boolean isLeased() {
        return side().leased;
    }

    /**
     * Returns the offsets acknowledged by earlier lease consumers, which pulls must skip, or null if there are none.
     */
    public @Nullable DoneOffsets done() {
        return done;
    }

    private Side side() {
        return Objects.requireNonNull(side.get());
    }


    /** Assigns the queue to the member. */
    public void give(Connection member, long nowMs) {
        side.set(new Side(false, member, nowMs + lockMs));
    }

    /** Claims the queue for lease consumers. Returns false if a pull consumer owns it. */
    public boolean lease(long nowMs) {
        while (true) {
            Side now = side();
            if (now.leased) {
                return true;
            }
            if (now.isByOffset(nowMs)) {
                return false;
            }
            if (side.compareAndSet(now, LEASED)) {
                return true;
            }
        }
    }

    /** Ends lease ownership, if any. Later pulls skip the acknowledged offsets. */
    public void endLease(DoneOffsets doneByLease, long nowMs) {
        if (isLeased()) {
            done = doneByLease;
            doneMs = nowMs;
            side.set(FREE);
        }
    }

    /** Clears the acknowledged offsets after an explicit offset reset. */
    public void forgetDone() {
        done = null;
    }

    /**
     * Checks a member's offset commit. Once a commit passes all offsets acknowledged by lease, pulls may seek freely.
     *
     * @return false while the queue is leased, or if the offset is below what lease consumers had committed
     */
    public boolean admitsReport(long offset) {
        DoneOffsets before = done;
        if (before != null && !isLeased() && offset >= before.end()) {
            done = null;
        }
        return !isLeased() && (before == null || offset >= before.floor());
    }

    /** Expires a claim that was not renewed. Returns whether it is unowned and can be removed safely. */
    boolean retire(long nowMs, long doneKeptMs) {
        Side now = side();
        boolean isOver = done == null || nowMs - doneMs >= doneKeptMs;
        return isOver && !now.leased && !now.isByOffset(nowMs) && side.compareAndSet(now, FREE);
    }

    /** Revokes the claim; the next consumer must request the queue again. */
    public void revoke() {
        done = null;
        side.set(FREE);
    }
}
