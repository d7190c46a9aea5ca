package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.window.WindowEntry;
import org.jspecify.annotations.Nullable;

/** An unacknowledged message, either in flight or awaiting delivery. Owned by its {@link PartitionCursor}. */
final class UnackedMessage extends WindowEntry<UnackedMessage> {

    final long pos;

    int attempts;

    /**
     * The time until which the message is invisible, by the database clock. This is the lease expiry or the retry
     * time.
     */
    long dueMs;

    /** Increases with each delivery, to detect stale acknowledgements; 0 while not in flight. */
    long lease;

    /**
     * Whether another process may have acknowledged the message through the database, which must be checked before
     * delivery. That is possible if the message was inherited from the partition's previous owner, or had a detached
     * lease.
     */
    boolean isForeign;

    /** Whether the message waits for a retry, as opposed to the expiry of a lease. */
    boolean isReleased;

    /** Whether the message is on its way out of the window, as a dead letter or by a {@link RetryMover}. */
    boolean isMoving;

    /** Whether the previous owner may have delivered the message after its last checkpoint. */
    boolean mayBeDelivered;
    /** When this process last delivered the message under a {@linkplain DetachedLeases detached lease}; 0 if never. */
    long detachedMs;

    /** The message's content. Null until it has been loaded, and after it has been evicted from memory. */
    @Nullable
    MessageRow row;

    /**
     * The message's ordering group. Null until the message has been loaded; kept when its content is evicted from
     * memory.
     */
    @Nullable
    String orderingGroup;

    /** The canary lane that the message was sent in. Empty if there is none, or if the message is not loaded yet. */
    String lane = "";

    /** The {@linkplain FilterLanes lane of the filter} that wants it, as of the last routing with its content. */
    String filterLane = "";

    Route route = Route.BASE;

    /** Whether the message still has to pass the filter of the regular (non-canary) members. */
    boolean isUnfiltered;

    /** Whether only the filter of another process matches the message. */
    boolean isForOthers;

    /** Which consumers may receive a message. */
    enum Route {
        BASE,
        /** Not decided yet, because the message's canary lane may have just got its first consumer. */
        UNDECIDED,
        /** The message goes to a lane, but must wait for the earlier messages of its ordering group. */
        WAITING,
        /** The message has been offered to a lane through a row in {@code tern_offer}. */
        OFFERED
    }

    UnackedMessage(long pos, int attempts, long dueMs) {
        this.pos = pos;
        this.attempts = attempts;
        this.dueMs = dueMs;
    }

    @Override
    public long offset() {
        return pos;
    }

    /** The messages of other routes are hidden, because their lanes receive them through the database. */
    @Override
    public Route audience() {
        return Route.BASE;
    }

    @Override
    protected boolean isUndelivered() {
        return attempts == 0 && !isForeign && route != Route.OFFERED;
    }

    /** Returns whether a consumer may be handling the message. Another process may have extended an expired lease. */
    boolean isLeased(long nowMs) {
        boolean isHeld = !isReleased && dueMs > 0;
        return route == Route.OFFERED || (isHeld && (dueMs > nowMs || isForeign));
    }

    void load(MessageRow loaded) {
        if (orderingGroup == null) {
            orderingGroup = loaded.orderingGroup();

            lane = loaded.lane();
            route = lane.isEmpty() || route == Route.OFFERED ? route : Route.UNDECIDED;
        }
        row = loaded;
    }
}
