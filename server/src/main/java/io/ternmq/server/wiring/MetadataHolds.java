package io.ternmq.server.wiring;

import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.node.ShardHandle;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.retention.HeldTopics;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * Tells a shard's retention what the metadata shard needs it to keep. The metadata shard stores the queues of MQTT
 * sessions, the retention settings of the server, and those of each topic. Until another shard has read all three from
 * a current replica, its holds are unknown, and it deletes nothing. Thread-safe.
 */
final class MetadataHolds implements LongFunction<HeldTopics> {
    /** Ten seconds of updates, so that a replica that lags for a moment does not pause retention. */
    static final long STALE_UPDATES_MAX = 10_000 / MetadataReplicator.EVERY_MS;

    private final ShardHandle metadata;
    private final LiveSettings settings;
    private volatile HeldTopics held = HeldTopics.UNKNOWN;
    private long staleCount;

    MetadataHolds(ShardHandle metadata, LiveSettings settings) {
        this.metadata = metadata;
        this.settings = settings;
    }

    /**
     * Returns the holds of the metadata shard itself.
     *
     * @param own the shard's catalog. The node's router has it only after the shard has started.
     * @param knowsAllShards retention asks the other shards for their consumer groups, so it must know them all
     */
    static LongFunction<HeldTopics> ofMetadataShard(Catalog own, BooleanSupplier knowsAllShards) {
        return nowMs -> knowsAllShards.getAsBoolean() ? QueuedTopics.held(own.table()) : HeldTopics.UNKNOWN;
    }

    /** @param copyTopics copies the settings of the topics from this node's replica of the metadata shard */
    synchronized void update(Runnable copyTopics) {
        // Checked first, so that everything below reads the current state.
        boolean isCurrent = metadata.hasCaughtUp();
        copyTopics.run();
        if (isCurrent) {
            settings.refresh(metadata);
            held = QueuedTopics.held(metadata.catalog().table());
            staleCount = 0;
        } else if (++staleCount > STALE_UPDATES_MAX) {
            held = HeldTopics.UNKNOWN;
        }
    }

    @Override
    public HeldTopics apply(long nowMs) {
        return held;
    }
}
