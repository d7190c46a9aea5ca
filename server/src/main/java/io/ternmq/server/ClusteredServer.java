package io.ternmq.server;

import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.discovery.ListenerDirectory;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.server.settings.EngineSettings;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NodeConfig;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.server.settings.NodeStart;
import io.ternmq.server.settings.NodeTls;
import io.ternmq.server.settings.RegistrationPlan;
import io.ternmq.server.settings.ReplicaPlan;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.SettingsByShard;
import io.ternmq.server.settings.StoredNode;
import io.ternmq.server.wiring.BrokerReplicas;
import io.ternmq.server.wiring.KafkaListener;
import io.ternmq.server.wiring.NodeGateways;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.server.wiring.cluster.ClusterKeys;
import io.ternmq.server.wiring.cluster.KeyHolders;
import io.ternmq.server.wiring.cluster.NodeAddresses;
import io.ternmq.server.wiring.cluster.NodeHttp;
import io.ternmq.server.wiring.cluster.NodeRescue;
import io.ternmq.server.wiring.cluster.NodeShard;
import io.ternmq.server.wiring.cluster.PeerProblems;
import io.ternmq.server.wiring.cluster.ShardAddition;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server that runs as a cluster node. It hosts replicas of some or all shards, is the leader of some, and proxies
 * clients of the other shards to their leaders.
 */
public final class ClusteredServer implements AutoCloseable {
    private static final long LAST_ROUND_MS_MAX = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(ClusteredServer.class);
    private static final long LEADERS_NS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Catalog NO_TOPICS = new Catalog();

    private final ShardRouter router = new ShardRouter(List.of());
    private final NodeRuntime runtime;
    private final ClusterKeys keys;
    private final ShardAddition addition;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final NodeConfig config;
    private final String brokerName;
    private final BooleanSupplier stopped;
    private final List<NodeShard> shards = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private volatile @Nullable NodeHttp http;
    private volatile @Nullable NodeGateways gateways;
    private volatile @Nullable KafkaListener kafka;
    private volatile @Nullable RegistryRegistration registryRegistration;

    private ClusteredServer(NodeConfig config, NodePlan plan, BooleanSupplier stopped) {
        this.config = config;
        this.stopped = stopped;
        this.brokerName = plan.firstShard().remoting().brokerName();
        NodeTls.warning(config).ifPresent(LOG::warn);
        this.keys = new ClusterKeys(
                plan.keys(),
                NodeTls.isRequired(config.settings()),
                new KeyHolders(config.cluster().own(), shards));
        router.resize(config.cluster().shard().count(), this::newHandle);
        this.runtime = new NodeRuntime(
                plan,
                new LiveSettings(config.settings(), true),
                router,
                keys,
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE);
        this.addition = new ShardAddition(runtime, config, shards, this::startAdded);
        router.follow(addition::shardCount, this::newHandle);
        runtime.services()
                .watchProblems(new PeerProblems(
                        runtime, config.cluster().own(), config.cluster().zone(), shards));
    }

    private ShardHandle newHandle(int number) {
        String name = SettingsByShard.brokerName(brokerName, number);
        return ShardHandle.replicated(number, name, () -> catalog(number), SystemNanoClock.INSTANCE);
    }

    private Catalog catalog(int number) {
        ClusterNode node = number < shards.size() ? shards.get(number).node() : null;
        // Rejects the request instead of returning an empty catalog. An empty catalog has no users, which would mean
        // that no login is required.
        if (node == null && number == 0) {
            throw new RejectedException(ErrorCode.STOPPED, "this node is starting; try again shortly");
        }
        return node == null ? NO_TOPICS : node.catalog();
    }

    /**
     * Bootstraps, joins or rejoins a cluster. Returns once this node is a member and serves its ports. If no leader is
     * elected within five seconds, returns anyway; the ports are then served as soon as a leader is elected.
     *
     * @throws IOException if a directory or port cannot be used
     * @throws SettingException if settings conflict with each other or with the data directory
     */
    public static ClusteredServer start(ServerConfig serverConfig) throws IOException {
        return start(serverConfig, () -> false);
    }

    /**
     * Like {@link #start(ServerConfig)}, but can be cancelled.
     *
     * @param stopped polled while waiting for other nodes; true aborts the start with an {@link IOException}
     */
    public static ClusteredServer start(ServerConfig serverConfig, BooleanSupplier stopped) throws IOException {
        NodeStart start = NodeStart.of(serverConfig, stopped);
        NodeConfig config = start.config();
        NodePlan node = start.plan();
        StoredNode stored = start.stored();
        if (stored != null) {
            stored.ignored(serverConfig).forEach(LOG::warn);
            NodeAddress own = config.cluster().own();
            if (!own.equals(stored.address())) {
                LOG.info(
                        "This node has moved from {} to {}; no other node relies on its address",
                        stored.address(),
                        own);
                var _ = NodeAddresses.change(node.dataDirectory(), Map.of(stored.address(), own));
            }
        }
        ServerWarmUp.run(config.settings());
        var server = new ClusteredServer(config, node, stopped);
        boolean started = false;
        try {
            var http = new NodeHttp(server.runtime);
            server.http = http;
            ClusterLayout layout = server.add(config).layout();
            int count = layout.shards();
            SettingsByShard.check(serverConfig, count);
            SettingsByShard.checkDirectory(config.settings(), count);
            server.router.resize(count, server::newHandle);

            http.start(server.shard(0).ports());
            // An added shard that this node has not begun is left to ShardAddition, which knows whom to join.
            for (int number = 1;
                    number < Math.max(server.shard(0).storedShardCount(), server.addition.begunCount());
                    number++) {
                var _ = server.add(config.ofShard(number, layout, stored));
            }
            server.gateways = NodeGateways.open(
                    server.runtime,
                    config.cluster().own().port(),
                    server.shards.stream().map(NodeShard::log).toList());
            server.runtime.services().listeners().setReplicas(server::replicas, server::leaderId);
            server.kafka = KafkaListener.open(server.runtime, config.cluster().own(), http::isOpen);
            server.addition.start();
            http.markShardsStarted();
            server.awaitLeaders(http);
            server.shards.forEach(NodeShard::markStarted);
            RegistrationPlan registration = node.registration();
            if (registration != null) {
                server.registryRegistration =
                        new ServiceRegistration(registration, node.firstShard().remoting()).add(server);
            }
            server.runtime.services().settings().followRegistry(serverConfig);
            started = true;
            return server;
        } finally {
            if (!started) {
                server.close();
            }
        }
    }

    /** Waits for the shard leaders, so that clients are served as soon as this node reports ready. */
    private void awaitLeaders(NodeHttp nodeHttp) {
        NanoClock clock = SystemNanoClock.INSTANCE;
        long endNs = clock.nanoTime() + LEADERS_NS_MAX;
        shards.forEach(shard -> shard.awaitLeader(endNs - clock.nanoTime()));
        while (clock.nanoTime() < endNs
                && !(nodeHttp.isAvailable()
                        && nodeHttp.isCaughtUp()
                        && router.shards().stream().allMatch(ClusteredServer::isLinked))) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean isLinked(ShardHandle shard) {
        return shard.state() != ShardHandle.State.LEADERLESS;
    }

    private NodeShard add(NodeConfig shardConfig) throws IOException {
        NodeShard shard = newShard(shardConfig, stopped);
        shards.add(shard);
        shard.start();
        return shard;
    }

    private NodeShard newShard(NodeConfig shardConfig, BooleanSupplier isStopped) {
        return new NodeShard(
                ReplicaPlan.of(shardConfig),
                shards,
                () -> failure.isDone() || isStopped.getAsBoolean(),
                failure::complete,
                runtime,
                keys,
                addition);
    }

    /** Starts a shard that was added to the running cluster. May be repeated after a failure. */
    private void startAdded(NodeConfig shardConfig) throws IOException {
        int number = shardConfig.cluster().shard().number();
        if (number == shards.size() || shards.get(number).node() == null) {
            NodeShard shard = newShard(shardConfig, () -> isClosed.get() || stopped.getAsBoolean());
            if (number == shards.size()) {
                shards.add(shard);
            } else {
                shards.set(number, shard).close();
            }
            shard.start();
            shard.markStarted();
        }
        Objects.requireNonNull(http).serveShards();
        Objects.requireNonNull(gateways).addReplica(number, shards.get(number).log());
    }

    /**
     * Inspects the shards of a stopped node for forced recovery after a permanent loss of quorum.
     *
     * @throws IOException if the directory is not a cluster node's, is in use, or an I/O error occurs
     */
    public static List<NodeRescue> inspectForRescue(ServerConfig serverConfig, Path data) throws IOException {
        return NodeRescue.inspectAll(EngineSettings.shard(serverConfig), data, SystemEpochClock.INSTANCE);
    }

    /** Detaches every shard of a stopped node, so that the node can bootstrap a new cluster. Safe to repeat. */
    public static List<NodeRescue> rescueAll(ServerConfig serverConfig, Path data) throws IOException {
        return NodeRescue.detachAll(EngineSettings.shard(serverConfig), data, SystemEpochClock.INSTANCE);
    }

    /**
     * Signals that this node has stopped replicating and cannot recover. The process should then exit, so that its
     * supervisor notices.
     *
     * @return completes with the reason, on a thread that must not be blocked
     */
    public CompletionStage<String> failure() {
        return failure;
    }

    Node node() {
        return runtime.node();
    }

    NodeShard shard(int number) {
        return shards.get(number);
    }

    private ListenerDirectory.ShardReplicas replicas(int number) {
        ClusterNode node = number < shards.size() ? shard(number).node() : null;
        return BrokerReplicas.of(number, node);
    }

    private int leaderId(int number) {
        NodeAddress leader = number < shards.size() ? shard(number).remoteLeader() : null;
        return leader == null ? ListenerDirectory.NO_LEADER : KafkaListener.brokerId(leader);
    }

    ListenerDirectory listeners() {
        return runtime.services().listeners();
    }

    /** Returns the Kafka port, or 0 if Kafka is disabled or its optional port is in use. */
    public int kafkaPort() {
        KafkaListener listener = kafka;
        return listener == null ? 0 : listener.port();
    }

    public NodeConfig config() {
        return config;
    }

    /** Returns the numbers of the shards that this node currently leads. */
    List<Integer> ledShards() {
        return IntStream.range(0, shards.size())
                .filter(number -> shards.get(number).isServedHere())
                .boxed()
                .toList();
    }

    /** Returns whether this node has caught up and serves clients, directly or by proxy, like {@code /health/ready}. */
    public boolean isReady() {
        NodeHttp nodeHttp = http;
        return nodeHttp != null && nodeHttp.isCaughtUp() && shards.stream().anyMatch(NodeShard::isReady);
    }

    /** Transfers leadership, flushes the logs, and releases ports and directories. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        addition.close();
        runtime.services().settings().close();
        RegistryRegistration registered = registryRegistration;
        if (registered != null) {
            registered.close();
        }
        Optional.ofNullable(http).ifPresent(NodeHttp::markStopping);
        runtime.services().flushBackup(LAST_ROUND_MS_MAX); // the other nodes may be stopping too
        for (int i = shards.size() - 1; i >= 0; i--) {
            shards.get(i).handOver();
        }
        Optional.ofNullable(kafka).ifPresent(KafkaListener::close);
        Optional.ofNullable(gateways).ifPresent(NodeGateways::close);
        // The HTTP server is closed last, because the connections that are relayed to the leader run on its threads.
        try (NodeHttp nodeHttp = http) {
            if (nodeHttp != null) {
                nodeHttp.drain();
            }
            shards.forEach(NodeShard::close);
        }
        runtime.close();
    }
}
