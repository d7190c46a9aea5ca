package io.ternmq.server.wiring.cluster;

import io.ternmq.broker.admin.ReplicationFactorRecorder;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.server.settings.ReplicaCount;
import io.ternmq.server.wiring.NodeRuntime;
import java.util.List;

/**
 * Changes the replication factor of a running cluster. The metadata shard's leader checks the nodes and stores the
 * factor. Whichever node leads that shard then moves replicas until all shards match it, so the change outlives a crash
 * of any node. Thread-safe.
 */
final class ReplicaCountChange {
    private final NodeRuntime runtime;
    private final List<NodeShard> shards;
    private final NodeLevels levels;

    /** @param shards this node's shards, indexed by number */
    ReplicaCountChange(NodeRuntime runtime, List<NodeShard> shards, NodeLevels levels) {
        this.runtime = runtime;
        this.shards = shards;
        this.levels = levels;
    }

    /** See {@link io.ternmq.admin.ClusterAdmin#setReplicas}. Call on the metadata shard's leader. Blocks. */
    boolean set(int replicas) {
        var type = new ReplicaCount();
        String text = Integer.toString(replicas);
        if (replicas == ClusterLayout.EVERY_NODE || type.parse(text).isEmpty()) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "replicas: " + replicas + " (expected: " + ReplicaCount.COUNTS + ")"
                            + (replicas > 0 && (replicas == 1 || replicas % 2 == 0) ? "; " + type.hint(text) : ""));
        }
        ClusterNode metadata = shards.get(0).startedNode();
        if (metadata.layout().replicas() == replicas) {
            return false;
        }
        List<NodeAddress> nodes = levels.nodes();
        if (nodes.size() < replicas) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "replicas: " + replicas + " (expected: at most " + nodes.size() + ", the number of nodes)");
        }
        LocalShard leader = runtime.node().router().metadata().local();
        if (leader == null) {
            throw new RejectedException(ErrorCode.STOPPED, "the metadata shard's leader has changed; try again");
        }
        ReplicationFactorRecorder.store(leader.adminExecutor(), replicas);
        return true;
    }
}
