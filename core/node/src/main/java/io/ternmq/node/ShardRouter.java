package io.ternmq.node;

import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.SiteFence;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The handles of all shards, whichever nodes lead them. Thread-safe. */
public final class ShardRouter {
    /** The most shards that a server or cluster can have. */
    public static final int SHARDS_MAX = 32;

    private volatile List<ShardHandle> shards;
    private volatile @Nullable Growth growth;

    private record Growth(IntSupplier count, IntFunction<ShardHandle> newHandle) {}

    /** @param shards ordered by number */
    public ShardRouter(List<ShardHandle> shards) {
        this.shards = List.copyOf(shards);
    }

    /**
     * Sets the shard count and keeps the existing handles. A node that joins a cluster learns the count only during
     * startup.
     */
    public synchronized void resize(int count, IntFunction<ShardHandle> newHandle) {
        List<ShardHandle> known = shards;
        shards = IntStream.range(0, count)
                .mapToObj(number -> number < known.size() ? known.get(number) : newHandle.apply(number))
                .toList();
    }

    /**
     * Makes the router grow as soon as the given count does. A caller that has seen a topic on an added shard thus finds
     * that shard's handle, even if this node has yet to start the shard.
     */
    public void follow(IntSupplier count, IntFunction<ShardHandle> newHandle) {
        growth = new Growth(count, newHandle);
    }

    private synchronized void grow(Growth to) {
        resize(Math.max(shards.size(), to.count.getAsInt()), to.newHandle);
    }

    public int count() {
        return shards().size();
    }

    public ShardHandle shard(int number) {
        List<ShardHandle> known = shards;
        return (number < known.size() ? known : shards()).get(number);
    }

    /** Returns shard 0, the metadata shard, which holds cluster-wide state such as users. */
    public ShardHandle metadata() {
        return shards.get(0);
    }

    /** Returns all shards, ordered by number. */
    public List<ShardHandle> shards() {
        Growth followed = growth;
        if (followed != null && followed.count.getAsInt() > shards.size()) {
            grow(followed);
        }
        return shards;
    }

    /** Returns a topic's partition map, as this node knows it. */
    public PartitionMap partitionMap(String topic) {
        return metadata().catalog().partitionMap(topic, count());
    }

    public @Nullable ShardHandle byBrokerName(String name) {
        for (ShardHandle shard : shards()) {
            if (shard.brokerName().equals(name)) {
                return shard;
            }
        }
        return null;
    }

    /** Returns whether a standby has replaced this site, so that load balancers and registries must avoid it. */
    public boolean isFenced() {
        return metadata().catalog().table().contains(SiteFence.KEY);
    }
}
