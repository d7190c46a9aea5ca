package io.ternmq.server;

import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.admin.MetadataShardView;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.grpc.GrpcServer;
import io.ternmq.grpc.GrpcSettings;
import io.ternmq.grpc.gateway.GrpcGateway;
import io.ternmq.http.api.InitialDefinitions;
import io.ternmq.mqtt.MqttServer;
import io.ternmq.node.FindOtherGroups;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.node.messaging.ShardMessaging;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.remoting.RemotingListeners;
import io.ternmq.remoting.RemotingServer;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.remoting.gateway.RemotingGateway;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardSettings;
import io.ternmq.tls.ServerTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The broker, background services and protocol adapters of one shard, for as long as this node leads it. */
final class ShardServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardServer.class);

    private final Broker broker;
    private final LocalShard local;
    private final RemotingServer remoting;
    private final @Nullable GrpcServer grpc;
    private final @Nullable MqttServer mqtt;
    /** The actions that close the opened resources, in reverse order of opening. */
    private final Deque<Runnable> closers;

    /** A shard's settings, checked before anything is opened. */
    record Plan(int number, ServerConfig config, RemotingSettings remoting, GrpcSettings grpc) {
        /** @throws SettingException if a setting refers to a file or address that is missing or unusable */
        static Plan of(int number, ServerConfig config) {
            return new Plan(number, config, EngineSettings.remoting(config), EngineSettings.grpc(config));
        }
    }

    /**
     * Starts a shard that is not running yet, and opens its ports.
     *
     * @param shard owned by the server from now on; closed if this method throws
     * @param replies holds completed responses until the shard's listener passes them to the network layer after each
     *     batch
     * @param cluster the other nodes and shards
     */
    static ShardServer start(
            NodeRuntime runtime, Plan plan, Shard shard, CommittedReplies replies, ClusterView cluster) {
        Deque<Runnable> closers = new ArrayDeque<>();
        closers.push(shard::close);
        try {
            if (plan.config().get(ServerSetting.ACCEPT_DAMAGE)) {
                shard.acceptCorruption();
            }
            LiveSettings settings = runtime.services().settings();
            closers.push(settings.subscribe(config -> shard.setLimits(shardLimits(config, settings.isLoaded()))));
            shard.setPeerGroups(FindOtherGroups.peersOf(runtime.node(), plan.number()));
            shard.start();
            Broker broker = runtime.newBroker(plan.config(), shard, replies);
            closers.push(broker::close);
            broker.setReplicas(cluster.replicas());
            broker.setPeerShards(cluster.otherShards());
            broker.setLocalReplicas(cluster.copies());
            broker.setClusterAdmin(cluster.operations());
            return new ShardServer(runtime, plan, broker, cluster, closers);
        } catch (RuntimeException | Error startFailure) {
            // Closing the shard also releases the data directory, so that the start can be retried.
            closers.forEach(Runnable::run);
            throw startFailure;
        }
    }

    private static ShardSettings shardLimits(ServerConfig config, boolean isRetentionKnown) {
        return EngineSettings.shard(
                isRetentionKnown
                        ? config
                        : config.with(ServerSetting.RETENTION_TIME, ServerSetting.TEN_YEARS_MS)
                                .with(ServerSetting.RETENTION_SIZE, 0L));
    }

    private ShardServer(NodeRuntime runtime, Plan plan, Broker broker, ClusterView cluster, Deque<Runnable> closers) {
        this.broker = broker;
        this.closers = closers;
        ServerConfig serverConfig = plan.config();
        ServerTls tls = plan.remoting().tls();
        Supplier<EventLoops> sharedPorts = cluster.sharedPorts();
        EventLoops loops = sharedPorts == null ? runtime.loops() : sharedPorts.get();
        RemotingListeners listeners = RemotingListeners.bind(plan.remoting(), loops);
        closers.push(listeners::close);
        var identity = ShardIdentity.of(
                plan.remoting().clusterName(),
                plan.remoting().brokerName(),
                plan.remoting().advertisedHost(),
                listeners.brokerPort(),
                EngineSettings.creation(serverConfig));
        local = runtime.node().lead(plan.number(), broker, identity);
        closers.push(local::close);
        remoting = RemotingServer.start(
                listeners, ShardMessaging.of(local), runtime.services().admin().on(local));
        closers.push(remoting::close);
        Tunnels tunnels = local.service(Tunnels.class);
        tunnels.listen(RemotingGateway.PROTOCOL, remoting::adopt);
        NodeAdmin admin = runtime.services().admin();
        AdminExecutor adminExecutor = local.service(AdminExecutor.class);
        initializeMetadata(serverConfig, adminExecutor, admin, cluster);
        EventLoops grpcLoops = plan.grpc().port() == 0 ? runtime.loops() : loops; // only fixed ports are shared
        grpc = serverConfig.get(ServerSetting.GRPC_ENABLED) ? openGrpc(plan.grpc(), local, grpcLoops) : null;
        if (grpc != null) {
            closers.push(grpc::close);
            tunnels.listen(GrpcGateway.PROTOCOL, grpc::adopt);
        }
        mqtt = serverConfig.get(ServerSetting.MQTT_ENABLED)
                ? MqttServer.start(
                        EngineSettings.mqtt(serverConfig, tls),
                        local,
                        runtime.services().messaging(),
                        sharedPorts == null ? null : loops.serverChannels())
                : null;
        if (mqtt != null) {
            closers.push(mqtt::close);
        }
        closers.push(runtime.services().settings().subscribe(this::setConnectionLimits));
        if (cluster.first() == null) {
            runtime.services().startBackgroundWork(local);
        }

        logAccessWarnings(serverConfig, broker);
    }

    private void setConnectionLimits(ServerConfig config) {
        remoting.setLimits(EngineSettings.limits(config));
        if (grpc != null) {
            grpc.setLimits(config.get(ServerSetting.CONNECTIONS_MAX), EngineSettings.sendRate(config));
        }
        if (mqtt != null) {
            mqtt.setLimits(config.get(ServerSetting.CONNECTIONS_MAX), config.get(ServerSetting.STALL_TIMEOUT));
        }
    }

    /**
     * On the metadata shard, creates a new server's initial metadata: the first administrator and the imported
     * definitions. On any other shard, starts copying the metadata from the metadata shard.
     */
    private static void initializeMetadata(
            ServerConfig serverConfig, AdminExecutor adminExecutor, NodeAdmin admin, ClusterView cluster) {
        MetadataShardView first = cluster.first();
        if (first != null) {
            adminExecutor.schedulePeriodic(MetadataReplicator.EVERY_MS, new MetadataReplicator(first)::work);
            return;
        }

        FirstAdministrator.createIfAbsent(
                serverConfig.get(ServerSetting.ACCESS),
                adminExecutor,
                DataDirectory.firstAdministrator(Path.of(serverConfig.get(ServerSetting.DATA_DIR))));
        readDefinitions(serverConfig.get(ServerSetting.DEFINITIONS), admin.as(AdminCaller.OWNER));
    }

    private static void logAccessWarnings(ServerConfig serverConfig, Broker broker) {
        String keyProblem = broker.authentication().keyProblem();
        if (keyProblem != null) {
            LOG.error("Signed requests cannot be authenticated: {}", keyProblem);
        }
        boolean isExposed = NodeGateways.isExposed(serverConfig);
        if (isExposed && !broker.authentication().isRequired()) {
            LOG.warn("Anyone who can reach a RocketMQ port of this server has full access, because it has no "
                    + "users. To require authentication, run: tern user create admin --role admin --save "
                    + "admin.credentials");
        }
    }

    static void readDefinitions(String file, ServerAdmin owner) {
        try {
            if (!file.isEmpty()
                    && InitialDefinitions.importIfEmpty(
                            Path.of(file),
                            EscapingAdmin.of(owner).shard(owner.shards().get(0)))) {
                LOG.info("Imported the definitions from {}", file);
            }
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(ServerSetting.DEFINITIONS.key() + ": " + invalid.getMessage());
        }
    }

    private static GrpcServer openGrpc(GrpcSettings settings, LocalShard shard, EventLoops loops) {
        try {
            return GrpcServer.start(settings, ShardMessaging.of(shard), loops);
        } catch (IllegalArgumentException unusable) {
            throw new SettingException(ServerSetting.GRPC_CERTIFICATE.key() + ", " + ServerSetting.GRPC_KEY.key() + ": "
                    + unusable.getMessage());
        }
    }

    Broker broker() {
        return broker;
    }

    int nameServerPort() {
        return remoting.nameServerPort();
    }

    int brokerPort() {
        return remoting.brokerPort();
    }

    /** Returns the gRPC port, or 0 if gRPC is disabled. */
    int grpcPort() {
        return grpc == null ? 0 : grpc.port();
    }

    /** Returns the MQTT ports in the configured order; empty if MQTT is disabled. */
    List<Integer> mqttPorts() {
        return mqtt == null ? List.of() : mqtt.ports();
    }

    /** Returns all addresses that the server listens on. */
    List<InetSocketAddress> addresses() {
        List<InetSocketAddress> addresses = new ArrayList<>(remoting.addresses());
        if (grpc != null) {
            addresses.add(new InetSocketAddress(addresses.get(0).getAddress(), grpc.port()));
        }
        mqttPorts()
                .forEach(port ->
                        addresses.add(new InetSocketAddress(addresses.get(0).getAddress(), port)));
        return addresses;
    }

    /** Returns whether requests are accepted, like {@code /health/ready}. False after a disk failure, for example. */
    boolean isReady() {
        return broker.stats().stoppedReason() == null;
    }

    /**
     * Closes client connections after a leader change. This makes RocketMQ clients retry on the new leader, whereas
     * they would treat an error response as final. Thread-safe.
     */
    void closeClientConnections() {
        local.node().router().shard(local.number()).resign(local);
        remoting.disconnectClients();
        if (grpc != null) {
            grpc.disconnectClients();
        }
    }

    /** Stops accepting clients, flushes accepted writes, and releases the ports and the data directory. */
    @Override
    public void close() {
        broker.stopDelivery();
        closers.forEach(Runnable::run);
    }
}
