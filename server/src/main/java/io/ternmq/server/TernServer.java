package io.ternmq.server;

import io.ternmq.broker.admin.FailedLogins;
import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.admin.MetadataShardView;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.MemberMemory;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.grpc.GrpcServer;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.http.BackgroundServices;
import io.ternmq.http.HttpServer;
import io.ternmq.http.api.InitialDefinitions;
import io.ternmq.http.shards.ClusterShards;
import io.ternmq.log.RecoveryReport;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.mqtt.MqttServer;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.remoting.RemotingServer;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.shard.Shard;
import io.ternmq.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete server in this process. It is ready when {@link #start} returns, and has flushed its data and released
 * all resources when {@link #close} returns. Several can run side by side, with separate ports and data directories.
 */
public final class TernServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TernServer.class);

    private final ServerConfig serverConfig;
    private final Broker broker;
    private final RemotingServer remoting;
    private final BackgroundServices backgroundServices;
    private final @Nullable GrpcServer grpc;
    private final @Nullable HttpServer http;
    private final @Nullable MqttServer mqtt;
    private volatile @Nullable RegistryRegistration registryRegistration;

    private TernServer(
            ServerConfig serverConfig,
            Broker broker,
            RemotingServer remoting,
            BackgroundServices backgroundServices,
            @Nullable GrpcServer grpc,
            @Nullable HttpServer http,
            @Nullable MqttServer mqtt) {
        this.serverConfig = serverConfig;
        this.broker = broker;
        this.remoting = remoting;
        this.backgroundServices = backgroundServices;
        this.grpc = grpc;
        this.http = http;
        this.mqtt = mqtt;
    }

    /**
     * Recovers the data directory, then opens the ports.
     *
     * @param serverConfig a broker port of 0 picks a free port, and a name server port of 0 shares it
     * @throws IOException if the data directory is unusable or locked by another process
     * @throws SettingException if a setting names something missing or unusable
     * @throws io.ternmq.log.LogOpenException if the log cannot be opened without data loss
     * @throws io.ternmq.broker.core.CannotListenException if a port is in use
     */
    public static TernServer start(ServerConfig serverConfig) throws IOException {
        return start(serverConfig, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    /** Starts a server with the given clocks. */
    static TernServer start(ServerConfig serverConfig, EpochClock clock, NanoClock elapsed) throws IOException {
        RemotingSettings remotingSettings = EngineSettings.remoting(serverConfig);
        GrpcSettings grpcSettings = EngineSettings.grpc(serverConfig);
        Optional<ServiceRegistration> registry = ServiceRegistration.of(serverConfig);
        var replies = new CommittedReplies();
        Shard shard = Shard.open(
                EngineSettings.shard(serverConfig),
                DiskDirectory.open(DataDirectory.shard(Path.of(serverConfig.get(ServerSetting.DATA_DIR)))),
                clock,
                elapsed,
                new ShardEvents(replies));
        TernServer server =
                serve(serverConfig, remotingSettings, grpcSettings, shard, replies, ClusterView.NONE, clock, elapsed);
        server.registryRegistration = registry.map(found -> found.add(server)).orElse(null);
        return server;
    }

    /**
     * Starts a shard that is not running yet, and opens its ports.
     *
     * @param shard owned by the server from now on; closed if this method throws
     * @param replies the responses that the shard's listener releases
     * @param cluster the other nodes and shards
     */
    static TernServer serve(ServerConfig serverConfig, Shard shard, CommittedReplies replies, ClusterView cluster) {
        return serve(
                serverConfig,
                EngineSettings.remoting(serverConfig),
                EngineSettings.grpc(serverConfig),
                shard,
                replies,
                cluster,
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE);
    }

    private static TernServer serve(
            ServerConfig serverConfig,
            RemotingSettings remotingSettings,
            GrpcSettings grpcSettings,
            Shard shard,
            CommittedReplies replies,
            ClusterView cluster,
            EpochClock clock,
            NanoClock elapsed) {
        boolean started = false;
        try {
            if (serverConfig.get(ServerSetting.ACCEPT_DAMAGE)) {
                shard.acceptCorruption();
            }
            shard.start();
            long lockMs = serverConfig.get(ServerSetting.ORDER_LOCK_TIME);
            var broker = new Broker(shard, new Membership(elapsed, lockMs, MemberMemory.DEFAULT), replies, clock);
            broker.setReplicas(cluster.replicas());
            broker.setPeerShards(cluster.otherShards());
            broker.setLocalReplicas(cluster.copies());
            broker.setClusterAdmin(cluster.operations());
            MetadataShardView first = cluster.first();
            if (first != null) {
                broker.authentication().setUserCatalog(first::catalog);
            }
            broker.authentication()
                    .configure(
                            serverConfig.get(ServerSetting.ACCESS),
                            Objects.requireNonNullElseGet(
                                    cluster.keys(), () -> EngineSettings.secretKeys(serverConfig)),
                            new Bcrypt());
            TernServer server = open(serverConfig, remotingSettings, grpcSettings, broker, cluster);
            started = true;
            return server;
        } finally {
            if (!started) {
                shard.close(); // also releases the data directory, so that the start can be retried
            }
        }
    }

    private static TernServer open(
            ServerConfig serverConfig,
            RemotingSettings remotingSettings,
            GrpcSettings grpcSettings,
            Broker broker,
            ClusterView cluster) {
        try {
            return openPorts(serverConfig, remotingSettings, grpcSettings, broker, cluster);
        } catch (RuntimeException startFailure) {
            broker.close();
            throw startFailure;
        }
    }

    private static TernServer openPorts(
            ServerConfig serverConfig,
            RemotingSettings remotingSettings,
            GrpcSettings grpcSettings,
            Broker broker,
            ClusterView cluster) {
        cluster.freePorts().run();
        RemotingServer remoting = RemotingServer.start(remotingSettings, broker);
        BackgroundServices backgroundServices = BackgroundServices.of(
                broker,
                EngineSettings.sendOptions(serverConfig, remoting.brokerPort()),
                serverConfig.get(ServerSetting.BROKER_NAME),
                Path.of(serverConfig.get(ServerSetting.DATA_DIR)));
        FutureTask<@Nullable HttpServer> http = openHttp(
                serverConfig,
                remotingSettings.tls(),
                broker,
                backgroundServices,
                remoting.brokerPort(),
                cluster.shards());
        GrpcServer grpc = null;
        MqttServer mqtt = null;
        try {
            initializeMetadata(serverConfig, backgroundServices, cluster);
            grpc = serverConfig.get(ServerSetting.GRPC_ENABLED) ? openGrpc(grpcSettings, broker) : null;
            mqtt = serverConfig.get(ServerSetting.MQTT_ENABLED)
                    ? MqttServer.start(
                            EngineSettings.mqtt(serverConfig, remotingSettings.tls(), remoting.brokerPort()), broker)
                    : null;
            HttpServer openedHttp = awaitHttp(http);
            if (cluster.first() == null) {
                backgroundServices.start(broker);
            }
            backgroundServices.management().schedulePeriodic(FailedLogins.EVERY_MS, FailedLogins::report);
            logAccessWarnings(serverConfig, broker);
            return new TernServer(serverConfig, broker, remoting, backgroundServices, grpc, openedHttp, mqtt);
        } catch (RuntimeException startFailure) {
            if (mqtt == null) {
                closeHttp(http);
            } else {
                mqtt.close();
            }
            if (grpc != null) {
                grpc.close();
            }
            backgroundServices.close();
            remoting.close();
            throw startFailure;
        }
    }

    /** Creates a new server's initial metadata on the metadata shard; other shards replicate it from there. */
    private static void initializeMetadata(
            ServerConfig serverConfig, BackgroundServices backgroundServices, ClusterView cluster) {
        MetadataShardView first = cluster.first();
        if (first != null) {
            backgroundServices
                    .management()
                    .schedulePeriodic(MetadataReplicator.EVERY_MS, new MetadataReplicator(first)::work);
            return;
        }
        if (cluster.shards().all().get().size() > 1) {
            boolean unused = backgroundServices.management().callBlocking(adminService -> {
                adminService.createShardSecret();
                return true;
            });
        }
        FirstAdministrator.createIfAbsent(
                serverConfig.get(ServerSetting.ACCESS),
                backgroundServices.management(),
                DataDirectory.firstAdministrator(Path.of(serverConfig.get(ServerSetting.DATA_DIR))));
        readDefinitions(serverConfig.get(ServerSetting.DEFINITIONS), backgroundServices);
    }

    private static void logAccessWarnings(ServerConfig serverConfig, Broker broker) {
        String keyProblem = broker.authentication().keyProblem();
        if (keyProblem != null) {
            LOG.error("No client that signs its requests can log in: {}", keyProblem);
        }
        boolean isExposed =
                !ListenAddress.of(serverConfig.get(ServerSetting.HOST)).isLoopbackAddress();
        if (isExposed && !broker.authentication().isRequired()) {
            LOG.warn("Anyone who can reach a RocketMQ port of this server has full access, because it has no "
                    + "users. To require authentication, run: tern user create admin --role admin --save "
                    + "admin.credentials");
        }
    }

    private static void readDefinitions(String file, BackgroundServices backgroundServices) {
        try {
            if (!file.isEmpty()
                    && InitialDefinitions.importIfEmpty(
                            Path.of(file),
                            backgroundServices.management(),
                            backgroundServices.schedules(),
                            backgroundServices.alerts())) {
                LOG.info("Imported the definitions from {}", file);
            }
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(ServerSetting.DEFINITIONS.key() + ": " + invalid.getMessage());
        }
    }

    /**
     * Starts HTTP in parallel on a separate thread, because it loads as many classes as all other listeners together.
     */
    private static FutureTask<@Nullable HttpServer> openHttp(
            ServerConfig serverConfig,
            ServerTls tls,
            Broker broker,
            BackgroundServices backgroundServices,
            int brokerPort,
            ClusterShards shards) {
        FutureTask<@Nullable HttpServer> opening = new FutureTask<>(() -> serverConfig.get(ServerSetting.HTTP_ENABLED)
                ? HttpServer.start(
                        EngineSettings.http(
                                serverConfig, tls, brokerPort, broker.clock().time(), shards),
                        broker,
                        backgroundServices)
                : null);
        new Thread(opening, "tern-http-start").start();
        return opening;
    }

    private static @Nullable HttpServer awaitHttp(FutureTask<@Nullable HttpServer> opening) {
        try {
            return opening.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException startFailure) {
                throw startFailure;
            }
            throw new IllegalStateException("Failed to start the HTTP server", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting the HTTP server", e);
        }
    }

    /** Cleans up after another listener failed to start; that failure is the one reported. */
    private static void closeHttp(FutureTask<@Nullable HttpServer> opening) {
        try {
            HttpServer http = awaitHttp(opening);
            if (http != null) {
                http.close();
            }
        } catch (RuntimeException alsoFailed) {
            LOG.debug("The HTTP server also failed to start", alsoFailed);
        }
    }

    private static GrpcServer openGrpc(GrpcSettings settings, Broker broker) {
        try {
            return GrpcServer.start(settings, broker);
        } catch (IllegalArgumentException unusable) {
            throw new SettingException(ServerSetting.GRPC_CERTIFICATE.key() + ", " + ServerSetting.GRPC_KEY.key() + ": "
                    + unusable.getMessage());
        }
    }

    public ServerConfig settings() {
        return serverConfig;
    }

    public int nameServerPort() {
        return remoting.nameServerPort();
    }

    public int brokerPort() {
        return remoting.brokerPort();
    }

    /** Returns the gRPC port, or 0 if gRPC is disabled. */
    public int grpcPort() {
        return grpc == null ? 0 : grpc.port();
    }

    /** Returns the HTTP ports in the configured order; empty if HTTP is disabled. */
    public List<Integer> httpPorts() {
        return http == null ? List.of() : http.ports();
    }

    /** Returns the MQTT ports in the configured order; empty if MQTT is disabled. */
    public List<Integer> mqttPorts() {
        return mqtt == null ? List.of() : mqtt.ports();
    }

    /** Returns all addresses that the server listens on. */
    public List<InetSocketAddress> addresses() {
        List<InetSocketAddress> addresses = new ArrayList<>(remoting.addresses());
        if (grpc != null) {
            addresses.add(new InetSocketAddress(addresses.get(0).getAddress(), grpc.port()));
        }
        Stream.concat(httpPorts().stream(), mqttPorts().stream())
                .forEach(port ->
                        addresses.add(new InetSocketAddress(addresses.get(0).getAddress(), port)));
        return addresses;
    }

    public boolean requiresLogin() {
        return broker.authentication().isRequired();
    }

    /** Returns whether requests are accepted, like {@code /health/ready}. False after a disk failure, for example. */
    public boolean isReady() {
        return broker.stats().stoppedReason() == null;
    }

    public RecoveryReport recoveryReport() {
        return broker.shard().recoveryReport();
    }

    /**
     * Closes client connections after a leader change. RocketMQ clients treat an error response as final, but retry on
     * the new leader when their connection is closed. Thread-safe.
     */
    void closeClientConnections() {
        remoting.disconnectClients();
        if (grpc != null) {
            grpc.disconnectClients();
        }
    }

    /** Stops accepting clients, flushes accepted writes, and releases the ports and the data directory. */
    @Override
    public void close() {
        RegistryRegistration registered = registryRegistration;
        if (registered != null) {
            registered.close();
        }
        broker.stopDelivery();
        if (http != null) {
            http.close();
        }
        if (mqtt != null) {
            mqtt.close();
        }
        backgroundServices.close();
        remoting.close();
        if (grpc != null) {
            grpc.close();
        }
        broker.close();
        broker.shard().close();
    }
}
