package io.ternmq.server.wiring.cluster;

import io.ternmq.broker.admin.MetadataShardView;
import io.ternmq.broker.core.Follower;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.core.Replicas;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import io.ternmq.cluster.replica.LeadershipLostException;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.log.CommitLog;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.server.settings.ReplicaPlan;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.SettingsByShard;
import io.ternmq.server.settings.ShardPlan;
import io.ternmq.server.settings.Version;
import io.ternmq.server.wiring.ClusterView;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.server.wiring.ShardAdapters;
import io.ternmq.server.wiring.ShardEvents;
import io.ternmq.server.wiring.ShardServer;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.ReplicationFactor;
import io.ternmq.shard.dedup.RecentSends;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard of the cluster on this node. Serves clients while this node is the leader, and proxies them to the leader
 * otherwise.
 */
public final class NodeShard implements ShardHost, MetadataShardView, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShard.class);
    private static final Catalog NO_TOPICS = new Catalog();
    private static final int BROKER_PORT_INDEX = 1;
    private static final long SUCCESSOR_NS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaPlan config;
    private final List<NodeShard> all;
    private final BooleanSupplier stopped;
    private final Consumer<String> failure;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final NodeRuntime runtime;
    private final ShardPlan plan;
    private final RecentSends recentSends = RecentSends.forHeap(
            Math.min(Runtime.getRuntime().maxMemory(), Long.getLong("tern.preallocateForBytes", Long.MAX_VALUE)));
    private volatile @Nullable ClusterNode node;
    private CommittedReplies replies = new CommittedReplies();
    private volatile @Nullable ShardServer serving;
    private volatile @Nullable ShardAdapters adapters;
    private final RelayedPorts ports;
    private final LeaderLink link;
    private final LeaderClusterAdmin operations;
    private final ClusterKeys keys;
    private final ShardAddition addition;

    private final PeerRecovery peerRecovery = new PeerRecovery();

    /** Held while {@link #node} starts, because it may ask for its restart before then. */
    private final Object starting = new Object();

    private volatile boolean isStarted;
    private volatile boolean closing;
    private volatile int replicationFactor = ReplicationFactor.NOT_STORED;

    /**
     * @param all this node's shards, indexed by shard number; grows during startup and when a shard is added
     * @param stopped whether startup should stop waiting for other nodes
     * @param failure receives the reason if the shard cannot recover on this node
     */
    public NodeShard(
            ReplicaPlan config,
            List<NodeShard> all,
            BooleanSupplier stopped,
            Consumer<String> failure,
            NodeRuntime runtime,
            ClusterKeys keys,
            ShardAddition addition) {
        this.addition = addition;
        this.config = config;
        this.all = all;
        this.runtime = runtime;
        this.plan = config.shard();
        this.stopped = stopped;
        this.failure = failure;
        this.clock = runtime.clock();
        this.nanoClock = runtime.nanoClock();
        this.keys = keys;
        var levels = new NodeLevels(all, config.cluster());
        this.operations = new LeaderClusterAdmin(
                config.cluster(), addition, levels, new ReplicaCountChange(runtime, all, levels));
        this.link = new LeaderLink(runtime, config.cluster(), this::position);
        this.ports = new RelayedPorts(config, runtime);
    }

    public RelayedPorts ports() {
        return ports;
    }

    /** Bootstraps, joins or rejoins a cluster. */
    public void start() throws IOException {
        try {
            ports.reserve(ClusterNode.isNew(config.cluster()));
        } catch (IOException inUse) {
            throw new SettingException(inUse.getMessage() + "; stop what uses the port, or choose another one");
        }
        boolean joined = false;
        try {
            synchronized (starting) {
                ClusterNode started = ClusterNode.start(config.cluster(), this, stopped, clock, nanoClock);
                node = started;
                peerRecovery.begin(started);
            }
            ports.start();
            if (number() == 0) {
                keys.start(runtime.node().authentication().verifiedPasswords());
            }
            joined = true;
        } catch (DifferentSettingsException different) {
            throw new SettingException(String.valueOf(different.getMessage()));
        } finally {
            if (!joined) {
                ports.close();
            }
        }
    }

    /** Call once all shards of this node have started. */
    public void markStarted() {
        isStarted = true;
    }

    @Override
    public boolean isStarted() {
        return isStarted;
    }

    public void awaitLeader(long nanosMax) {
        ports.awaitLeader(nanosMax);
    }

    public ClusterNode startedNode() {
        ClusterNode current = node;
        if (current == null) {
            throw new IllegalStateException("shard " + number() + " is not started yet");
        }
        return current;
    }

    /** Returns a source of this replica's current log, which is replaced when the replica is rebuilt. */
    public Supplier<@Nullable CommitLog> log() {
        return () -> startedNode().log();
    }

    /** Returns the other node that leads this shard, by its address for the metadata shard; null if none is known. */
    public @Nullable NodeAddress remoteLeader() {
        NodeAddress leader = link.address();
        return leader == null ? null : config.cluster().shard().baseAddress(leader);
    }

    /** Returns whether this node leads this shard and serves its clients. */
    public boolean isServedHere() {
        return serving != null;
    }

    /** Returns whether clients are served on this shard's ports, directly or by proxy. */
    public boolean isReady() {
        ShardServer served = serving;
        return served == null ? ports.leader() != null : served.isReady();
    }

    private int number() {
        return config.cluster().shard().number();
    }

    public ClusterLayout layout() {
        return startedNode().layout();
    }

    @Override
    public ClusterLayout layout(ClusterLayout stored) {
        int replicas = all.get(0).replicationFactor();
        ClusterLayout grown = stored.withAtLeast(addition.shardCount());
        return replicas == ReplicationFactor.NOT_STORED ? grown : grown.withReplicas(replicas);
    }

    /** Keeps the last value while the catalog is being reloaded. Metadata shard only. */
    private int replicationFactor() {
        ClusterNode current = node;
        int stored = current == null ? ReplicationFactor.NOT_STORED : ReplicationFactor.of(current.catalog());
        if (stored != ReplicationFactor.NOT_STORED) {
            replicationFactor = stored;
        }
        return replicationFactor;
    }

    /** Returns the number of shards with which this node bootstrapped or joined the cluster. */
    public int storedShardCount() {
        return startedNode().storedLayout().shards();
    }

    List<NodeAddress> members() {
        ClusterNode current = node;
        return current == null ? List.of() : current.members();
    }

    @Override
    public ReplicaPlacement placement() {
        List<List<NodeAddress>> members = all.stream().map(NodeShard::members).toList();
        boolean isKnown = members.size() == shardCount() && members.stream().noneMatch(List::isEmpty);
        return isKnown ? new ReplicaPlacement(members) : ReplicaPlacement.UNKNOWN;
    }

    @Override
    public Catalog catalog() {
        return startedNode().catalog();
    }

    public long position() {
        ClusterNode current = node;
        return current == null ? 0 : current.position();
    }

    /** Returns this shard's Raft node, or null during startup. */
    public @Nullable ClusterNode node() {
        return node;
    }

    @Override
    public String respondToShardCheck(int number) {
        return addition.respond(number);
    }

    private int shardCount() {
        ClusterNode current = all.get(0).node;
        return current == null
                ? layout(config.cluster().shard().layout()).shards()
                : current.layout().shards();
    }

    /**
     * Returns all other shards, including those not started yet, because routes must not depend on startup progress.
     */
    private List<PeerShard> others() {
        NodeShard first = all.get(0);
        return IntStream.range(0, shardCount())
                .filter(number -> number != number())
                .mapToObj(number -> number < all.size() && all.get(number).node != null
                        ? all.get(number).asPeerOf(this)
                        : notStarted(number, first.plan.remoting().brokerName()))
                .toList();
    }

    private PeerShard notStarted(int number, String firstName) {
        int portsAbove = (number - number()) * ShardSpec.PORTS_APART;
        NodeAddress own = config.cluster().own();
        String address = new NodeAddress(own.host(), own.port() + portsAbove).toString();
        String name = SettingsByShard.brokerName(firstName, number);
        return new PeerShard(number, name, address, address, portsAbove, NO_TOPICS);
    }

    private PeerShard asPeerOf(NodeShard shard) {
        // This node's own address works even if another node leads the shard, because connections to it are proxied to
        // the leader.
        String own = config.cluster().own().toString();
        ServingNode other = ports.leader();
        boolean isServedHere = serving != null;
        String address = isServedHere || other == null
                ? own
                : new NodeAddress(other.host(), other.ports().get(BROKER_PORT_INDEX)).toString();
        return new PeerShard(
                number(),
                plan.remoting().brokerName(),
                address,
                isServedHere ? replicas().proxy() : own,
                (number() - shard.number()) * ShardSpec.PORTS_APART,
                catalog());
    }

    // ---- called on the replica thread

    @Override
    public ShardLog open(long newLogId) throws IOException {
        replies = new CommittedReplies();
        var shardSettings = plan.replicaStorage(newLogId).withMemory(runtime.budget());
        var directory = DiskDirectory.open(plan.logDirectory());
        return ShardLog.open(shardSettings, directory, clock, events(), recentSends);
    }

    @Override
    public void lead(ShardLog log) {
        Shard shard;
        if (config.acknowledgesEarly()) {
            log.enableEarlyAck();
        }
        try {
            Catalog metadata = number() == 0 ? log.catalog() : all.get(0).catalog();
            shard = Shard.lead(
                    runtime.settingsToLead(number(), log, metadata.featureLevel()), log, clock, nanoClock, events());
        } catch (RuntimeException | Error e) {
            closeQuietly(log);
            throw e;
        }
        MetadataShardView first = number() == 0 ? null : all.get(0);
        serving = ShardServer.start(
                runtime,
                plan,
                shard,
                replies,
                new ClusterView(
                        this::replicas,
                        this::others,
                        () -> all.get(0).node != null,
                        () -> NodeShardReplica.ofOthers(number(), shardCount(), all),
                        first,
                        operations,
                        this::holdClients));
        ports.servedHere();
        LOG.info("This node leads {}and serves clients", name());
    }

    /** Makes new clients wait, and returns the protocol adapters that will serve them. */
    private ShardAdapters holdClients() {
        ports.holdClients();
        ShardAdapters opened =
                Objects.requireNonNullElseGet(adapters, () -> new ShardAdapters(runtime, plan, ports.localLoops()));
        adapters = opened;
        return opened;
    }

    /** Returns the shard name with a trailing space, or an empty string if there is only one shard. */
    private String name() {
        return shardCount() == 1 ? "" : "shard " + number() + " ";
    }

    private ShardEvents events() {
        return new ShardEvents(
                runtime.plan().dataDirectory(), replies, LeadershipLostException.class::isInstance, peerRecovery);
    }

    /**
     * Passes shard events on to this shard's Raft node. Corruption reports are buffered until the Raft node has
     * started, because the log is opened, and may be found corrupt, before this node joins the Raft group.
     */
    private final class PeerRecovery implements ShardEvents.ClusterListener {
        private final Map<Long, Long> pendingCorruptions = new HashMap<>();

        synchronized void begin(ClusterNode started) {
            pendingCorruptions.forEach(started::repair);
            pendingCorruptions.clear();
        }

        @Override
        public void onLeaderChange() {
            ShardServer served = serving;
            if (served != null) {
                served.closeClientConnections();
            }
        }

        @Override
        public synchronized void onCorruption(long position, long bytes) {
            ClusterNode current = node;
            if (current != null) {
                current.repair(position, bytes);
            } else {
                pendingCorruptions.put(position, bytes);
            }
        }

        @Override
        public void onDiskFull(boolean isFull) {
            ClusterNode current = node;
            if (current != null) {
                current.diskFull(isFull);
            }
        }
    }

    @Override
    public String respondToInspection(String request) {
        return PeerInspection.respond(runtime, config.cluster().zone(), request);
    }

    @Override
    public String version() {
        return Version.current();
    }

    @Override
    public String respondToKeyRequest(String request) {
        return keys.respond(request);
    }

    private Replicas replicas() {
        ClusterNode current = node;
        if (current == null) {
            return new Replicas(config.cluster().own().toString(), 0, List.of());
        }
        List<Follower> followers = current.followers().stream()
                .map(view -> new Follower(view.address().toString(), view.behind(), view.behindMs(), view.silentMs()))
                .toList();
        return new Replicas(config.cluster().own().toString(), current.term(), followers);
    }

    private static void closeQuietly(ShardLog log) {
        try {
            log.close();
        } catch (IOException e) {
            LOG.debug("Failed to close the log after an earlier failure", e);
        }
    }

    @Override
    public void resign(boolean isReplaced) {
        ShardServer served = serving;
        if (served != null && isReplaced) {
            served.closeClientConnections();
        }
        ports.resume();
        if (served != null) {
            served.close();
            // Clear this field only after close(). During close() the shard may still learn of a new leader, and
            // onLeaderChange then needs the field to close the client connections.
            serving = null;
            LOG.info("This node does not lead {}any more", name());
        }
    }

    @Override
    public void transferAnnounced() {
        if (!closing) { // If this node is stopping, its clients should fail over instead of waiting here.
            ports.transferAnnounced();
        }
    }

    @Override
    public void replaced() {
        Thread restart = new Thread(
                () -> {
                    synchronized (starting) {
                        restartNode();
                    }
                },
                "tern-shard-restart");
        restart.setDaemon(true);
        restart.start();
    }

    private boolean isStopped() {
        return closing || stopped.getAsBoolean();
    }

    private void restartNode() {
        startedNode().close();
        try {
            ClusterNode started = ClusterNode.start(config.cluster(), this, this::isStopped, clock, nanoClock);
            node = started;
            if (closing) {
                started.close();
            }
        } catch (IOException | RuntimeException e) {
            if (!isStopped()) {
                failed("it could not restart after its membership in the shard changed", e);
            }
        }
    }

    @Override
    public void failed(String reason, Throwable cause) {
        LOG.error("This node has stopped replicating shard {}: {}", number(), reason, cause);
        failure.accept(reason);
    }

    @Override
    public void servedBy(@Nullable ServingNode newLeader) {
        link.follow(
                newLeader == null
                        ? null
                        : new NodeAddress(newLeader.host(), newLeader.ports().get(BROKER_PORT_INDEX)));
        ports.servedBy(newLeader);
    }

    @Override
    public FrameStream.Listener acceptStream(FrameStream stream) {
        return runtime.rpc().accept(number(), stream);
    }

    /**
     * Prepares to stop replicating: transfers this shard's leadership to another node, if this node is the leader.
     * Requests are still forwarded to the leader afterwards.
     */
    public void handOver() {
        closing = true;
        if (number() == 0) {
            keys.close();
        }
        ClusterNode current = node;
        if (current != null && current.transferLeadership()) {
            // Waits for the new leader, so that clients are proxied to it before this node stops.
            ports.awaitLeader(SUCCESSOR_NS_MAX);
        }
    }

    /** Releases ports and directories. Call {@link #handOver} first. */
    @Override
    public void close() {
        ClusterNode current = node;
        if (current != null) {
            current.close();
        }
        Optional.ofNullable(adapters).ifPresent(ShardAdapters::close);
        ports.close();
        link.close();
    }
}
