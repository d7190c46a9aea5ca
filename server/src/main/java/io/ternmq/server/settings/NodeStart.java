package io.ternmq.server.settings;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.log.DataFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The start of a cluster node, as its settings and its data directory determine it.
 *
 * @param config the configuration of the metadata shard
 * @param stored null if the data directory belongs to no cluster yet
 */
public record NodeStart(
        NodeConfig config, NodePlan plan, @Nullable StoredNode stored) {
    /**
     * Compares the settings with the data directory, and waits for DNS. Writes nothing.
     *
     * @param stopped polled while waiting; true aborts with an {@link IOException}
     * @throws SettingException if settings conflict with each other or with the directory
     */
    public static NodeStart of(ServerConfig given, BooleanSupplier stopped) throws IOException {
        return plan(given, settings -> AdvertisedHostResolver.await(settings, stopped));
    }

    /** Like {@link #of}, but does not wait for DNS. */
    public static NodeStart check(ServerConfig given) throws IOException {
        return plan(given, AdvertisedHostResolver::check);
    }

    @FunctionalInterface
    private interface Resolver {
        void resolve(ServerConfig settings) throws IOException;
    }

    private static NodeStart plan(ServerConfig given, Resolver resolver) throws IOException {
        if (given.get(ServerSetting.SHARDS) > 1) {
            throw new SettingException(ServerSetting.SHARDS.key() + ": " + given.get(ServerSetting.SHARDS)
                    + " (expected: 1 in a cluster, whose shards are set by " + ServerSetting.CLUSTER_SHARDS.key()
                    + ")");
        }
        Path data = Path.of(given.get(ServerSetting.DATA_DIR));
        DataFormat.check(data);
        StoredNode stored = StoredNode.read(data);
        ServerConfig settings = stored == null ? given : stored.applyTo(given);
        resolver.resolve(settings);
        int shards = Math.max(
                stored == null ? settings.get(ServerSetting.CLUSTER_SHARDS) : stored.shardCount(),
                DataDirectory.shards(data).size());
        var layout = new ClusterLayout(shards, settings.get(ServerSetting.CLUSTER_REPLICAS));
        var first = new ShardSpec(0, layout, settings.get(ServerSetting.CLUSTER_BALANCE_DELAY));
        NodeConfig config = NodeConfig.of(settings, first, stored);
        SettingsByShard.check(settings, shards);
        NodePlan plan = NodePlan.of(config.settings());
        NodeTls.requireCredentials(settings);
        plan.exposure().requireUsersForData(data);
        return new NodeStart(config, plan, stored);
    }
}
