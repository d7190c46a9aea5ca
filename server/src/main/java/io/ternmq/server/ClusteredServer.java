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
 * A server that is a node of a cluster. It has all shards of the cluster or some, leads some of them, and answers clients for the others by
 * relaying them to the nodes that do.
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
     * Begins a cluster, joins one, or goes on in it. Returns when this node belongs to it and its ports answer; without a leader after
     * five seconds, and then they answer as soon as a node leads.
     *
     * @throws IOException when a folder or port cannot be used
     * @throws SettingException when settings do not fit together
     */
    public static ClusteredServer start(Settings settings) throws IOException {
        return start(settings, () -> false);
    }

    /**
     * As {@link #start(Settings)}.
     *
     * @param stopped asked while this node waits for others; true lets the start end with an {@link IOException}
     */
    public static ClusteredServer start(Settings settings, BooleanSupplier stopped) throws IOException {
        OwnName.await(settings, stopped);
        int wanted = settings.get(ServerSetting.CLUSTER_SHARDS);
        var wantedLayout = new ClusterLayout(wanted, settings.get(ServerSetting.CLUSTER_REPLICAS));
        ClusterPlace place = ClusterPlace.of(settings, shard(settings, 0, wantedLayout));
        SettingsByShard.check(settings, wanted);
        if (ClusterNode.isNew(place.cluster()) && Files.exists(place.cluster().shardFolder())) {
            SettingsByShard.checkFolder(
                    place.settings(), wanted); // before a restored directory stores the wrong number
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

    /** So that clients are answered once this node says that it is ready. */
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
     * Looks at the data folder of a stopped node, on the day on which most of its cluster is lost.
     *
     * @param leaves whether its log shall begin a new cluster
     * @throws IOException when it is none of a cluster's node, is in use, or the disk fails
     */
    public static NodeRescue rescue(Settings settings, Path data, boolean leaves) throws IOException {
        return NodeRescue.run(settings, data, leaves, SystemEpochClock.INSTANCE);
    }

    /** @return the folder of each shard that a node's data folder has, by number */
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
     * Tells when this node has stopped replicating and cannot recover. The process should then exit, so that its supervisor notices.
     *
     * @return completes with the reason, on a thread that must not be blocked
     */
    public CompletionStage<String> failure() {
        return failure;
    }

    /** @return the shard of that number */
    NodeShard shard(int number) {
        return shards.get(number);
    }

    /** @return where clients and nodes reach this one, and what it runs with */
    public ClusterPlace place() {
        return place;
    }

    /** @return the shards that this node leads now, by number */
    List<Integer> ledShards() {
        return IntStream.range(0, shards.size())
                .filter(number -> shards.get(number).isServedHere())
                .boxed()
                .toList();
    }

    /** @return whether clients are answered here, by this node or the one that leads; {@code /health/ready} says the same */
    boolean isReady() {
        return shards.stream().anyMatch(NodeShard::isReady);
    }

    /** Hands over where this node leads, stores what it has, and frees ports and folders. */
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
