package io.ternmq.server.wiring.cluster;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.peer.LevelQuery;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Asks the cluster's nodes which feature level they support. For the metadata shard's leader. Thread-safe.
 *
 * @param shards this node's shards, indexed by number
 */
record NodeLevels(List<NodeShard> shards, ClusterSettings settings) {
    /** Returns the members of all shards, and the reachable nodes without a replica. */
    List<NodeAddress> nodes() {
        return Stream.concat(
                        shards.stream().flatMap(shard -> shard.members().stream()),
                        shards.get(0).startedNode().reachableNodes().stream())
                .distinct()
                .toList();
    }

    /**
     * Blocks until every node has confirmed the level. An earlier response does not count, since the node may have been
     * downgraded.
     *
     * @param refusal begins the message of the rejection
     */
    void require(FeatureLevel level, String refusal) {
        if (shards.get(0).placement().equals(ReplicaPlacement.UNKNOWN)) {
            throw new RejectedException(ErrorCode.BUSY, refusal + ", because a shard is still starting; try again");
        }
        for (NodeAddress node : nodes()) {
            String problem;
            try {
                if (LevelQuery.newestOf(node, settings.identity()) >= level.number()) {
                    continue;
                }
                problem = "runs an earlier version; finish the upgrade";
            } catch (IOException unreachable) {
                problem = "does not respond; start it, or remove it from the cluster";
            }
            throw new RejectedException(ErrorCode.ILLEGAL, refusal + ", because " + node + " " + problem);
        }
    }
}
