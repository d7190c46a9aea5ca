package io.ternmq.server.settings;

import io.ternmq.backup.BackupSettings;
import io.ternmq.coordinator.transaction.TransactionLimits;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.kafka.KafkaSettings;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.server.schema.SchemaRegistrySettings;
import io.ternmq.web.SecretKeyFile;
import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all shards of a node share. They are converted and checked before anything is opened.
 *
 * @param memory the node's one budget, so a plan serves only one start
 * @param definitionsFile empty for none
 * @param proxyProtocolFrom the load balancers that may send a PROXY header
 * @param http null if HTTP is disabled
 * @param kafka null if Kafka is disabled
 * @param registration null without a service registry
 * @param schemas null without a schema registry
 */
public record NodePlan(
        Path dataDirectory,
        Exposure exposure,
        AccessPlan logins,
        SecretKeyFile keys,
        MemoryBudget memory,
        long reserveBytes,
        BackupSettings backups,
        String definitionsFile,
        long electionTimeoutMs,
        long orderLockMs,
        long offsetsRetentionMs,
        long initialRebalanceDelayMs,
        TransactionLimits kafkaTransactions,
        TrustedProxies proxyProtocolFrom,
        ShardPlan firstShard,
        GatewayPlan gateways,
        @Nullable HttpPlan http,
        @Nullable KafkaSettings kafka,
        @Nullable RegistrationPlan registration,
        @Nullable SchemaRegistrySettings schemas) {

    /** @throws SettingException if settings conflict, or one refers to a file or address that is unusable */
    public static NodePlan of(ServerConfig config) {
        BackupSettings backups = EngineSettings.backups(config);
        ShardPlan first = ShardPlan.of(0, config);
        return new NodePlan(
                Path.of(config.get(ServerSetting.DATA_DIR)),
                Exposure.of(config),
                AccessPlan.of(config),
                EngineSettings.secretKeys(config, true),
                EngineSettings.memory(config),
                config.get(ServerSetting.RESERVE_SIZE),
                backups,
                config.get(ServerSetting.DEFINITIONS),
                config.get(ServerSetting.CLUSTER_ELECTION_TIMEOUT),
                config.get(ServerSetting.ORDER_LOCK_TIME),
                config.get(ServerSetting.KAFKA_OFFSETS_RETENTION),
                config.get(ServerSetting.KAFKA_INITIAL_REBALANCE_DELAY),
                new TransactionLimits(
                        config.get(ServerSetting.KAFKA_TRANSACTION_TIMEOUT_MAX),
                        config.get(ServerSetting.KAFKA_TRANSACTIONAL_ID_RETENTION)),
                TrustedProxies.parse(config.get(ServerSetting.PROXY_PROTOCOL_FROM)),
                first,
                GatewayPlan.of(config),
                config.get(ServerSetting.HTTP_ENABLED)
                        ? HttpPlan.of(config, first.remoting().tls())
                        : null,
                KafkaPlan.of(config, first.remoting()),
                RegistrationPlan.of(config),
                SchemaRegistryPlan.of(config));
    }

    public AccessMode access() {
        return exposure.access();
    }

    public ProxyProtocol proxyProtocol(EpochClock clock) {
        return EngineSettings.proxyProtocol(proxyProtocolFrom, clock);
    }
}
