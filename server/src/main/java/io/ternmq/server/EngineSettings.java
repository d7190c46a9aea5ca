package io.ternmq.server;

import io.netty.util.internal.PlatformDependent;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.http.HttpSettings;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.log.LogSettings;
import io.ternmq.mqtt.MqttSettings;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.node.backup.BackupSettings;
import io.ternmq.node.pubsub.TopicRules;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.remoting.connection.RemotingLimits;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Rate;
import io.ternmq.shard.memory.MemoryBudget;
import io.ternmq.shard.transaction.TransactionSettings;
import io.ternmq.tls.ServerTls;
import io.ternmq.tls.TlsFiles;
import io.ternmq.web.SecretKeyFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Converts the server settings into each module's configuration. */
final class EngineSettings {

    private static final int MQTT_PORT = 1883;
    private static final int MQTT_TLS_PORT = 8883;

    private EngineSettings() {}

    /** @param newLogId the id to use if a new log is created */
    static ShardSettings shard(ServerConfig serverConfig, long newLogId) {
        ShardSettings shard = shard(serverConfig);
        LogSettings log = shard.log();
        // No zero-filling: producers wait for the Raft log, never for an fsync of this one.
        return shard.withLog(
                log.withSizes(log.segmentBytes(), 0, log.entryBytes()).withNewLogId(newLogId));
    }

    static ShardSettings shard(ServerConfig serverConfig) {
        ShardSettings.Flush flush = switch (serverConfig.get(ServerSetting.FLUSH)) {
            case SYNC -> ShardSettings.Flush.SYNC;
            case ASYNC -> ShardSettings.Flush.ASYNC;
        };
        ShardSettings shard = ShardSettings.of(log(serverConfig, flush), flush);
        int openMessagesMax = serverConfig.get(ServerSetting.OPEN_MESSAGES_MAX);
        return new ShardSettings(
                shard.log(),
                flush,
                serverConfig.get(ServerSetting.FLUSH_INTERVAL).intValue(),
                shard.mailboxCountMax(),
                shard.mailboxBytesMax(),
                transactions(serverConfig),
                serverConfig.get(ServerSetting.QUEUE_LOCK_TIME),
                openMessagesMax == 0 ? shard.openMessagesMax() : openMessagesMax,
                memory(serverConfig));
    }

    /** @throws SettingException if the settings contradict each other, or the destination is invalid */
    static BackupSettings backups(ServerConfig serverConfig) {
        try {
            return new BackupSettings(
                    serverConfig.get(ServerSetting.BACKUP_DESTINATION),
                    serverConfig.get(ServerSetting.BACKUP_INTERVAL),
                    serverConfig.get(ServerSetting.BACKUP_KEEP),
                    serverConfig.get(ServerSetting.BACKUP_RATE));
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(String.valueOf(invalid.getMessage()));
        }
    }

    /** @return a new budget; the shards of a node must share one */
    static MemoryBudget memory(ServerConfig serverConfig) {
        long sizeBytes = serverConfig.get(ServerSetting.MEMORY_BUDGET);
        MemoryBudget budget = sizeBytes == 0 ? MemoryBudget.ofHeap() : new MemoryBudget(sizeBytes);
        return budget.withDirectMemory(PlatformDependent.maxDirectMemory());
    }

    private static TransactionSettings transactions(ServerConfig serverConfig) {
        return new TransactionSettings(
                serverConfig.get(ServerSetting.TRANSACTION_TIMEOUT),
                serverConfig.get(ServerSetting.TRANSACTION_CHECK_INTERVAL),
                serverConfig.get(ServerSetting.TRANSACTION_CHECK_MAX),
                serverConfig.get(ServerSetting.TRANSACTION_UNDECIDED_MAX));
    }

    private static LogSettings log(ServerConfig serverConfig, ShardSettings.Flush flush) {
        LogSettings log = LogSettings.defaults();
        int segmentBytes = serverConfig.get(ServerSetting.SEGMENT_SIZE).intValue();
        long retentionBytes = serverConfig.get(ServerSetting.RETENTION_SIZE);
        var retentionPolicy = new LogSettings.RetentionPolicy(
                serverConfig.get(ServerSetting.RETENTION_TIME), retentionBytes == 0 ? Long.MAX_VALUE : retentionBytes);
        var checkpoint = new LogSettings.CheckpointInterval(
                serverConfig.get(ServerSetting.CHECKPOINT_SIZE), serverConfig.get(ServerSetting.CHECKPOINT_INTERVAL));
        // Zero-filling a segment ahead of the write position speeds up fsync. That is worth the extra writes only with
        // synchronous flush, where producers wait for fsync.
        int zeroFillAheadBytes =
                flush == ShardSettings.Flush.SYNC ? Math.min(log.zeroFillAheadBytes(), segmentBytes) : 0;
        return log.withSizes(segmentBytes, zeroFillAheadBytes, log.entryBytes())
                .withSpace(retentionPolicy, serverConfig.get(ServerSetting.RESERVE_SIZE))
                .withCheckpoint(checkpoint)
                .withScrub(serverConfig.get(ServerSetting.SCRUB_RATE).intValue());
    }

    /** @throws SettingException if the host does not resolve */
    static RemotingSettings remoting(ServerConfig serverConfig) {
        InetAddress listen = ListenAddress.of(serverConfig.get(ServerSetting.HOST));
        String advertise = serverConfig.get(ServerSetting.ADVERTISE);
        return RemotingSettings.of(
                        listen.getHostAddress(),
                        serverConfig.get(ServerSetting.NAME_SERVER_PORT),
                        serverConfig.get(ServerSetting.BROKER_PORT))
                .withAdvertisedHost(advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise)
                .withNames(serverConfig.get(ServerSetting.CLUSTER_NAME), serverConfig.get(ServerSetting.BROKER_NAME))
                .withTls(tls(serverConfig))
                .withLimits(limits(serverConfig));
    }

    /** @throws SettingException if the host does not resolve, or only one of certificate and key is set */
    static GrpcSettings grpc(ServerConfig serverConfig) {
        InetAddress listen = ListenAddress.of(serverConfig.get(ServerSetting.HOST));
        String advertise = serverConfig.get(ServerSetting.ADVERTISE);
        GrpcSettings defaults = GrpcSettings.of(listen.getHostAddress(), serverConfig.get(ServerSetting.GRPC_PORT));
        return new GrpcSettings(
                defaults.host(),
                defaults.port(),
                advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise,
                serverConfig.get(ServerSetting.BROKER_NAME),
                grpcTls(serverConfig),
                defaults.limits(),
                sendRate(serverConfig));
    }

    /**
     * @param brokerPort the advertised broker port; 0 if there is none
     * @param startedMs when the server started serving, in epoch milliseconds
     */
    static HttpSettings http(
            ServerConfig serverConfig,
            LiveSettings settings,
            ServerTls tls,
            int brokerPort,
            long startedMs,
            boolean mayFallBack) {
        InetAddress listen = ListenAddress.of(serverConfig.get(ServerSetting.HOST));
        String advertise = serverConfig.get(ServerSetting.ADVERTISE);
        String advertised = advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise;
        Set<String> names = new HashSet<>(List.of(serverConfig
                .get(ServerSetting.HTTP_HOST_NAMES)
                .toLowerCase(Locale.ROOT)
                .split(",")));
        names.add(advertised.toLowerCase(Locale.ROOT));
        NodeGateways.externalAddress(serverConfig)
                .ifPresent(address -> names.add(address.host().toLowerCase(Locale.ROOT)));
        NodeConfig.bootstrapNodes(serverConfig)
                .forEach(node -> names.add(node.host().toLowerCase(Locale.ROOT)));
        PortList ports = serverConfig.get(ServerSetting.HTTP_PORTS);
        return new HttpSettings(
                listen.getHostAddress(),
                NodeGateways.externalAddress(serverConfig).isPresent(),
                ports.ports(),
                mayFallBack && ports.allowsFallback(),
                names,
                TrustedProxies.parse(serverConfig.get(ServerSetting.HTTP_TRUSTED_PROXIES)),
                tls,
                Path.of(serverConfig.get(ServerSetting.DATA_DIR)),
                null,
                new ServerResource.Identity(
                        "TernMQ",
                        Version.current(),
                        serverConfig.get(ServerSetting.CLUSTER_NAME),
                        serverConfig.get(ServerSetting.BROKER_NAME),
                        brokerPort == 0 ? advertised : advertised + ":" + brokerPort,
                        Instant.ofEpochMilli(startedMs)),
                settings::views);
    }

    private static MqttConnectionLimits mqttConnections(ServerConfig serverConfig) {
        return new MqttConnectionLimits(
                serverConfig.get(ServerSetting.CONNECTIONS_MAX),
                Math.toIntExact(serverConfig.get(ServerSetting.MQTT_PACKET_SIZE_MAX)),
                Math.toIntExact(serverConfig.get(ServerSetting.MQTT_HEADER_SIZE_MAX)),
                serverConfig.get(ServerSetting.MQTT_CLIENT_ID_LENGTH_MAX),
                serverConfig.get(ServerSetting.MQTT_RECEIVE_MAX),
                serverConfig.get(ServerSetting.MQTT_IN_FLIGHT_MAX),
                (int) TimeUnit.MILLISECONDS.toSeconds(serverConfig.get(ServerSetting.MQTT_KEEP_ALIVE_MAX)),
                serverConfig.get(ServerSetting.STALL_TIMEOUT),
                serverConfig.get(ServerSetting.MQTT_CONNECT_TIMEOUT),
                serverConfig.get(ServerSetting.MQTT_TOPIC_ALIASES_MAX),
                serverConfig.get(ServerSetting.MQTT_OUTBOUND_ALIASES_MAX),
                serverConfig.get(ServerSetting.MQTT_WILL_GRACE),
                serverConfig.get(ServerSetting.MQTT_SYS_INTERVAL),
                serverConfig.get(ServerSetting.MQTT_TOPIC_LEVELS_MAX),
                Math.toIntExact(serverConfig.get(ServerSetting.MQTT_PROPERTIES_SIZE_MAX)),
                serverConfig.get(ServerSetting.MQTT_WILLS_SIZE_MAX));
    }

    static MqttSettings mqtt(ServerConfig serverConfig, ServerTls tls) {
        PortList configured = serverConfig.get(ServerSetting.MQTT_PORTS);
        boolean isDefault = configured.allowsFallback() && configured.ports().equals(List.of(MQTT_PORT));
        boolean hasCertificate =
                !serverConfig.get(ServerSetting.TLS_CERTIFICATE).isEmpty();
        SessionLimits limits = SessionLimits.DEFAULT;
        return new MqttSettings(
                ListenAddress.of(serverConfig.get(ServerSetting.HOST)).getHostAddress(),
                NodeGateways.isExposed(serverConfig),
                isDefault && hasCertificate ? List.of(MQTT_PORT, MQTT_TLS_PORT) : configured.ports(),
                configured.allowsFallback(),
                tls,
                mqttConnections(serverConfig),
                new SessionLimits(
                        TimeUnit.MILLISECONDS.toSeconds(serverConfig.get(ServerSetting.MQTT_SESSION_EXPIRY_MAX)),
                        serverConfig.get(ServerSetting.MQTT_SESSION_MESSAGES_MAX),
                        serverConfig.get(ServerSetting.MQTT_SUBSCRIPTIONS_MAX),
                        serverConfig.get(ServerSetting.MQTT_FILTERS_LENGTH_MAX),
                        serverConfig.get(ServerSetting.MQTT_SESSIONS_MAX),
                        serverConfig.get(ServerSetting.MQTT_RETAINED_MAX),
                        limits.memoryBytesMax(),
                        limits.residentBytesMax()),
                new TopicRules(
                        serverConfig.get(ServerSetting.MQTT_TOPIC_MAP),
                        serverConfig.get(ServerSetting.MQTT_TOPICS_MAX)));
    }

    /** @throws SettingException if the key file exists but contains no valid key */
    static SecretKeyFile secretKeys(ServerConfig serverConfig) {
        String file = serverConfig.get(ServerSetting.ACCESS_KEY_FILE);
        var keys = new SecretKeyFile(
                file.isEmpty()
                        ? DataDirectory.secretKey(Path.of(serverConfig.get(ServerSetting.DATA_DIR)))
                        : Path.of(file));
        try {
            byte[] unused = keys.find();
            return keys;
        } catch (IllegalStateException | UncheckedIOException unusable) {
            throw new SettingException(ServerSetting.ACCESS_KEY_FILE.key() + ": " + unusable.getMessage());
        }
    }

    /** @throws SettingException if only one of certificate and key is set, or they are unusable */
    private static ServerTls tls(ServerConfig serverConfig) {
        return tls(serverConfig, ServerSetting.TLS_CERTIFICATE, ServerSetting.TLS_KEY);
    }

    private static ServerTls grpcTls(ServerConfig serverConfig) {
        boolean hasOwn = !serverConfig.get(ServerSetting.GRPC_CERTIFICATE).isEmpty()
                || !serverConfig.get(ServerSetting.GRPC_KEY).isEmpty();
        return hasOwn ? tls(serverConfig, ServerSetting.GRPC_CERTIFICATE, ServerSetting.GRPC_KEY) : tls(serverConfig);
    }

    private static ServerTls tls(
            ServerConfig serverConfig, Setting<String> certificateSetting, Setting<String> keySetting) {
        String certificate = serverConfig.get(certificateSetting);
        String key = serverConfig.get(keySetting);
        String authorities = serverConfig.get(ServerSetting.TLS_CLIENT_AUTHORITIES);
        if (certificate.isEmpty() != key.isEmpty()) {
            Setting<String> missing = certificate.isEmpty() ? certificateSetting : keySetting;
            throw new SettingException(
                    missing.key() + ": '' (expected: a file path, since certificate and key must be set together)");
        }
        if (certificate.isEmpty() && !authorities.isEmpty()) {
            throw new SettingException(
                    certificateSetting.key() + ": '' (expected: a file path, since tls.client-authorities is set)");
        }
        Optional<TlsFiles> files = certificate.isEmpty()
                ? Optional.empty()
                : Optional.of(new TlsFiles(
                        Path.of(certificate),
                        Path.of(key),
                        authorities.isEmpty() ? Optional.empty() : Optional.of(Path.of(authorities))));
        try {
            return new ServerTls(files, serverConfig.get(ServerSetting.TLS_REQUIRED));
        } catch (IllegalArgumentException e) {
            throw new SettingException(certificateSetting.key() + ", " + keySetting.key() + ": " + e.getMessage());
        }
    }

    static CreationRules creation(ServerConfig serverConfig) {
        return new CreationRules(
                serverConfig.get(ServerSetting.CREATE_TOPICS), serverConfig.get(ServerSetting.CREATE_GROUPS));
    }

    static RemotingLimits limits(ServerConfig serverConfig) {
        RemotingLimits defaults = RemotingLimits.DEFAULT;
        return new RemotingLimits(
                defaults.wire(),
                serverConfig.get(ServerSetting.CONNECTIONS_MAX),
                serverConfig.get(ServerSetting.REQUESTS_MAX),
                serverConfig.get(ServerSetting.WAITING_PULLS_MAX),
                serverConfig.get(ServerSetting.IN_FLIGHT_SIZE),
                serverConfig.get(ServerSetting.UNPARSED_SIZE),
                defaults.outboundBytesMax(),
                defaults.writeHighBytes(),
                defaults.writeLowBytes(),
                serverConfig.get(ServerSetting.STALL_TIMEOUT),
                serverConfig.get(ServerSetting.IDLE_TIMEOUT),
                sendRate(serverConfig));
    }

    static Rate sendRate(ServerConfig serverConfig) {
        return new Rate(serverConfig.get(ServerSetting.SEND_RATE), serverConfig.get(ServerSetting.SEND_BYTE_RATE));
    }
}
