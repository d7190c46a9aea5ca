package io.ternmq.server;

import io.ternmq.broker.access.Cluster;
import io.ternmq.broker.access.OtherShard;
import io.ternmq.broker.access.Replicas;
import io.ternmq.broker.access.ShardCopy;
import io.ternmq.broker.account.SecretKeys;
import io.ternmq.broker.manage.FirstShard;
import io.ternmq.http.shards.ClusterShards;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a server sees of its cluster.
 *
 * @param replicas the nodes that have the log
 * @param otherShards what else clients find in the cluster
 * @param copies what this node has of them
 * @param first the shard that has what the cluster has only once; null when this is the one
 * @param operations steer it
 * @param shards where all of them answer by HTTP
 * @param keys of users' secrets, shared by the nodes; null without a cluster
 * @param freePorts called when the server is ready but for its ports, at which this node answers for others until then
 */
record ClusterView(
        Supplier<Replicas> replicas,
        Supplier<List<OtherShard>> otherShards,
        List<ShardCopy> copies,
        @Nullable FirstShard first,
        Cluster operations,
        ClusterShards shards,
        @Nullable SecretKeys keys,
        Runnable freePorts) {
    /** There is no cluster. */
    static final ClusterView NONE = new ClusterView(
            () -> Replicas.NONE, List::of, List.of(), null, Cluster.NONE, ClusterShards.NONE, null, () -> {});
}
