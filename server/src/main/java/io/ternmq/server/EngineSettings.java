package io.ternmq.server;

import io.netty.util.internal.PlatformDependent;
import io.ternmq.broker.ShardSettings;
import io.ternmq.broker.access.CreationRules;
import io.ternmq.broker.catalog.Rate;
import io.ternmq.broker.memory.MemoryBudget;
import io.ternmq.broker.send.SendTerms;
import io.ternmq.broker.transaction.TransactionSettings;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.http.HttpSettings;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.guard.TrustedProxies;
import io.ternmq.http.shards.ClusterShards;
import io.ternmq.log.LogSettings;
import io.ternmq.mqtt.MqttSettings;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.remoting.connection.ConnectionLimits;
import io.ternmq.tls.ServerTls;
import io.ternmq.tls.TlsFiles;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
    static ShardSettings shard(Settings settings, long newLogId) {
        ShardSettings shard = shard(settings);
        return shard.withLog(shard.log().withNewLogId(newLogId));
    }

    static ShardSettings shard(Settings settings) {
        ShardSettings.Flush flush = switch (settings.get(ServerSetting.FLUSH)) {
            case SYNC -> ShardSettings.Flush.SYNC;
            case ASYNC -> ShardSettings.Flush.ASYNC;
        };
        ShardSettings shard = ShardSettings.of(log(settings, flush), flush);
        int openMessagesMax = settings.get(ServerSetting.OPEN_MESSAGES_MAX);
        return new ShardSettings(
                shard.log(),
                flush,
                settings.get(ServerSetting.FLUSH_INTERVAL).intValue(),
                shard.mailboxCountMax(),
                shard.mailboxBytesMax(),
                transactions(settings),
                settings.get(ServerSetting.QUEUE_LOCK_TIME),
                openMessagesMax == 0 ? shard.openMessagesMax() : openMessagesMax,
                memory(settings));
    }

    /** @return a new budget; the shards of a node must share one */
    static MemoryBudget memory(Settings settings) {
        long sizeBytes = settings.get(ServerSetting.MEMORY_BUDGET);
        MemoryBudget budget = sizeBytes == 0 ? MemoryBudget.ofHeap() : new MemoryBudget(sizeBytes);
        return budget.withDirectMemory(PlatformDependent.maxDirectMemory());
    }

    private static TransactionSettings transactions(Settings settings) {
        return new TransactionSettings(
                settings.get(ServerSetting.TRANSACTION_TIMEOUT),
                settings.get(ServerSetting.TRANSACTION_CHECK_INTERVAL),
                settings.get(ServerSetting.TRANSACTION_CHECK_MAX),
                settings.get(ServerSetting.TRANSACTION_UNDECIDED_MAX));
    }

    private static LogSettings log(Settings settings, ShardSettings.Flush flush) {
        LogSettings log = LogSettings.defaults();
        int segmentBytes = settings.get(ServerSetting.SEGMENT_SIZE).intValue();
        long retentionBytes = settings.get(ServerSetting.RETENTION_SIZE);
        var retain = new LogSettings.Retain(
                settings.get(ServerSetting.RETENTION_TIME), retentionBytes == 0 ? Long.MAX_VALUE : retentionBytes);
        var checkpoint = new LogSettings.CheckpointEvery(
                settings.get(ServerSetting.CHECKPOINT_SIZE), settings.get(ServerSetting.CHECKPOINT_INTERVAL));
        // zero-filling ahead speeds up fsync, which only pays off when producers wait for it
        int zeroFillAheadBytes =
                flush == ShardSettings.Flush.SYNC ? Math.min(log.zeroFillAheadBytes(), segmentBytes) : 0;
        return log.withSizes(segmentBytes, zeroFillAheadBytes, log.entryBytes())
                .withSpace(retain, settings.get(ServerSetting.RESERVE_SIZE))
                .withCheckpoint(checkpoint)
                .withScrub(settings.get(ServerSetting.SCRUB_RATE).intValue());
    }

    /** @throws SettingException if the host does not resolve */
    static RemotingSettings remoting(Settings settings) {
        InetAddress listen = ListenAddress.of(settings.get(ServerSetting.HOST));
        String advertise = settings.get(ServerSetting.ADVERTISE);
        return RemotingSettings.of(
                        listen.getHostAddress(),
                        settings.get(ServerSetting.NAME_SERVER_PORT),
                        settings.get(ServerSetting.BROKER_PORT))
                .withAdvertisedHost(advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise)
                .withNames(settings.get(ServerSetting.CLUSTER_NAME), settings.get(ServerSetting.BROKER_NAME))
                .withCreation(creation(settings))
                .withTls(tls(settings))
                .withLimits(limits(settings));
    }

    /** @throws SettingException if the host does not resolve, or only one of certificate and key is set */
    static GrpcSettings grpc(Settings settings) {
        InetAddress listen = ListenAddress.of(settings.get(ServerSetting.HOST));
        String advertise = settings.get(ServerSetting.ADVERTISE);
        GrpcSettings defaults = GrpcSettings.of(listen.getHostAddress(), settings.get(ServerSetting.GRPC_PORT));
        return new GrpcSettings(
                defaults.host(),
                defaults.port(),
                advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise,
                settings.get(ServerSetting.BROKER_NAME),
                creation(settings),
                grpcTls(settings),
                defaults.limits(),
                sendRate(settings));
    }

    /**
     * @param brokerPort the advertised broker port
     * @param startedMs when the server started serving, in epoch milliseconds
     */
    static HttpSettings http(Settings settings, ServerTls tls, int brokerPort, long startedMs, ClusterShards shards) {
        InetAddress listen = ListenAddress.of(settings.get(ServerSetting.HOST));
        String advertise = settings.get(ServerSetting.ADVERTISE);
        String advertised = advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise;
        Set<String> names = new HashSet<>(List.of(settings.get(ServerSetting.HTTP_HOST_NAMES)
                .toLowerCase(Locale.ROOT)
                .split(",")));
        names.add(advertised.toLowerCase(Locale.ROOT));
        ClusterPlace.firstNodes(settings).forEach(node -> names.add(node.host().toLowerCase(Locale.ROOT)));
        PortList ports = settings.get(ServerSetting.HTTP_PORTS);
        return new HttpSettings(
                listen.getHostAddress(),
                ports.ports(),
                ports.yields(),
                names,
                TrustedProxies.parse(settings.get(ServerSetting.HTTP_TRUSTED_PROXIES)),
                tls,
                Path.of(settings.get(ServerSetting.DATA_DIR)),
                SettingsByShard.nodeFolder(settings),
                settings.get(ServerSetting.RESERVE_SIZE),
                creation(settings),
                new ServerResource.Identity(
                        "TernMQ",
                        Version.current(),
                        settings.get(ServerSetting.CLUSTER_NAME),
                        settings.get(ServerSetting.BROKER_NAME),
                        advertised + ":" + brokerPort,
                        Instant.ofEpochMilli(startedMs)),
                ServerSetting.all().stream()
                        .map(setting -> new ServerResource.SettingView(
                                setting.key(),
                                settings.written(setting).text(),
                                settings.written(setting).source(),
                                setting.doc()))
                        .toList(),
                shards);
    }

    /** @param brokerPort the advertised broker port */
    static MqttSettings mqtt(Settings settings, ServerTls tls, int brokerPort) {
        PortList wanted = settings.get(ServerSetting.MQTT_PORTS);
        boolean isDefault = wanted.yields() && wanted.ports().equals(List.of(MQTT_PORT));
        boolean hasCertificate = !settings.get(ServerSetting.TLS_CERTIFICATE).isEmpty();
        SessionLimits limits = SessionLimits.DEFAULT;
        return new MqttSettings(
                ListenAddress.of(settings.get(ServerSetting.HOST)).getHostAddress(),
                isDefault && hasCertificate ? List.of(MQTT_PORT, MQTT_TLS_PORT) : wanted.ports(),
                wanted.yields(),
                sendTerms(settings, brokerPort),
                tls,
                io.ternmq.mqtt.connection.ConnectionLimits.DEFAULT.with(
                        settings.get(ServerSetting.CONNECTIONS_MAX),
                        settings.get(ServerSetting.STALL_TIMEOUT),
                        settings.get(ServerSetting.MQTT_TOPIC_ALIASES_MAX)),
                new SessionLimits(
                        TimeUnit.MILLISECONDS.toSeconds(settings.get(ServerSetting.MQTT_SESSION_EXPIRY_MAX)),
                        settings.get(ServerSetting.MQTT_SESSION_MESSAGES_MAX),
                        limits.subscriptionsMax(),
                        limits.rowsMax(),
                        limits.memoryBytesMax()));
    }

    /** @throws SettingException if the key file exists but contains no valid key */
    static SecretKeyFile secretKeys(Settings settings) {
        String file = settings.get(ServerSetting.ACCESS_KEY_FILE);
        var keys = new SecretKeyFile(
                file.isEmpty() ? DataFolder.secretKey(Path.of(settings.get(ServerSetting.DATA_DIR))) : Path.of(file));
        try {
            byte[] unused = keys.find();
            return keys;
        } catch (IllegalStateException | UncheckedIOException unusable) {
            throw new SettingException(ServerSetting.ACCESS_KEY_FILE.key() + ": " + unusable.getMessage());
        }
    }

    /** @param brokerPort the advertised broker port */
    static SendTerms sendTerms(Settings settings, int brokerPort) {
        InetAddress listen = ListenAddress.of(settings.get(ServerSetting.HOST));
        String advertise = settings.get(ServerSetting.ADVERTISE);
        String advertised = advertise.isEmpty() ? ListenAddress.advertised(listen) : advertise;
        return new SendTerms(
                HostAddress.of(new InetSocketAddress(advertised, brokerPort)),
                settings.get(ServerSetting.CLUSTER_NAME),
                settings.get(ServerSetting.CREATE_TOPICS));
    }

    /** @throws SettingException if only one of certificate and key is set, or they are unusable */
    private static ServerTls tls(Settings settings) {
        return tls(settings, ServerSetting.TLS_CERTIFICATE, ServerSetting.TLS_KEY);
    }

    private static ServerTls grpcTls(Settings settings) {
        boolean hasOwn = !settings.get(ServerSetting.GRPC_CERTIFICATE).isEmpty()
                || !settings.get(ServerSetting.GRPC_KEY).isEmpty();
        return hasOwn ? tls(settings, ServerSetting.GRPC_CERTIFICATE, ServerSetting.GRPC_KEY) : tls(settings);
    }

    private static ServerTls tls(Settings settings, Setting<String> certificateSetting, Setting<String> keySetting) {
        String certificate = settings.get(certificateSetting);
        String key = settings.get(keySetting);
        String authorities = settings.get(ServerSetting.TLS_CLIENT_AUTHORITIES);
        if (certificate.isEmpty() != key.isEmpty()) {
            Setting<String> missing = certificate.isEmpty() ? certificateSetting : keySetting;
            throw new SettingException(missing.key() + ": '' (expected: a file path, since certificate and key must be set together)");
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
            return new ServerTls(files, settings.get(ServerSetting.TLS_REQUIRED));
        } catch (IllegalArgumentException e) {
            throw new SettingException(certificateSetting.key() + ", " + keySetting.key() + ": " + e.getMessage());
        }
    }

    private static CreationRules creation(Settings settings) {
        return new CreationRules(settings.get(ServerSetting.CREATE_TOPICS), settings.get(ServerSetting.CREATE_GROUPS));
    }

    private static ConnectionLimits limits(Settings settings) {
        ConnectionLimits defaults = ConnectionLimits.DEFAULT;
        return new ConnectionLimits(
                defaults.wire(),
                settings.get(ServerSetting.CONNECTIONS_MAX),
                settings.get(ServerSetting.REQUESTS_MAX),
                settings.get(ServerSetting.WAITING_PULLS_MAX),
                settings.get(ServerSetting.IN_FLIGHT_SIZE),
                settings.get(ServerSetting.UNPARSED_SIZE),
                defaults.outboundBytesMax(),
                defaults.writeHighBytes(),
                defaults.writeLowBytes(),
                settings.get(ServerSetting.STALL_TIMEOUT),
                settings.get(ServerSetting.IDLE_TIMEOUT),
                sendRate(settings));
    }

    private static Rate sendRate(Settings settings) {
        return new Rate(settings.get(ServerSetting.SEND_RATE), settings.get(ServerSetting.SEND_BYTE_RATE));
    }
}
