package io.ternmq.broker.core;

import io.ternmq.admin.ClusterAdmin;
import io.ternmq.admin.NodeReport;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Admin operations on the cluster that this server leads. Thread-safe and non-blocking. */
public interface Cluster {
    /** The implementation for a standalone server. */
    Cluster NONE = new Cluster() {
        @Override
        public CompletableFuture<List<ClusterAdmin.NodeStatus>> nodes() {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletableFuture<Void> transferLeadership(String address) {
            return refused();
        }

        @Override
        public CompletableFuture<Void> remove(String address) {
            return refused();
        }

        @Override
        public CompletableFuture<Boolean> addShard(int shardCount) {
            return CompletableFuture.failedFuture(new RejectedException(
                    ErrorCode.ILLEGAL, "an embedded queue has one shard; use a server for " + shardCount + " shards"));
        }

        @Override
        public CompletableFuture<Boolean> setReplicas(int replicas) {
            return refused();
        }

        @Override
        public CompletableFuture<NodeReport> inspect(String address) {
            return refused();
        }

        @Override
        public CompletableFuture<Map<String, String>> supportFiles(String address) {
            return refused();
        }

        private static <T> CompletableFuture<T> refused() {
            return CompletableFuture.failedFuture(new RejectedException(
                    ErrorCode.ILLEGAL, "this server is not a cluster node; send the request to one"));
        }
    };

    /** Queries every node for its status. The list is empty on a standalone server. */
    CompletableFuture<List<ClusterAdmin.NodeStatus>> nodes();

    /**
     * Transfers leadership to another node. The future completes when that node serves clients, or fails with a
     * {@link RejectedException}.
     */
    CompletableFuture<Void> transferLeadership(String address);

    /**
     * Removes a permanently lost node. The future completes when a quorum has committed the change, or fails with a
     * {@link RejectedException}.
     */
    CompletableFuture<Void> remove(String address);

    /** See {@link ClusterAdmin#addShard}. A standalone server adds the shard on the calling thread. */
    CompletableFuture<Boolean> addShard(int shardCount);

    /** See {@link ClusterAdmin#setReplicas}. */
    CompletableFuture<Boolean> setReplicas(int replicas);

    /** Asks every node now, and fails with a {@link RejectedException} unless all of them support the level. */
    default CompletableFuture<Boolean> requireSupport(FeatureLevel level) {
        return CompletableFuture.completedFuture(true);
    }

    /** See {@link ClusterAdmin#inspect}. A standalone server inspects itself on the calling thread. */
    CompletableFuture<NodeReport> inspect(String address);

    /** See {@link ClusterAdmin#supportFiles}. */
    CompletableFuture<Map<String, String>> supportFiles(String address);
}
