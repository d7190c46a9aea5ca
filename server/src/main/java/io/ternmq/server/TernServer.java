package io.ternmq.server;

import io.ternmq.grpc.GrpcServer;
import io.ternmq.http.HttpGate;
import io.ternmq.http.HttpServer;
import io.ternmq.log.DataFormat;
import io.ternmq.log.recovery.RecoveryReport;
import io.ternmq.mqtt.MqttServer;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.server.settings.HttpPlan;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NewShard;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.server.settings.RegistrationPlan;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.SettingsByShard;
import io.ternmq.server.settings.ShardPlan;
import io.ternmq.server.wiring.HttpStart;
import io.ternmq.server.wiring.KafkaListener;
import io.ternmq.server.wiring.NodeGateways;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.server.wiring.ShardServer;
import io.ternmq.server.wiring.StandaloneShards;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A complete server in this process. It is ready when {@link #start} returns, and has flushed its data and released
 * all resources when {@link #close} returns. Several can run side by side, with separate ports and data directories.
 */
public final class TernServer implements AutoCloseable {
    /** It covers the claim of a server that has just started, and stays within the 30 s that Kubernetes gives. */
    private static final long LAST_ROUND_MS_MAX = 10_000;

    private final ServerConfig serverConfig;
    private final NodeRuntime runtime;
    private final StandaloneShards running;
    private final List<ShardServer> shards;
    private final ShardServer first;
    private final @Nullable HttpServer http;
    private final NodeGateways gateways;
    private final @Nullable KafkaListener kafka;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable RegistryRegistration registryRegistration;

    private TernServer(
            ServerConfig serverConfig,
            NodeRuntime runtime,
            StandaloneShards running,
            @Nullable HttpServer http,
            NodeGateways gateways,
            @Nullable KafkaListener kafka) {
        this.kafka = kafka;
        this.gateways = gateways;
        this.http = http;
        this.serverConfig = serverConfig;
        this.runtime = runtime;
        this.running = running;
        this.shards = running.serving();
        this.first = shards.get(0);
    }

    /**
     * Recovers the data directory, then opens the ports.
     *
     * @param serverConfig the settings. A broker port of 0 picks a free port; a name server port of 0 means that the
     *     name server uses the broker port.
     * @throws IOException if the data directory is unusable or locked by another process
     * @throws SettingException if a setting refers to a file or address that is missing or unusable
     * @throws io.ternmq.log.fault.LogOpenException if the log cannot be opened without data loss, or belongs to a cluster
     * @throws io.ternmq.protocol.net.CannotListenException if a port is in use
     */
    public static TernServer start(ServerConfig serverConfig) throws IOException {
        return start(serverConfig, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    static TernServer start(ServerConfig serverConfig, EpochClock clock, NanoClock elapsed) throws IOException {
        return open(serverConfig, clock, elapsed, true);
    }

    static TernServer startUnmonitored(ServerConfig serverConfig) throws IOException {
        return open(serverConfig, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, false);
    }

    private static TernServer open(ServerConfig serverConfig, EpochClock clock, NanoClock elapsed, boolean isMonitored)
            throws IOException {
        DataFormat.checkStandalone(Path.of(serverConfig.get(ServerSetting.DATA_DIR)));
        NodePlan node = NodePlan.of(serverConfig);
        node.exposure().requireUsersForData(node.dataDirectory());
        List<ShardPlan> plans = SettingsByShard.standalone(serverConfig, node.firstShard());
        var router = new ShardRouter(plans.stream()
                .map(plan ->
                        ShardHandle.unreplicated(plan.number(), plan.remoting().brokerName()))
                .toList());
        var runtime = new NodeRuntime(node, new LiveSettings(serverConfig, true), router, node.keys(), clock, elapsed);
        if (!isMonitored) {
            runtime.services().disableMonitoring();
        }
        var httpStart = new HttpStart();
        runtime.node().onLead(shard -> {
            HttpPlan httpPlan = node.http();
            if (shard.number() == plans.size() - 1 && httpPlan != null) {
                int brokerPort = plans.size() == 1
                        ? shard.identity().storeHost().port()
                        : node.firstShard().remoting().brokerPort();
                httpStart.begin(() -> runtime.services().startHttp(httpPlan, brokerPort, HttpGate.OPEN));
            }
        });
        HttpServer http;
        NodeGateways gateways = null;
        KafkaListener kafka = null;
        var shards = new StandaloneShards(runtime, new NewShard(serverConfig));
        try {
            shards.start(plans);
            gateways = NodeGateways.open(
                    runtime, shards.serving().get(0).adapters().remoting().brokerPort(), List.of());
            kafka = KafkaListener.open(runtime, null, () -> true);
            http = httpStart.await();
        } catch (IOException | RuntimeException | Error startFailure) {
            httpStart.abort();
            if (kafka != null) {
                kafka.close();
            }
            if (gateways != null) {
                gateways.close();
            }
            shards.close();
            runtime.close();
            throw startFailure;
        }
        var server = new TernServer(serverConfig, runtime, shards, http, gateways, kafka);
        runtime.services().watchProblems();
        RegistrationPlan registration = node.registration();
        if (registration != null) {
            server.registryRegistration =
                    new ServiceRegistration(registration, node.firstShard().remoting()).add(server);
        }
        runtime.services().settings().followRegistry(serverConfig);
        return server;
    }

    public ServerConfig settings() {
        return serverConfig;
    }

    Node node() {
        return runtime.node();
    }

    public int nameServerPort() {
        return first.adapters().remoting().nameServerPort();
    }

    public int brokerPort() {
        return first.adapters().remoting().brokerPort();
    }

    /** Returns the gRPC port, or 0 if gRPC is disabled. */
    public int grpcPort() {
        return first.adapters().grpc().map(GrpcServer::port).orElse(0);
    }

    /** Returns the Kafka port, or 0 if Kafka is disabled or its optional port is in use. */
    public int kafkaPort() {
        return kafka == null ? 0 : kafka.port();
    }

    /** Returns the HTTP ports in the configured order; empty if HTTP is disabled. */
    public List<Integer> httpPorts() {
        return http == null ? List.of() : http.ports();
    }

    /** Returns the MQTT ports in the configured order; empty if MQTT is disabled. */
    public List<Integer> mqttPorts() {
        return first.adapters().mqtt().map(MqttServer::ports).orElse(List.of());
    }

    public List<InetSocketAddress> addresses() {
        List<InetSocketAddress> addresses = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        for (ShardServer shard : shards) {
            addresses.addAll(shard.adapters().remoting().addresses());
            shard.adapters().grpc().ifPresent(grpc -> ports.add(grpc.port()));
        }
        if (kafka != null) {
            ports.add(kafka.port());
        }
        ports.addAll(mqttPorts());
        ports.addAll(httpPorts());
        ports.forEach(
                port -> addresses.add(new InetSocketAddress(addresses.get(0).getAddress(), port)));
        return addresses;
    }

    public boolean requiresLogin() {
        return runtime.node().authentication().isRequired();
    }

    /** Returns whether requests are accepted, like {@code /health/ready}. False after a disk failure, for example. */
    public boolean isReady() {
        return !node().router().isFenced() && shards.stream().allMatch(ShardServer::isReady);
    }

    public RecoveryReport recoveryReport() {
        return first.broker().shard().recoveryReport();
    }

    /** Stops accepting clients, flushes accepted writes, and releases the ports and the data directory. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        runtime.services().settings().close();
        RegistryRegistration registered = registryRegistration;
        if (registered != null) {
            registered.close();
        }
        if (http != null) {
            shards.forEach(shard -> shard.broker().stopDelivery());
            http.close();
        }
        if (kafka != null) {
            kafka.close();
        }
        gateways.close();
        try {
            shards.forEach(ShardServer::closePorts);
            runtime.services().flushBackup(LAST_ROUND_MS_MAX);
        } finally {
            closeShards();
        }
    }

    private void closeShards() {
        try {
            running.close();
        } finally {
            runtime.close();
        }
    }
}
