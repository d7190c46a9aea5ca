package io.ternmq.server;

import io.ternmq.broker.access.Cluster;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.cluster.Address;
import io.ternmq.cluster.ClusterControl;
import io.ternmq.cluster.ClusterSettings;
import io.ternmq.cluster.ShardsControl;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Cluster administration for a shard that this node leads. Requests to other nodes run on one thread, which exits when
 * idle.
 */
final class LedCluster implements Cluster {
    private static final int WAITING_MAX = 16;
    private static final long IDLE_S = 10;

    private final ClusterSettings settings;
    private final ThreadPoolExecutor thread;

    private interface Request<T> {
        T run(ClusterControl cluster) throws IOException;
    }

    LedCluster(ClusterSettings settings) {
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
    public CompletableFuture<List<Node>> nodes() {
        return ask(cluster -> cluster.nodes().stream()
                .map(node -> new Node(
                        node.address().toString(), node.role(), node.behind(), node.logBytes(), node.problem()))
                .toList());
    }

    @Override
    public CompletableFuture<Void> handOver(String address) {
        Address target = parse(address);
        return this.<Boolean>ask(cluster -> {
                    cluster.transfer(target);
                    return true;
                })
                .thenAccept(done -> {});
    }

    /** Removes the node from all shards. Only the metadata shard can do this, because it knows the others. */
    @Override
    public CompletableFuture<Void> remove(String address) {
        Address gone = parse(address);
        if (settings.shard().number() > 0) {
            throw new RefusedException(
                    Refusal.ILLEGAL,
                    "shard: " + settings.shard().number() + " (expected: 0, the metadata shard, which removes a node from all shards)");
        }
        return this.<Boolean>ask(cluster -> {
                    try (ShardsControl shards = ShardsControl.connect(settings.own(), settings.identity())) {
                        shards.remove(gone);
                    }
                    return true;
                })
                .thenAccept(done -> {});
    }

    private static Address parse(String address) {
        try {
            return Address.parse(address);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Refusal.ILLEGAL, "node: " + e.getMessage());
        }
    }

    private <T> CompletableFuture<T> ask(Request<T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try (ClusterControl cluster = ClusterControl.connect(settings.own(), settings.identity())) {
                    answer.complete(request.run(cluster));
                } catch (IOException e) {
                    answer.completeExceptionally(new RefusedException(Refusal.ILLEGAL, String.valueOf(e.getMessage())));
                } catch (RuntimeException e) { // the future must complete in every case
                    answer.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(RefusedException.busy());
        }
        return answer;
    }
}
