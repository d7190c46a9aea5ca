package io.ternmq.shard.lease;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The criteria and buffers for selecting messages from a queue. Shard thread only.
 *
 * @param topic the requested topic, which differs from the queue's topic when the retry topic is searched
 * @param lane the requester's canary lane; empty if it has none
 * @param tagFilter the requester's tag filter; a message that is meant for the requester but fails the filter counts
 *     as acknowledged
 * @param expression see {@link LeaseFilter#expression}
 * @param barrier holds an ordered request's messages after a change of the partition count; null if none has to wait
 * @param nowMs the shard time
 */
record Search(
        String topic,
        String lane,
        IntPredicate tagFilter,
        String expression,
        Sources sources,
        @Nullable OrderBarrier barrier,
        long nowMs) {
    /**
     * Readers and buffers reused across searches.
     *
     * @param entries buffer for a range of index entries
     * @param one buffer for a single index entry
     * @param discards counts the corrupt messages that a search skips, which no rollback of its command undoes
     */
    record Sources(
            QueueIndex queues, IndexEntries entries, IndexEntries one, RoutingReader routing, DiscardCounts discards) {}

    /** Returns how many of the queue's next messages may be read, up to the count. */
    int readable(QueueLeases queue, int count) {
        return barrier == null ? count : barrier.readable(queue, count, nowMs);
    }

    boolean isHeld(MessageLease messageLease) {
        return barrier != null && barrier.holds(messageLease);
    }

    /** Blocks the first message of a key if the barrier holds it, and returns whether it did. */
    boolean hold(MessageLease messageLease) {
        if (barrier == null || !barrier.holds(messageLease)) {
            return false;
        }
        barrier.hold(messageLease, nowMs);
        return true;
    }

    QueueIndex queues() {
        return sources.queues;
    }

    IndexEntries entries() {
        return sources.entries;
    }

    RoutingReader routing() {
        return sources.routing;
    }
}
