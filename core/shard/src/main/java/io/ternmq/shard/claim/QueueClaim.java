package io.ternmq.shard.claim;

import io.ternmq.protocol.member.Connection;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The ownership of one queue within one group. A pull consumer keeps the queue until it has been inactive for the lock
 * time. Pulls and commits renew the lock, and the lock time does not run during a long poll. Thread-safe, except for
 * the methods in the shard thread section.
 */
public final class QueueClaim {
    /**
     * Limits how often renewals update the lock's expiry. An update is skipped unless it moves the expiry by more than
     * the lock time divided by this value.
     */
    private static final int RENEWALS_PER_LOCK = 4;

    private static final Owner FREE = new Owner(false, null, 0);
    private static final Owner LEASED = new Owner(true, null, 0);

    /** Placeholder for an unclaimed queue; never assigned. */
    public static final QueueClaim NONE = new QueueClaim(1);

    private final long lockMs;
    private final AtomicReference<Owner> owner = new AtomicReference<>(FREE);
    private volatile @Nullable AcknowledgedOffsets acknowledged;
    private volatile long pulledOffset;
    private long leaseEndedMs;

    private record Owner(boolean leased, @Nullable Connection puller, long untilMs) {
        boolean isByOffset(long nowMs) {
            return puller != null && untilMs > nowMs;
        }
    }

    QueueClaim(long lockMs) {
        this.lockMs = lockMs;
    }

    // ---------------------------------------------------------------- any thread

    /** Returns whether the member was the last owner. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public boolean wasOwnedBy(Connection member) {
        return owner().puller == member;
    }

    /** Returns the pull consumer that owns the queue, or null. */
    public @Nullable Connection reader(long nowMs) {
        Owner current = owner();
        return current.isByOffset(nowMs) ? current.puller : null;
    }

    /**
     * Renews the member's lock. Returns false if the member is not the owner and must request the queue from the
     * shard.
     */
    public boolean renew(Connection member, long nowMs) {
        return hold(member, nowMs + lockMs);
    }

    /** Records that the member pulls from this offset, so all earlier messages were delivered. */
    public void onPull(long offset) {
        pulledOffset = offset;
    }

    /** Returns the offset of the last pull; all earlier messages were delivered. */
    public long pulledOffset() {
        return pulledOffset;
    }

    /** Extends the owner's lock to cover a long poll. */
    public void onLongPoll(Connection member, long deadlineMs) {
        var _ = hold(member, deadlineMs + lockMs);
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private boolean hold(Connection member, long untilMs) {
        while (true) {
            Owner current = owner();
            if (current.puller != member) {
                return false;
            }
            boolean isCloseEnough = Math.abs(untilMs - current.untilMs) <= lockMs / RENEWALS_PER_LOCK;
            if (isCloseEnough || owner.compareAndSet(current, new Owner(false, member, untilMs))) {
                return true;
            }
        }
    }

    /** Frees the queue if the given member owns it. Called when that member leaves the group. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public void release(Connection member) {
        Owner current = owner();
        while (current.puller == member && !owner.compareAndSet(current, FREE)) {
            current = owner();
        }
    }

    public boolean isLeased() {
        return owner().leased;
    }

    /**
     * Returns the offsets acknowledged by earlier lease consumers, which pulls must skip, or null if there are none.
     */
    public @Nullable AcknowledgedOffsets acknowledged() {
        return acknowledged;
    }

    private Owner owner() {
        return Objects.requireNonNull(owner.get());
    }

    // ---------------------------------------------------------------- shard thread

    public void assign(Connection member, long nowMs) {
        owner.set(new Owner(false, member, nowMs + lockMs));
    }

    /** Claims the queue for lease consumers. Returns false if a pull consumer owns it. */
    public boolean lease(long nowMs) {
        while (true) {
            Owner current = owner();
            if (current.leased) {
                return true;
            }
            if (current.isByOffset(nowMs)) {
                return false;
            }
            if (owner.compareAndSet(current, LEASED)) {
                return true;
            }
        }
    }

    /** Ends lease ownership, if any. Later pulls skip the acknowledged offsets. */
    public void endLease(AcknowledgedOffsets acknowledgedByLease, long nowMs) {
        if (isLeased()) {
            acknowledged = acknowledgedByLease;
            leaseEndedMs = nowMs;
            owner.set(FREE);
        }
    }

    /** Clears the acknowledged offsets after an explicit offset reset. */
    public void clearAcknowledged() {
        acknowledged = null;
    }

    /**
     * Checks whether a member may commit the offset. Once a commit is beyond all offsets that lease consumers
     * acknowledged, those offsets are forgotten and pulls no longer skip them.
     *
     * @return false while the queue is leased, or if the offset is below what lease consumers had committed
     */
    public boolean acceptsCommit(long offset) {
        AcknowledgedOffsets before = acknowledged;
        if (before != null && !isLeased() && offset >= before.end()) {
            acknowledged = null;
        }
        return !isLeased() && (before == null || offset >= before.floor());
    }

    /** Expires the claim if it was not renewed. Returns whether the claim has no owner and can be removed safely. */
    boolean retire(long nowMs, long retentionMs) {
        Owner current = owner();
        boolean isOver = acknowledged == null || nowMs - leaseEndedMs >= retentionMs;
        return isOver && !current.leased && !current.isByOffset(nowMs) && owner.compareAndSet(current, FREE);
    }

    /** Revokes the claim; the next consumer must request the queue again. */
    public void revoke() {
        acknowledged = null;
        owner.set(FREE);
    }
}
