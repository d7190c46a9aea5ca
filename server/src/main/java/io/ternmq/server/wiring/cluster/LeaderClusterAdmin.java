package io.ternmq.server.wiring.cluster;

import io.ternmq.admin.ClusterAdmin;
import io.ternmq.admin.NodeReport;
import io.ternmq.broker.core.Cluster;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.control.ClusterControl;
import io.ternmq.cluster.control.ShardsControl;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Cluster administration for a shard that this node leads. Requests to other nodes run on one thread, which exits when
 * idle.
 */
final class LeaderClusterAdmin implements Cluster {
    private static final int WAITING_MAX = 16;
    private static final long IDLE_S = 10;

    private final ClusterSettings settings;
    private final ShardAddition addition;
    private final NodeLevels levels;
    private final ReplicaCountChange replicaCount;
    private final ThreadPoolExecutor thread;

    private interface Request<T> {
        T run(ClusterControl cluster) throws IOException;
    }

    LeaderClusterAdmin(
            ClusterSettings settings, ShardAddition addition, NodeLevels levels, ReplicaCountChange replicaCount) {
        this.levels = levels;
        this.replicaCount = replicaCount;
        this.addition = addition;
        this.settings = settings;
        this.thread =
                new ThreadPoolExecutor(1, 1, IDLE_S, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), work -> {
                    Thread created = new Thread(work, "tern-cluster-control");
                    created.setDaemon(true);
                    return created;
                });
        thread.allowCoreThreadTimeOut(true);
    }

    @Override
    public CompletableFuture<List<ClusterAdmin.NodeStatus>> nodes() {
        return submit(cluster -> cluster.nodes().stream()
                .map(node -> new ClusterAdmin.NodeStatus(
                        node.address().toString(),
                        node.role(),
                        node.behind(),
                        node.logBytes(),
                        node.problem(),
                        null,
                        null,
                        node.zone(),
                        node.machine().version().isEmpty()
                                ? null
                                : node.machine().version(),
                        node.machine().diskBytes() == 0 ? null : node.machine().diskBytes(),
                        node.freeBytes() == 0 && node.machine().diskBytes() == 0 ? null : node.freeBytes()))
                .toList());
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String address) {
        NodeAddress target = parse(address);
        return this.<Boolean>submit(cluster -> {
                    cluster.transfer(target);
                    return true;
                })
                .thenAccept(done -> {});
    }

    /**
     * Removes the node from all shards. Only the metadata shard can do this, because it knows all the other shards.
     */
    @Override
    public CompletableFuture<Void> remove(String address) {
        NodeAddress target = parse(address);
        if (settings.shard().number() > 0) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "shard: " + settings.shard().number()
                            + " (expected: 0, the metadata shard, which removes a node from all shards)");
        }
        return this.<Boolean>submit(cluster -> {
                    try (ShardsControl shards = ShardsControl.connect(settings.own(), settings.identity())) {
                        shards.remove(target);
                    }
                    return true;
                })
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Boolean> addShard(int shardCount) {
        return submit(cluster -> addition.add(shardCount));
    }

    @Override
    public CompletableFuture<Boolean> setReplicas(int replicas) {
        return submit(cluster -> replicaCount.set(replicas));
    }

    @Override
    public CompletableFuture<Boolean> requireSupport(FeatureLevel level) {
        return submit(cluster -> {
            levels.require(level, "level: " + level.number() + " cannot be finalized");
            return true;
        });
    }

    @Override
    public CompletableFuture<NodeReport> inspect(String address) {
        NodeAddress target = parse(address);
        return submit(cluster -> PeerInspection.report(metadataAddress(), target, settings.identity()));
    }

    @Override
    public CompletableFuture<Map<String, String>> supportFiles(String address) {
        NodeAddress target = parse(address);
        return submit(cluster -> PeerInspection.files(metadataAddress(), target, settings.identity()));
    }

    private NodeAddress metadataAddress() {
        NodeAddress own = settings.own();
        return new NodeAddress(own.host(), own.port() - settings.shard().number() * ShardSpec.PORTS_APART);
    }

    private static NodeAddress parse(String address) {
        try {
            return NodeAddress.parse(address);
        } catch (IllegalArgumentException e) {
            throw new RejectedException(ErrorCode.ILLEGAL, "node: " + e.getMessage());
        }
    }

    private <T> CompletableFuture<T> submit(Request<T> request) {
        CompletableFuture<T> future = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try (ClusterControl cluster = ClusterControl.connect(settings.own(), settings.identity())) {
                    future.complete(request.run(cluster));
                } catch (IOException e) {
                    future.completeExceptionally(
                            new RejectedException(ErrorCode.ILLEGAL, String.valueOf(e.getMessage())));
                } catch (RuntimeException e) { // the future must complete in every case
                    future.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            future.completeExceptionally(RejectedException.busy());
        }
        return future;
    }
}
