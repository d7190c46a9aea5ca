package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import org.jspecify.annotations.Nullable;

/** An unacknowledged message, either in flight or awaiting delivery. Owned by its {@link PartitionCursor}. */
final class UnackedMessage {

    final long pos;

    /** The delivery count. */
    int attempts;

    /**
     * The time until which the message is invisible, by the database clock. This is the lease expiry or the retry
     * time.
     */
    long dueMs;

    /** Increases with each delivery, to detect stale acknowledgements; 0 while not in flight. */
    long lease;

    /**
     * Whether the message was inherited from the partition's previous owner. That process may still have acknowledged
     * it through the database, which must be checked before delivery.
     */
    boolean isForeign;

    /** The message's content. Null until it has been loaded, and after it has been evicted from memory. */
    @Nullable
    MessageRow row;

    UnackedMessage(long pos, int attempts, long dueMs) {
        this.pos = pos;
        this.attempts = attempts;
        this.dueMs = dueMs;
    }

    String orderingGroup() {
        MessageRow read = row;
        return read == null ? "" : read.orderingGroup();
    }
}
