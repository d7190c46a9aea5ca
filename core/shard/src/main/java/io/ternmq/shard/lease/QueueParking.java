package io.ternmq.shard.lease;

import io.ternmq.log.index.Holes;
import io.ternmq.protocol.partition.ParkedKey;
import io.ternmq.protocol.partition.ParkedKeys;
import java.util.List;

/** Moves the messages of one queue between its leases and its {@link ParkedKeys}. Shard thread only. */
final class QueueParking {
    /** The maximum batches of messages read per request to find parked ones. */
    private static final int READS_MAX = 32;

    private final QueueLeases queue;
    private final ParkedKeys parked;
    private boolean isWakeScheduled;

    QueueParking(QueueLeases queue, ParkedKeys parked) {
        this.queue = queue;
        this.parked = parked;
    }

    /** Parks the keys that stall the queue, and returns whether there were any. Call when nothing is deliverable. */
    boolean parkIfStalled(long nowMs) {
        KeyChains chains = queue.chains();
        if (chains == null || queue.openCount() <= ParkedKeys.KEPT_COUNT || queue.hasCapacity()) {
            return false;
        }
        int before = queue.openCount();
        if (parked.isStalled(nowMs, queue.nextOffset(), before)) {
            chains.firsts().forEach(first -> park(chains.undeliveredTail(first, ParkedKeys.KEPT_COUNT)));
        }
        if (!isWakeScheduled) {
            isWakeScheduled = true;
            long unused = queue.topic().deadlines().schedule(this::wake, parked.stallDeadlineMs());
        }
        return queue.openCount() < before;
    }

    private void wake(long nowMs) {
        isWakeScheduled = false;
        queue.topic().signal();
    }

    /** @param tail newest first */
    private void park(List<MessageLease> tail) {
        if (tail.isEmpty()) {
            return;
        }
        MessageLease last = tail.get(0);
        long fromOffset = tail.get(tail.size() - 1).offset();
        if (parked.park(new ParkedKey(last.orderingKey(), fromOffset, last.offset() + 1, tail.size()))) {
            tail.forEach(queue::evict);
        }
    }

    /**
     * Reads the next messages of a parked key that has none in flight. Such a key gets one message even beyond the
     * in-flight limit, because the messages that fill the limit may be waiting for it.
     *
     * @return false if a key is still without a message, so that more may be available
     */
    boolean refill(Search search) {
        if (parked.isEmpty()) {
            return true;
        }
        KeyChains known = queue.chains();
        KeyChains chains = known == null ? queue.beginOrder(search.routing()) : known;
        queue.dropParkedBefore(search.queues().minOffset(queue.queueNo()));
        long fromOffset = parked.firstOffset(key -> chains.count(key) == 0);
        if (fromOffset == ParkedKeys.NONE) {
            return true;
        }
        if (!scan(fromOffset, chains, search)) {
            return true;
        }
        queue.onParkedChanged(fromOffset);
        return parked.firstOffset(key -> chains.count(key) == 0) == ParkedKeys.NONE;
    }

    /** Returns false if the log could not be read. */
    private boolean scan(long fromOffset, KeyChains chains, Search search) {
        RoutingReader reader = search.routing();
        int share = parked.share(queue.capacity());
        ParkedKeys.Scan scan = parked.scan(fromOffset);
        long offset = fromOffset;
        for (int reads = 0; reads < READS_MAX && scan.needs(offset); reads++) {
            int count = reader.readKeys(queue, offset, RoutingReader.COUNT_MAX);
            if (count <= 0) {
                break;
            }
            for (int i = 0; i < count; i++, offset++) {
                long key = reader.key(i);
                if (reader.isKnown(i) && scan.unpark(key, offset, chains.count(key) < share)) {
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
