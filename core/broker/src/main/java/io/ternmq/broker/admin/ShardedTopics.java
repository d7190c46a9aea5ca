package io.ternmq.broker.admin;

import io.ternmq.admin.TopicAdmin;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import org.jspecify.annotations.Nullable;

/**
 * Makes a topic's route depend only on the topic's configuration. Clients hash ordering keys over the queues of a
 * route, so the set of queues must be complete from the start. A route therefore includes shards that have not
 * replicated a new topic yet, and shards that this node has not opened yet. Thread-safe.
 */
public final class ShardedTopics {
    /** The maximum delay of a route response. It is below the 3 s route timeout of RocketMQ clients. */
    static final long WAIT_MS_MAX = 1_500;

    private static final long POLL_MS = 20;

    private final Broker broker;

    public ShardedTopics(Broker broker) {
        this.broker = broker;
    }

    /** Runs a step later, on the calling thread's event loop. */
    public interface Scheduler {
        void later(long delayMs, Completion step);
    }

    /**
     * Delays a route response until all shards have replicated the topic from the metadata shard, so that clients can
     * use every queue at once. Waits at most {@value #WAIT_MS_MAX} ms, in case a shard has no leader.
     *
     * @param completion runs once; on the calling thread if there is nothing to wait for
     */
    public void whenReplicated(String name, Scheduler scheduler, Completion completion) {
        whenReplicated(name, scheduler, completion, 0);
    }

    private void whenReplicated(String name, Scheduler scheduler, Completion completion, long waitedMs) {
        if (waitedMs >= WAIT_MS_MAX || isReplicated(name)) {
            completion.finish();
        } else {
            scheduler.later(POLL_MS, () -> whenReplicated(name, scheduler, completion, waitedMs + POLL_MS));
        }
    }

    private boolean isReplicated(String name) {
        Topic shared = shared(name);
        return shared == null
                || (hasCopy(broker.catalog(), shared)
                        && broker.peerShards().stream()
                                .filter(shard -> partitionMap(shared).hasShard(shard.number()))
                                .allMatch(shard -> hasCopy(shard.catalog(), shared)));
    }

    private static boolean hasCopy(Catalog shard, Topic shared) {
        Topic copy = shard.topic(shared.name());
        return copy != null
                && copy.config().equals(shared.config())
                && (copy.map() == null
                        || copy.fences().epoch() == shared.fences().epoch());
    }

    /** Returns the metadata shard's version of a topic that {@link MetadataReplicator} replicates to all shards. */
    public @Nullable Topic shared(String name) {
        return Topics.purpose(name) == TopicAdmin.Purpose.NORMAL ? metadata().topic(name) : null;
    }

    /** @param shared a result of {@link #shared} */
    public PartitionMap partitionMap(Topic shared) {
        return metadata().partitionMap(shared, broker.peerShards().size() + 1);
    }

    private Catalog metadata() {
        return broker.metadataShard().map(PeerShard::catalog).orElse(broker.catalog());
    }
}
