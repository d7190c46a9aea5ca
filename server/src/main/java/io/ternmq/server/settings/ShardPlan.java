package io.ternmq.server.settings;

import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.log.LogSettings;
import io.ternmq.mqtt.MqttSettings;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.shard.ShardSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one shard on this node.
 *
 * @param logDirectory holds the commit log
 * @param storage as configured, without the stored settings; see {@link LiveLimits}
 * @param grpc valid even if gRPC is disabled
 * @param mqtt null unless this shard serves MQTT
 */
public record ShardPlan(
        int number,
        Path logDirectory,
        ShardSettings storage,
        boolean acceptsDamage,
        CreationRules creation,
        TemporaryGroups temporaryGroups,
        RemotingSettings remoting,
        boolean isGrpcEnabled,
        GrpcSettings grpc,
        @Nullable MqttSettings mqtt,
        TopicRetention audit) {

    /** @throws SettingException if a setting refers to a file or address that is missing or unusable */
    static ShardPlan of(int number, ServerConfig config) {
        RemotingSettings remoting = EngineSettings.remoting(config);
        return new ShardPlan(
                number,
                DataDirectory.shard(Path.of(config.get(ServerSetting.DATA_DIR))),
                EngineSettings.shard(config),
                config.get(ServerSetting.ACCEPT_DAMAGE),
                new CreationRules(config.get(ServerSetting.CREATE_TOPICS), config.get(ServerSetting.CREATE_GROUPS)),
                new TemporaryGroups(
                        config.get(ServerSetting.TEMPORARY_GROUP_NAMES),
                        config.get(ServerSetting.TEMPORARY_GROUP_TIMEOUT)),
                remoting,
                config.get(ServerSetting.GRPC_ENABLED),
                EngineSettings.grpc(config),
                config.get(ServerSetting.MQTT_ENABLED) ? EngineSettings.mqtt(config, remoting.tls()) : null,
                EngineSettings.audit(config));
    }

    /**
     * Returns the storage settings of a replica in a cluster.
     *
     * @param newLogId the id to use if a new log is created
     */
    public ShardSettings replicaStorage(long newLogId) {
        LogSettings log = storage.log();
        // No zero-filling to speed up fsync: in a cluster, producers wait only for the Raft log's fsync.
        return storage.withLog(
                log.withSizes(log.segmentBytes(), 0, log.entryBytes()).withNewLogId(newLogId));
    }
}
