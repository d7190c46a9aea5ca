package io.ternmq.server;

import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.RecoveryReport;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.shard.Shard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    private final ServerConfig serverConfig;
    private final NodeRuntime runtime;
    private final ShardServer first;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable RegistryRegistration registryRegistration;

    private TernServer(ServerConfig serverConfig, NodeRuntime runtime, ShardServer first) {
        this.serverConfig = serverConfig;
        this.runtime = runtime;
        this.first = first;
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
        ShardServer.Plan plan = ShardServer.Plan.of(0, serverConfig);
        Optional<ServiceRegistration> registry = ServiceRegistration.of(serverConfig);
        var router = new ShardRouter(List.of(ShardHandle.unreplicated(0, serverConfig.get(ServerSetting.BROKER_NAME))));
        var runtime = new NodeRuntime(serverConfig, router, EngineSettings.secretKeys(serverConfig), clock, elapsed);
        TernServer server;
        try {
            var replies = new CommittedReplies();
            Shard shard = Shard.open(
                    EngineSettings.shard(serverConfig).withMemory(runtime.budget()),
                    DiskDirectory.open(DataDirectory.shard(Path.of(serverConfig.get(ServerSetting.DATA_DIR)))),
                    clock,
                    elapsed,
                    new ShardEvents(replies));
            server = new TernServer(
                    serverConfig, runtime, ShardServer.start(runtime, plan, shard, replies, ClusterView.NONE));
        } catch (IOException | RuntimeException | Error startFailure) {
            runtime.close();
            throw startFailure;
        }
        server.registryRegistration = registry.map(found -> found.add(server)).orElse(null);
        return server;
    }

    public ServerConfig settings() {
        return serverConfig;
    }

    public int nameServerPort() {
        return first.nameServerPort();
    }

    public int brokerPort() {
        return first.brokerPort();
    }

    /** Returns the gRPC port, or 0 if gRPC is disabled. */
    public int grpcPort() {
        return first.grpcPort();
    }

    /** Returns the HTTP ports in the configured order; empty if HTTP is disabled. */
    public List<Integer> httpPorts() {
        return first.httpPorts();
    }

    /** Returns the MQTT ports in the configured order; empty if MQTT is disabled. */
    public List<Integer> mqttPorts() {
        return first.mqttPorts();
    }

    /** Returns all addresses that the server listens on. */
    public List<InetSocketAddress> addresses() {
        return first.addresses();
    }

    public boolean requiresLogin() {
        return runtime.node().authentication().isRequired();
    }

    /** Returns whether requests are accepted, like {@code /health/ready}. False after a disk failure, for example. */
    public boolean isReady() {
        return first.isReady();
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
        RegistryRegistration registered = registryRegistration;
        if (registered != null) {
            registered.close();
        }
        try {
            first.close();
        } finally {
            runtime.close();
        }
    }
}
