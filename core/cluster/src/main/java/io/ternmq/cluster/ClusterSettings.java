package io.ternmq.cluster;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster configuration of one node for one shard.
 *
 * @param own this node's advertised client address
 * @param first the bootstrap nodes, including this one; used only while no membership is stored; empty when joining
 * @param join nodes of a running cluster; used only while no membership is stored; empty when bootstrapping
 * @param folder directory for Raft and membership state; created if missing
 * @param shardFolder directory of the shard's log
 * @param ports the listener ports, in the same order on all nodes
 * @param identity the inter-node TLS identity; null without TLS
 * @param electionTimeoutMs a leader is replaced after half to all of this time without a heartbeat; 200 to 60,000
 * @param shard the shard's configuration
 */
public record ClusterSettings(
        Address own,
        List<Address> first,
        List<Address> join,
        Path folder,
        Path shardFolder,
        List<Integer> ports,
        @Nullable NodeIdentity identity,
        long electionTimeoutMs,
        ShardPlace shard) {
    public ClusterSettings {
        if (first.isEmpty() == join.isEmpty()) {
            throw new IllegalArgumentException(
                    "nodes of a new cluster: " + first + ", of a running one: " + join + " (expected: one of the two)");
        }
        if (!first.isEmpty() && !first.contains(own)) {
            throw new IllegalArgumentException("nodes: " + first + " (expected: " + own + " among them)");
        }
    }
}
