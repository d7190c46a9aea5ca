package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import org.jspecify.annotations.Nullable;

/** An unacknowledged message, either in flight or awaiting delivery. Owned by its {@link PartitionCursor}. */
final class UnackedMessage {

    final long pos;

    /** The delivery count. */
    int attempts;

    /** Invisible until then: the lease expiry or the retry time, by the database clock. */
    long dueMs;

    /** Increases with each delivery, to detect stale acknowledgements; 0 while not in flight. */
    long lease;

    /** Inherited from a previous owner, whose late acknowledgement must be looked up before delivery. */
    boolean isForeign;

    /** Null until loaded, and after eviction. */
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
