package io.ternmq.shard.lease;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.shard.catalog.GroupConfig;
import org.jspecify.annotations.Nullable;

/** The queue index at a group's isolation level. Thread-safe. */
public record GroupIndex(QueueIndex queues, boolean readsUncommitted) {
    /** @param group null if it does not exist */
    public static GroupIndex of(QueueIndex queues, @Nullable GroupConfig group) {
        return new GroupIndex(queues, group != null && ShareGroupAttributes.readsUncommitted(group.attributes()));
    }

    public long endOffset(int queueNo) {
        return readsUncommitted ? queues.highWatermark(queueNo) : queues.maxOffset(queueNo);
    }

    /** Copies the entries of messages that the group has not reached yet; see {@link QueueIndex#copy}. */
    int copyNew(int queueNo, long fromOffset, int countMax, IndexEntries entries) {
        return readsUncommitted
                ? queues.copyUncommitted(queueNo, fromOffset, countMax, entries)
                : queues.copy(queueNo, fromOffset, countMax, entries);
    }

    /**
     * Returns whether a message that the group has reached is read regardless of its transaction. Beyond the last stable
     * offset, it was reached before a change to {@code read_committed}. Hiding it would end its lease, and so lose it if
     * the transaction commits.
     */
    boolean readsUncommittedAt(int queueNo, long offset) {
        return readsUncommitted || offset >= queues.maxOffset(queueNo);
    }

    /** Copies the entry of a message that the group has reached, and returns whether the message exists. */
    boolean copyReached(int queueNo, long offset, IndexEntries entry) {
        int count = readsUncommittedAt(queueNo, offset)
                ? queues.copyUncommitted(queueNo, offset, 1, entry)
                : queues.copy(queueNo, offset, 1, entry);
        return count == 1 && entry.firstOffset() == offset && !entry.isHole(0);
    }
}
