package io.ternmq.server;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.manage.CatalogCopy;
import io.ternmq.broker.manage.FailedLogins;
import io.ternmq.broker.manage.FirstShard;
import io.ternmq.broker.member.MemberMemory;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.grpc.GrpcServer;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.http.HttpServer;
import io.ternmq.http.Services;
import io.ternmq.http.api.FirstDefinitions;
import io.ternmq.http.shards.ClusterShards;
import io.ternmq.log.RecoveryReport;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.mqtt.MqttServer;
import io.ternmq.registry.Registration;
import io.ternmq.remoting.RemotingServer;
import io.ternmq.remoting.RemotingSettings;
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

    private final Settings settings;
    private final Broker broker;
    private final RemotingServer remoting;
    private final Services services;
    private final @Nullable GrpcServer grpc;
    private final @Nullable HttpServer http;
    private final @Nullable MqttServer mqtt;
    private volatile @Nullable Registration registration;

    private TernServer(
            Settings settings,
            Broker broker,
            RemotingServer remoting,
            Services services,
            @Nullable GrpcServer grpc,
            @Nullable HttpServer http,
            @Nullable MqttServer mqtt) {
        this.settings = settings;
        this.broker = broker;
        this.remoting = remoting;
        this.services = services;
        this.grpc = grpc;
        this.http = http;
        this.mqtt = mqtt;
    }

    /**
     * Recovers the data directory, then opens the ports.
     *
     * @param settings a broker port of 0 picks a free port, and a name server port of 0 shares it
     * @throws IOException if the data directory is unusable or locked by another process
     * @throws SettingException if a setting names something missing or unusable
     * @throws io.ternmq.log.LogRefusedException if the log cannot be opened without data loss
     * @throws io.ternmq.broker.access.CannotListenException if a port is in use
     */
    public static TernServer start(Settings settings) throws IOException {
        return start(settings, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    /** Starts a server with the given clocks. */
    static TernServer start(Settings settings, EpochClock clock, NanoClock elapsed) throws IOException {
        RemotingSettings remotingSettings = EngineSettings.remoting(settings);
        GrpcSettings grpcSettings = EngineSettings.grpc(settings);
        Optional<ServiceRegistration> registry = ServiceRegistration.of(settings);
        var replies = new CommittedReplies();
        Shard shard = Shard.open(
                EngineSettings.shard(settings),
                DiskDirectory.open(DataFolder.shard(Path.of(settings.get(ServerSetting.DATA_DIR)))),
                clock,
                elapsed,
                new ShardEvents(replies));
        TernServer server =
                serve(settings, remotingSettings, grpcSettings, shard, replies, ClusterView.NONE, clock, elapsed);
        server.registration = registry.map(found -> found.add(server)).orElse(null);
        return server;
    }

    /**
     * Starts a shard that is not running yet, and opens its ports.
     *
     * @param shard owned by the server from now on; closed if this method throws
     * @param replies the responses that the shard's listener releases
     * @param cluster the other nodes and shards
     */
    static TernServer serve(Settings settings, Shard shard, CommittedReplies replies, ClusterView cluster) {
        return serve(
                settings,
                EngineSettings.remoting(settings),
                EngineSettings.grpc(settings),
                shard,
                replies,
                cluster,
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE);
    }

    private static TernServer serve(
            Settings settings,
            RemotingSettings remotingSettings,
            GrpcSettings grpcSettings,
            Shard shard,
            CommittedReplies replies,
            ClusterView cluster,
            EpochClock clock,
            NanoClock elapsed) {
        boolean serves = false;
        try {
            if (settings.get(ServerSetting.ACCEPT_DAMAGE)) {
                shard.acceptDamage();
            }
            shard.start();
            long lockMs = settings.get(ServerSetting.ORDER_LOCK_TIME);
            var broker = new Broker(shard, new Membership(elapsed, lockMs, MemberMemory.DEFAULT), replies, clock);
            broker.leads(cluster.replicas());
            broker.besides(cluster.otherShards());
            broker.reads(cluster.copies());
            broker.steers(cluster.operations());
            FirstShard first = cluster.first();
            if (first != null) {
                broker.authentication().usersOf(first::catalog);
            }
            broker.authentication()
                    .configure(
                            settings.get(ServerSetting.ACCESS),
                            Objects.requireNonNullElseGet(cluster.keys(), () -> EngineSettings.secretKeys(settings)),
                            new Bcrypt());
            TernServer server = open(settings, remotingSettings, grpcSettings, broker, cluster);
            serves = true;
            return server;
        } finally {
            if (!serves) {
                shard.close(); // also releases the data directory, so that the start can be retried
            }
        }
    }

    private static TernServer open(
            Settings settings,
            RemotingSettings remotingSettings,
            GrpcSettings grpcSettings,
            Broker broker,
            ClusterView cluster) {
        try {
            return openPorts(settings, remotingSettings, grpcSettings, broker, cluster);
        } catch (RuntimeException cannotServe) {
            broker.close();
            throw cannotServe;
        }
    }

    private static TernServer openPorts(
            Settings settings,
            RemotingSettings remotingSettings,
            GrpcSettings grpcSettings,
            Broker broker,
            ClusterView cluster) {
        cluster.freePorts().run();
        RemotingServer remoting = RemotingServer.start(remotingSettings, broker);
        Services services = Services.of(
                broker,
                EngineSettings.sendTerms(settings, remoting.brokerPort()),
                settings.get(ServerSetting.BROKER_NAME),
                Path.of(settings.get(ServerSetting.DATA_DIR)));
        FutureTask<@Nullable HttpServer> http =
                openHttp(settings, remotingSettings.tls(), broker, services, remoting.brokerPort(), cluster.shards());
        GrpcServer grpc = null;
        MqttServer mqtt = null;
        try {
            fill(settings, services, cluster);
            grpc = settings.get(ServerSetting.GRPC_ENABLED) ? openGrpc(grpcSettings, broker) : null;
            mqtt = settings.get(ServerSetting.MQTT_ENABLED)
                    ? MqttServer.start(
                            EngineSettings.mqtt(settings, remotingSettings.tls(), remoting.brokerPort()), broker)
                    : null;
            HttpServer openedHttp = opened(http);
            if (cluster.first() == null) {
                services.start(broker);
            }
            services.management().every(FailedLogins.EVERY_MS, FailedLogins::note);
            warnOfAccess(settings, broker);
            return new TernServer(settings, broker, remoting, services, grpc, openedHttp, mqtt);
        } catch (RuntimeException cannotServe) {
            if (mqtt == null) {
                closeOpened(http);
            } else {
                mqtt.close();
            }
            if (grpc != null) {
                grpc.close();
            }
            services.close();
            remoting.close();
            throw cannotServe;
        }
    }

    /** Creates a new server's initial metadata on the metadata shard; other shards replicate it from there. */
    private static void fill(Settings settings, Services services, ClusterView cluster) {
        FirstShard first = cluster.first();
        if (first != null) {
            services.management().every(CatalogCopy.EVERY_MS, new CatalogCopy(first)::work);
            return;
        }
        if (cluster.shards().all().get().size() > 1) {
            boolean unused = services.management().askHere(desk -> {
                desk.makeShardSecret();
                return true;
            });
        }
        FirstAdministrator.make(
                settings.get(ServerSetting.ACCESS),
                services.management(),
                DataFolder.firstAdministrator(Path.of(settings.get(ServerSetting.DATA_DIR))));
        readDefinitions(settings.get(ServerSetting.DEFINITIONS), services);
    }

    private static void warnOfAccess(Settings settings, Broker broker) {
        String keyProblem = broker.authentication().keyProblem();
        if (keyProblem != null) {
            LOG.error("No client that signs its requests can log in: {}", keyProblem);
        }
        boolean isForOthers =
                !ListenAddress.of(settings.get(ServerSetting.HOST)).isLoopbackAddress();
        if (isForOthers && !broker.authentication().isRequired()) {
            LOG.warn(
                    "Anyone who can reach a RocketMQ port of this server has full access, because it has no " + "users. To require authentication, run: tern user create admin --role admin --save " + "admin.credentials");
        }
    }

    private static void readDefinitions(String file, Services services) {
        try {
            if (!file.isEmpty()
                    && FirstDefinitions.read(
                            Path.of(file), services.management(), services.schedules(), services.alerts())) {
                LOG.info("Imported the definitions from {}", file);
            }
        } catch (IllegalArgumentException wrong) {
            throw new SettingException(ServerSetting.DEFINITIONS.key() + ": " + wrong.getMessage());
        }
    }

    /**
     * Starts HTTP in parallel on a separate thread, because it loads as many classes as all other listeners together.
     */
    private static FutureTask<@Nullable HttpServer> openHttp(
            Settings settings, ServerTls tls, Broker broker, Services services, int brokerPort, ClusterShards shards) {
        FutureTask<@Nullable HttpServer> opening = new FutureTask<>(() -> settings.get(ServerSetting.HTTP_ENABLED)
                ? HttpServer.start(
                        EngineSettings.http(
                                settings, tls, brokerPort, broker.clock().time(), shards),
                        broker,
                        services)
                : null);
        new Thread(opening, "tern-http-start").start();
        return opening;
    }

    private static @Nullable HttpServer opened(FutureTask<@Nullable HttpServer> opening) {
        try {
            return opening.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cannotServe) {
                throw cannotServe;
            }
            throw new IllegalStateException("Failed to start the HTTP server", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting the HTTP server", e);
        }
    }

    /** Cleans up after another listener failed to start; that failure is the one reported. */
    private static void closeOpened(FutureTask<@Nullable HttpServer> opening) {
        try {
            HttpServer http = opened(opening);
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

    public Settings settings() {
        return settings;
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

    public boolean asksForLogin() {
        return broker.authentication().isRequired();
    }

    /** Returns whether requests are accepted, like {@code /health/ready}. False after a disk failure, for example. */
    public boolean isReady() {
        return broker.figures().stoppedReason() == null;
    }

    public RecoveryReport recoveryReport() {
        return broker.shard().recoveryReport();
    }

    /**
     * Closes client connections after a leader change. RocketMQ clients treat an error response as final, but retry on
     * the new leader when their connection is closed. Thread-safe.
     */
    void hangUp() {
        remoting.hangUp();
        if (grpc != null) {
            grpc.hangUp();
        }
    }

    /** Stops accepting clients, flushes accepted writes, and releases the ports and the data directory. */
    @Override
    public void close() {
        Registration registered = registration;
        if (registered != null) {
            registered.close();
        }
        broker.stopHandingOut();
        if (http != null) {
            http.close();
        }
        if (mqtt != null) {
            mqtt.close();
        }
        services.close();
        remoting.close();
        if (grpc != null) {
            grpc.close();
        }
        broker.close();
        broker.shard().close();
    }
}
