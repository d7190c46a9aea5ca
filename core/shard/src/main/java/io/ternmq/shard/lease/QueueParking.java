package io.ternmq.shard.lease;

import io.ternmq.log.index.Holes;
import io.ternmq.protocol.window.DeliveryKeys;
import io.ternmq.protocol.window.ParkedKeys;

/** Moves the messages of one queue between its leases and its {@link ParkedKeys}. Shard thread only. */
final class QueueParking {
    /** The maximum batches of messages read per request to find parked ones. */
    private static final int READS_MAX = 32;

    private final QueueLeases queue;
    private final ParkedKeys parked;
    private boolean isWakeScheduled;
    private int readsLeft;

    QueueParking(QueueLeases queue) {
        this.queue = queue;
        this.parked = queue.parked();
    }

    /** Parks the keys that stall the queue, and returns whether there were any. Call when nothing is deliverable. */
    boolean parkIfStalled(long nowMs) {
        if (!queue.window().isOrdered() || queue.openCount() <= ParkedKeys.KEPT_COUNT || queue.hasCapacity()) {
            return false;
        }
        int before = queue.openCount();
        if (parked.isStalled(nowMs, queue.nextOffset(), before)) {
            queue.window().parkTails().forEach(queue::evict);
        }
        if (!isWakeScheduled) {
            isWakeScheduled = true;
            long _ = queue.topic().deadlines().schedule(this::wake, parked.stallDeadlineMs());
        }
        return queue.openCount() < before;
    }

    private void wake(long nowMs) {
        isWakeScheduled = false;
        queue.topic().signal();
    }

    /**
     * Reads the next messages of the parked keys that need them.
     *
     * @return false if a key is still without a message, so that more may be available
     */
    boolean refill(Search search) {
        if (parked.isEmpty()) {
            return true;
        }

        queue.dropParkedBefore(search.queues().minOffset(queue.queueNo()));
        long fromOffset = refillOffset(search);
        for (readsLeft = READS_MAX; readsLeft > 0 && fromOffset != ParkedKeys.NONE; fromOffset = refillOffset(search)) {
            if (!scan(fromOffset, search)) {
                return true;
            }
            queue.onParkedChanged(fromOffset);
        }
        return fromOffset == ParkedKeys.NONE && !queue.window().awaitsRules();
    }

    private long refillOffset(Search search) {
        return queue.window().refillOffset(search.nowMs(), queue.selection().next(search) == null);
    }

    /** Returns false if the log could not be read. */
    private boolean scan(long fromOffset, Search search) {
        RoutingReader reader = search.routing();

        var scan = queue.window().refill(fromOffset);
        long offset = fromOffset;
        for (; readsLeft > 0 && scan.needs(offset); readsLeft--) {
            int count = reader.readKeys(queue, offset, RoutingReader.COUNT_MAX);
            if (count <= 0) {
                break;
            }
            for (int i = 0; i < count; i++, offset++) {
                DeliveryKeys key = reader.key(i);
                if (reader.isKnown(i) && scan.unpark(key, offset)) {
                    queue.unpark(offset, key);
                }
            }
            if (!queue.topic().index().readsUncommittedAt(queue.queueNo(), offset)) {
                offset = Holes.skip(search.queues(), queue.queueNo(), offset);
            }
        }
        scan.end(offset);
        return offset > fromOffset;
    }
}
