package io.ternmq.server.settings;

import io.netty.util.internal.PlatformDependent;
import io.ternmq.backup.BackupSettings;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.log.LogSettings;
import io.ternmq.mqtt.MqttSettings;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.FleetSettings;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.Rate;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.pubsub.TopicRules;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.remoting.connection.RemotingLimits;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.transaction.TransactionSettings;
import io.ternmq.tls.ServerTls;
import io.ternmq.web.SecretKeyFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.slf4j.LoggerFactory;

/** Converts the server settings into each module's configuration. */
public final class EngineSettings {

    private static final int MQTT_PORT = 1883;
    private static final int MQTT_TLS_PORT = 8883;
    private static final long CONTINUOUS_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);
    private static final int CONTINUOUS_KEEP = 48;

    private EngineSettings() {}

    public static ShardSettings shard(ServerConfig config) {
        ShardSettings.Flush flush = switch (config.get(ServerSetting.FLUSH)) {
            case SYNC -> ShardSettings.Flush.SYNC;
            case ASYNC -> ShardSettings.Flush.ASYNC;
        };
        ShardSettings shard = ShardSettings.of(log(config, flush), flush);
        int openMessagesMax = config.get(ServerSetting.OPEN_MESSAGES_MAX);
        return new ShardSettings(
                shard.log(),
                flush,
                config.get(ServerSetting.FLUSH_INTERVAL).intValue(),
                shard.mailboxCountMax(),
                shard.mailboxBytesMax(),
                transactions(config),
                config.get(ServerSetting.QUEUE_LOCK_TIME),
                openMessagesMax == 0 ? shard.openMessagesMax() : openMessagesMax,
                memory(config),
                FeatureLevel.of(config.get(ServerSetting.FEATURE_LEVEL)));
    }

    /** @throws SettingException if the settings contradict each other, or the destination is invalid */
    static BackupSettings backups(ServerConfig config) {
        boolean isContinuous = config.get(ServerSetting.BACKUP_CONTINUOUS);
        try {
            return new BackupSettings(
                    config.get(ServerSetting.BACKUP_DESTINATION),
                    backupIntervalMs(config),
                    isContinuous && !config.isSet(ServerSetting.BACKUP_KEEP)
                            ? CONTINUOUS_KEEP
                            : config.get(ServerSetting.BACKUP_KEEP),
                    config.get(ServerSetting.BACKUP_RATE),
                    isContinuous);
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(String.valueOf(invalid.getMessage()));
        }
    }

    private static long backupIntervalMs(ServerConfig config) {
        return config.get(ServerSetting.BACKUP_CONTINUOUS) && !config.isSet(ServerSetting.BACKUP_INTERVAL)
                ? CONTINUOUS_INTERVAL_MS
                : config.get(ServerSetting.BACKUP_INTERVAL);
    }

    /** @return a new budget; the shards of a node must share one */
    static MemoryBudget memory(ServerConfig config) {
        long sizeBytes = config.get(ServerSetting.MEMORY_BUDGET);
        MemoryBudget budget = sizeBytes == 0 ? MemoryBudget.ofHeap() : new MemoryBudget(sizeBytes);
        return budget.withDirectMemory(PlatformDependent.maxDirectMemory());
    }

    static TopicRetention audit(ServerConfig config) {
        return new TopicRetention(
                config.get(ServerSetting.AUDIT_RETENTION_TIME), false, config.get(ServerSetting.AUDIT_RETENTION_SIZE));
    }

    private static TransactionSettings transactions(ServerConfig config) {
        return new TransactionSettings(
                config.get(ServerSetting.TRANSACTION_TIMEOUT),
                config.get(ServerSetting.TRANSACTION_CHECK_INTERVAL),
                config.get(ServerSetting.TRANSACTION_CHECK_MAX),
                config.get(ServerSetting.TRANSACTION_UNDECIDED_MAX),
                !config.isSet(ServerSetting.TRANSACTION_CHECK_MAX));
    }

    private static LogSettings log(ServerConfig config, ShardSettings.Flush flush) {
        LogSettings log = LogSettings.defaults();
        int segmentBytes = config.get(ServerSetting.SEGMENT_SIZE).intValue();
        long retentionBytes = config.get(ServerSetting.RETENTION_SIZE);
        long retentionMs = config.get(ServerSetting.RETENTION_TIME);
        long graceMs = config.get(ServerSetting.BACKUP_GRACE);
        var retentionPolicy = new LogSettings.RetentionPolicy(
                retentionMs,
                retentionBytes == 0 ? Long.MAX_VALUE : retentionBytes,
                config.isSet(ServerSetting.BACKUP_GRACE) ? graceMs : Math.min(graceMs, retentionMs),
                backupIntervalMs(config) > 0,
                config.get(ServerSetting.ERASURE_TIME));
        var checkpoint = new LogSettings.CheckpointInterval(
                config.get(ServerSetting.CHECKPOINT_SIZE), config.get(ServerSetting.CHECKPOINT_INTERVAL));
        // Zero-filling a segment ahead of the write position speeds up fsync. That is worth the extra writes only with
        // synchronous flush, where producers wait for fsync.
        int zeroFillAheadBytes =
                flush == ShardSettings.Flush.SYNC ? Math.min(log.zeroFillAheadBytes(), segmentBytes) : 0;
        return log.withSizes(segmentBytes, zeroFillAheadBytes, log.entryBytes())
                .withSpace(retentionPolicy, config.get(ServerSetting.RESERVE_SIZE))
                .withBodyBytesMax(MessageSizePlan.bodyBytesMax(config))
                .withCheckpoint(checkpoint)
                .withScrub(config.get(ServerSetting.SCRUB_RATE).intValue());
    }

    /** @throws SettingException if the host does not resolve */
    static RemotingSettings remoting(ServerConfig config) {

        return new RemotingSettings(
                listenHost(config),
                config.get(ServerSetting.NAME_SERVER_PORT),
                config.get(ServerSetting.BROKER_PORT),
                advertisedHost(config),
                config.get(ServerSetting.CLUSTER_NAME),
                config.get(ServerSetting.BROKER_NAME),
                tls(config).withClientAuth(config.get(ServerSetting.TLS_REMOTING_CLIENT_AUTH)),
                limits(config));
    }

    /** @throws SettingException if the host does not resolve, or only one of certificate and key is set */
    static GrpcSettings grpc(ServerConfig config) {

        GrpcSettings defaults = GrpcSettings.of(listenHost(config), config.get(ServerSetting.GRPC_PORT));
        return new GrpcSettings(
                defaults.host(),
                defaults.port(),
                advertisedHost(config),
                config.get(ServerSetting.BROKER_NAME),
                grpcTls(config).withClientAuth(config.get(ServerSetting.TLS_GRPC_CLIENT_AUTH)),
                defaults.limits().withStalledMs(config.get(ServerSetting.STALL_TIMEOUT)),
                sendRate(config));
    }

    static ProxyProtocol proxyProtocol(TrustedProxies proxies, EpochClock clock) {
        var warnings = new RateLimitedLog(LoggerFactory.getLogger(ProxyProtocol.class), clock);
        return new ProxyProtocol(
                address -> proxies.trusts(HostAddress.of(address)), line -> warnings.warn("header", line));
    }

    static Optional<HostPort> externalKafkaAddress(ServerConfig config) {
        return HostPort.parse(config.get(ServerSetting.EXTERNAL_KAFKA_ADDRESS));
    }

    static Optional<HostPort> externalAddress(ServerConfig config) {
        return HostPort.parse(config.get(ServerSetting.EXTERNAL_ADDRESS));
    }

    static String listenHost(ServerConfig config) {
        return ListenAddress.of(config.get(ServerSetting.HOST)).getHostAddress();
    }

    static String advertisedHost(ServerConfig config) {
        String advertise = config.get(ServerSetting.ADVERTISE);
        return advertise.isEmpty()
                ? ListenAddress.advertised(ListenAddress.of(config.get(ServerSetting.HOST)))
                : advertise;
    }

    private static MqttConnectionLimits mqttConnections(ServerConfig config) {
        MessageSizePlan.requireMemory(config);
        return new MqttConnectionLimits(
                config.get(ServerSetting.CONNECTIONS_MAX),
                Math.toIntExact(config.get(ServerSetting.MQTT_PACKET_SIZE_MAX)),
                Math.toIntExact(config.get(ServerSetting.MQTT_HEADER_SIZE_MAX)),
                config.get(ServerSetting.MQTT_CLIENT_ID_LENGTH_MAX),
                config.get(ServerSetting.MQTT_RECEIVE_MAX),
                config.get(ServerSetting.MQTT_IN_FLIGHT_MAX),
                (int) TimeUnit.MILLISECONDS.toSeconds(config.get(ServerSetting.MQTT_KEEP_ALIVE_MAX)),
                config.get(ServerSetting.STALL_TIMEOUT),
                config.get(ServerSetting.MQTT_CONNECT_TIMEOUT),
                config.get(ServerSetting.MQTT_TOPIC_ALIASES_MAX),
                config.get(ServerSetting.MQTT_OUTBOUND_ALIASES_MAX),
                config.get(ServerSetting.MQTT_WILL_GRACE),
                config.get(ServerSetting.MQTT_SYS_INTERVAL),
                config.get(ServerSetting.MQTT_TOPIC_LEVELS_MAX),
                Math.toIntExact(config.get(ServerSetting.MQTT_PROPERTIES_SIZE_MAX)),
                config.get(ServerSetting.MQTT_WILLS_SIZE_MAX));
    }

    static MqttSettings mqtt(ServerConfig config, ServerTls tls) {
        PortList configured = config.get(ServerSetting.MQTT_PORTS);
        boolean isDefault = configured.allowsFallback() && configured.ports().equals(List.of(MQTT_PORT));
        boolean hasCertificate = !config.get(ServerSetting.TLS_CERTIFICATE).isEmpty();
        SessionLimits limits = SessionLimits.DEFAULT;
        long expiryMsMax = config.get(ServerSetting.MQTT_SESSION_EXPIRY_MAX);
        int messagesMax = config.get(ServerSetting.MQTT_SESSION_MESSAGES_MAX);
        return new MqttSettings(
                listenHost(config),
                isDefault && hasCertificate ? List.of(MQTT_PORT, MQTT_TLS_PORT) : configured.ports(),
                configured.allowsFallback(),
                tls.withClientAuth(config.get(ServerSetting.TLS_MQTT_CLIENT_AUTH)),
                mqttConnections(config),
                new SessionLimits(
                        expiryMsMax == 0 ? SessionLimits.NEVER : TimeUnit.MILLISECONDS.toSeconds(expiryMsMax),
                        messagesMax == 0 ? SessionLimits.UNLIMITED : messagesMax,
                        config.get(ServerSetting.MQTT_SUBSCRIPTIONS_MAX),
                        config.get(ServerSetting.MQTT_FILTERS_LENGTH_MAX),
                        config.get(ServerSetting.MQTT_SESSIONS_MAX),
                        config.get(ServerSetting.MQTT_RETAINED_MAX),
                        limits.memoryBytesMax(),
                        limits.residentBytesMax()),
                new TopicRules(config.get(ServerSetting.MQTT_TOPIC_MAP), config.get(ServerSetting.MQTT_TOPICS_MAX)),
                new FleetSettings(
                        config.get(ServerSetting.MQTT_RECORD_USER),
                        config.get(ServerSetting.MQTT_CLIENT_ID_AS_KEY),
                        config.get(ServerSetting.MQTT_BIND_CLIENT_IDS),
                        config.get(ServerSetting.MQTT_DROP_FORBIDDEN),
                        config.get(ServerSetting.MQTT_RETAIN_FILTERS)));
    }

    /** @throws SettingException if the key file exists but contains no valid key */
    static SecretKeyFile secretKeys(ServerConfig config, boolean isPolled) {
        String file = config.get(ServerSetting.ACCESS_KEY_FILE);
        var keys = new SecretKeyFile(
                file.isEmpty() ? DataDirectory.secretKey(Path.of(config.get(ServerSetting.DATA_DIR))) : Path.of(file),
                isPolled);
        try {
            var _ = keys.find();
            return keys;
        } catch (IllegalStateException | UncheckedIOException unusable) {
            throw new SettingException(ServerSetting.ACCESS_KEY_FILE.key() + ": " + unusable.getMessage());
        }
    }

    /** @throws SettingException if only one of certificate and key is set, or they are unusable */
    private static ServerTls tls(ServerConfig config) {
        return tls(config, ServerSetting.TLS_CERTIFICATE, ServerSetting.TLS_KEY);
    }

    private static ServerTls grpcTls(ServerConfig config) {
        boolean hasOwn = !config.get(ServerSetting.GRPC_CERTIFICATE).isEmpty()
                || !config.get(ServerSetting.GRPC_KEY).isEmpty();
        return hasOwn ? tls(config, ServerSetting.GRPC_CERTIFICATE, ServerSetting.GRPC_KEY) : tls(config);
    }

    private static ServerTls tls(ServerConfig config, Setting<String> certificateSetting, Setting<String> keySetting) {
        String certificate = config.get(certificateSetting);
        String key = config.get(keySetting);
        String authorities = config.get(ServerSetting.TLS_CLIENT_AUTHORITIES);
        if (certificate.isEmpty() != key.isEmpty()) {
            Setting<String> missing = certificate.isEmpty() ? certificateSetting : keySetting;
            throw new SettingException(
                    missing.key() + ": '' (expected: a file path, since certificate and key must be set together)");
        }
        if (certificate.isEmpty() && !authorities.isEmpty()) {
            throw new SettingException(
                    certificateSetting.key() + ": '' (expected: a file path, since tls.client-authorities is set)");
        }
        try {
            return new ServerTls(
                    certificate.isEmpty()
                            ? Optional.empty()
                            : Optional.of(Certificates.forClients(config, certificateSetting, keySetting)),
                    config.get(ServerSetting.TLS_REQUIRED));
        } catch (IllegalArgumentException e) {
            throw new SettingException(certificateSetting.key() + ", " + keySetting.key() + ": " + e.getMessage());
        }
    }

    static RemotingLimits limits(ServerConfig config) {
        RemotingLimits defaults = RemotingLimits.DEFAULT;
        return new RemotingLimits(
                defaults.wire(),
                config.get(ServerSetting.CONNECTIONS_MAX),
                config.get(ServerSetting.REQUESTS_MAX),
                config.get(ServerSetting.WAITING_PULLS_MAX),
                config.get(ServerSetting.IN_FLIGHT_SIZE),
                config.get(ServerSetting.UNPARSED_SIZE),
                defaults.outboundBytesMax(),
                defaults.writeHighBytes(),
                defaults.writeLowBytes(),
                config.get(ServerSetting.STALL_TIMEOUT),
                config.get(ServerSetting.IDLE_TIMEOUT),
                sendRate(config));
    }

    static Rate sendRate(ServerConfig config) {
        return new Rate(config.get(ServerSetting.SEND_RATE), config.get(ServerSetting.SEND_BYTE_RATE));
    }
}
