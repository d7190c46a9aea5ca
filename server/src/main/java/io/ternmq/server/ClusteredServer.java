package io.ternmq.server;

import io.ternmq.cluster.ClusterLayout;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.ShardPlace;
import io.ternmq.registry.Registration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A server that runs as a cluster node. It hosts replicas of some or all shards, is the leader of some, and proxies
 * clients of the other shards to their leaders.
 */
public final class ClusteredServer implements AutoCloseable {
    private static final long LEADERS_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final ClusterPlace place;
    private final BooleanSupplier stopped;
    private final List<NodeShard> shards = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private volatile @Nullable Registration registration;

    private ClusteredServer(ClusterPlace place, BooleanSupplier stopped) {
        this.place = place;
        this.stopped = stopped;
    }

    /**
     * Bootstraps, joins or rejoins a cluster. Returns once this node is a member and serves its ports. Waits at most
     * five seconds for a leader; after that, the ports are served as soon as one is elected.
     *
     * @throws IOException if a directory or port cannot be used
     * @throws SettingException if settings conflict
     */
    public static ClusteredServer start(Settings settings) throws IOException {
        return start(settings, () -> false);
    }

    /**
     * Like {@link #start(Settings)}, but can be cancelled.
     *
     * @param stopped polled while waiting for other nodes; true aborts the start with an {@link IOException}
     */
    public static ClusteredServer start(Settings settings, BooleanSupplier stopped) throws IOException {
        OwnName.await(settings, stopped);
        int wanted = settings.get(ServerSetting.CLUSTER_SHARDS);
        var wantedLayout = new ClusterLayout(wanted, settings.get(ServerSetting.CLUSTER_REPLICAS));
        ClusterPlace place = ClusterPlace.of(settings, shard(settings, 0, wantedLayout));
        SettingsByShard.check(settings, wanted);
        if (ClusterNode.isNew(place.cluster()) && Files.exists(place.cluster().shardFolder())) {
            SettingsByShard.checkFolder(
                    place.settings(), wanted); // before a restored directory persists the wrong shard count
        }
        Optional<ServiceRegistration> registry = ServiceRegistration.of(place.settings());
        Rehearsal.run(place.settings());
        var server = new ClusteredServer(place, stopped);
        boolean belongs = false;
        try {
            ClusterLayout layout = server.add(place).layout();
            int count = layout.shards();
            SettingsByShard.check(settings, count);
            SettingsByShard.checkFolder(place.settings(), count);
            for (int number = 1; number < count; number++) {
                Settings own = SettingsByShard.of(place.settings(), number);
                NodeShard unused = server.add(ClusterPlace.of(own, shard(settings, number, layout)));
            }
            server.awaitLeaders();
            server.registration = registry.map(found -> found.add(server)).orElse(null);
            belongs = true;
            return server;
        } finally {
            if (!belongs) {
                server.close();
            }
        }
    }

    /** Waits for the shard leaders, so that clients are served as soon as this node reports ready. */
    private void awaitLeaders() {
        NanoClock clock = SystemNanoClock.INSTANCE;
        long endNs = clock.nanoTime() + LEADERS_NS_MAX;
        shards.forEach(shard -> shard.awaitLeader(endNs - clock.nanoTime()));
    }

    private static ShardPlace shard(Settings settings, int number, ClusterLayout layout) {
        return new ShardPlace(number, layout, settings.get(ServerSetting.CLUSTER_BALANCE_DELAY));
    }

    private NodeShard add(ClusterPlace shardPlace) throws IOException {
        var shard = new NodeShard(
                shardPlace,
                shards,
                () -> failure.isDone() || stopped.getAsBoolean(),
                failure::complete,
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE);
        shards.add(shard);
        shard.start();
        return shard;
    }

    /**
     * Inspects the data directory of a stopped node for forced recovery after a permanent loss of quorum.
     *
     * @param leaves whether to detach the log from the old cluster, so that it can bootstrap a new one
     * @throws IOException if the directory is not a cluster node's, is in use, or an I/O error occurs
     */
    public static NodeRescue rescue(Settings settings, Path data, boolean leaves) throws IOException {
        return NodeRescue.run(settings, data, leaves, SystemEpochClock.INSTANCE);
    }

    /** Returns the directory of each shard in a node's data directory, indexed by shard number. */
    public static List<Path> shardFolders(Path data) {
        List<Path> folders = new ArrayList<>(List.of(data));
        for (Path next = DataFolder.ofShard(data, 1);
                Files.exists(next);
                next = DataFolder.ofShard(data, folders.size())) {
            folders.add(next);
        }
        return folders;
    }

    /**
     * Signals that this node has stopped replicating and cannot recover. The process should then exit, so that its
     * supervisor notices.
     *
     * @return completes with the reason, on a thread that must not be blocked
     */
    public CompletionStage<String> failure() {
        return failure;
    }

    NodeShard shard(int number) {
        return shards.get(number);
    }

    public ClusterPlace place() {
        return place;
    }

    /** Returns the numbers of the shards that this node currently leads. */
    List<Integer> ledShards() {
        return IntStream.range(0, shards.size())
                .filter(number -> shards.get(number).isServedHere())
                .boxed()
                .toList();
    }

    /** Returns whether clients are served here, directly or by proxy. Matches {@code /health/ready}. */
    boolean isReady() {
        return shards.stream().anyMatch(NodeShard::isReady);
    }

    /** Transfers leadership, flushes the logs, and releases ports and directories. */
    @Override
    public void close() {
        Registration registered = registration;
        if (registered != null) {
            registered.close();
        }
        for (int i = shards.size() - 1; i >= 0; i--) {
            shards.get(i).close();
        }
    }
}
