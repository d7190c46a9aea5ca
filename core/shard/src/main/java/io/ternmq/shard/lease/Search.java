package io.ternmq.shard.lease;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import java.util.function.IntPredicate;

/**
 * The criteria and buffers for selecting messages from a queue. Shard thread only.
 *
 * @param topic the requested topic, which differs from the queue's topic when the retry topic is searched
 * @param lane the requester's canary lane; empty if it has none
 * @param tagFilter the requester's tag filter; a message that is meant for the requester but fails the filter counts
 *     as acknowledged
 */
record Search(String topic, String lane, IntPredicate tagFilter, Sources sources) {
    /**
     * Readers and buffers reused across searches.
     *
     * @param entries buffer for a range of index entries
     * @param one buffer for a single index entry
     */
    record Sources(QueueIndex queues, IndexEntries entries, IndexEntries one, RoutingReader routing) {}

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
