package io.ternmq.cluster.config;

/**
 * The sharding and replication of a cluster, fixed at bootstrap and identical on all nodes.
 *
 * @param shards number of shards (logs)
 * @param replicas replication factor, or {@link #EVERY_NODE}
 */
public record ClusterLayout(int shards, int replicas) {
    /** Every node, including those that join later, has a replica of every shard. */
    public static final int EVERY_NODE = 0;

    /** Returns whether some nodes may lack a replica of some shards. */
    public boolean isSpread() {
        return replicas != EVERY_NODE;
    }
}
