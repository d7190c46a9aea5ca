package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import org.jspecify.annotations.Nullable;

/** An unacknowledged message, either in flight or awaiting delivery. Owned by its {@link PartitionCursor}. */
final class UnackedMessage {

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
     * delivery. That is possible if it was inherited from the partition's previous owner, or had a detached lease.
     */
    boolean isForeign;

    /** Whether it waits for a retry. Only administration needs this. */
    boolean isReleased;
    /** When this process last delivered it under a {@linkplain DetachedLeases detached lease}; 0 if never. */
    long detachedMs;

    /** The message's content. Null until it has been loaded, and after it has been evicted from memory. */
    @Nullable
    MessageRow row;

    /** Null until the message has been loaded; kept after eviction. */
    @Nullable
    String orderingGroup;

    /** The lane that the message was sent in; empty for none, and until it has been loaded. */
    String lane = "";

    Route route = Route.BASE;

    /** Whether the filter of the members without a lane has not been applied to this message yet. */
    boolean isUnfiltered;

    /** Which consumers may receive a message. A message without a lane always goes to the base. */
    enum Route {
        BASE,
        /** Not decided yet, because the message's lane may have just opened. */
        UNDECIDED,
        /** Goes to its lane, but must wait for the earlier messages of its ordering group. */
        WAITING,
        /** Has been offered to its lane through a row in {@code tern_offer}. */
        OFFERED
    }

    UnackedMessage(long pos, int attempts, long dueMs) {
        this.pos = pos;
        this.attempts = attempts;
        this.dueMs = dueMs;
    }

    void load(MessageRow loaded) {
        if (orderingGroup == null) {
            orderingGroup = loaded.orderingGroup();
            lane = loaded.lane();
            route = lane.isEmpty() ? Route.BASE : Route.UNDECIDED;
        }
        row = loaded;
    }
}
