package io.ternmq.cluster;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.control.LeaderView;
import io.ternmq.cluster.control.MembershipMonitor;
import io.ternmq.cluster.control.ReplicaBalancer;
import io.ternmq.cluster.leader.ClockMonitor;
import io.ternmq.cluster.leader.DiskMonitor;
import io.ternmq.cluster.leader.FollowerDiskMonitor;
import io.ternmq.cluster.leader.LeaderLog;
import io.ternmq.cluster.leader.LeadershipTransfer;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.observer.RemoteShard;
import io.ternmq.cluster.peer.Observers;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.recovery.CorruptRanges;
import io.ternmq.cluster.recovery.LogFetcher;
import io.ternmq.cluster.replica.LeaderLease;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.cluster.runtime.LeaderTracker;
import io.ternmq.cluster.runtime.LocalReplica;
import io.ternmq.cluster.runtime.NodeStartup;
import io.ternmq.cluster.runtime.PeerEndpoint;
import io.ternmq.cluster.runtime.RaftLifecycle;
import io.ternmq.cluster.runtime.ReplicaLoop;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.cluster.storage.StartReserve;
import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster node's runtime for one shard, in one of the roles of {@link io.ternmq.cluster.role.NodeRole}. Without a
 * local replica, the shard is accessed as a {@link RemoteShard}. Thread-safe.
 */
public final class ClusterNode implements AutoCloseable {
    /** The log is currently unreadable. */
    public static final long NOT_OPEN = ShardReads.NOT_OPEN;

    private static final long KEY_MS_MAX = 2_000;
    private static final long SHARD_CHECK_MS_MAX = 2_000;

    private final ClusterSettings settings;
    private final NodeState state;
    private final RatisNode ratis;
    private final Replica replica;
    private final LocalReplica local;
    private final ShardReads reads;
    private final Observers observers;
    private final CorruptRanges corruptRanges;
    private final LeadershipTransfer transfer;
    private final ClockMonitor clockMonitor;
    private final FollowerDiskMonitor followerDisks;
    private final MembershipMonitor membershipMonitor;
    private final ReplicaBalancer replicaBalancer;
    private final LeaderTracker leaderTracker;
    private final ReplicaLoop loop;
    private final NodeStartup startup;
    private final PeerEndpoint endpoint;

    private ClusterNode(
            ClusterSettings settings, ShardHost host, BooleanSupplier stopped, EpochClock clock, NanoClock nanoClock)
            throws IOException {
        this.settings = settings;
        this.ratis = new RatisNode(this::builder, nanoClock);
        this.state = new NodeState(settings.shard().layout(), host::layout);
        var membership = new LocalMembership(settings.directory(), settings.own());
        NodeStartup.deleteLeftovers(settings, membership.find());
        var appliedIndex = new AppliedIndexTracker(new AppliedIndexFile(DiskDirectory.open(settings.directory())));
        var disk = new DiskMonitor(settings.directory(), clock, this::transferToNodeWithSpace);
        LeaderLease lease = LeaderLease.below(settings.electionTimeoutMs() / 2, nanoClock);
        this.replica = new Replica(host, clock, appliedIndex, lease, disk::hasFreeSpace, RatisSettings.PART_BYTES_MAX);
        this.local = new LocalReplica(settings, host, state, membership, ratis, replica, appliedIndex, disk);
        this.reads = new ShardReads(replica::log, replica::catalog, replica::isLeading);
        this.observers = new Observers(clock);
        this.corruptRanges = new CorruptRanges(clock);

        this.clockMonitor = new ClockMonitor(local::nodes, clock, settings.identity());
        this.followerDisks =
                new FollowerDiskMonitor(replica, local::nodes, local::followers, clock, settings.identity());
        this.membershipMonitor = new MembershipMonitor(
                settings, this::nodesIfMovable, () -> appliedIndex.written().index(), host::replaced);
        this.replicaBalancer = new ReplicaBalancer(settings, host::placement, state::layout, clock);

        BooleanSupplier isStopped = () -> state.isStopping() || stopped.getAsBoolean();
        var leaderLog = new LeaderLog(clock, settings.shard());
        var logFetcher = new LogFetcher(
                host, settings.shardDirectory(), disk::freeBytes, appliedIndex, membership::skipTo, isStopped);
        this.transfer = new LeadershipTransfer(ratis, replica, host, membership, leaderLog, settings.identity());
        var raft = new RaftLifecycle(
                local, leaderLog, transfer, clockMonitor::isSkewedAsLeader, logFetcher, clock, nanoClock);
        this.leaderTracker = new LeaderTracker(local, raft, clock);
        this.loop = new ReplicaLoop(local, raft, transfer, clockMonitor::isSkewed, corruptRanges, clock);
        this.startup =
                new NodeStartup(local, raft, loop, leaderTracker, logFetcher, this::startMonitors, isStopped, clock);
        this.endpoint = new PeerEndpoint(local, raft, startup, leaderLog, observers, clock, transfer, reads);
    }

    /**
     * Bootstraps a cluster, joins one, or resumes the membership stored in the directory. Blocks while waiting for
     * other nodes.
     *
     * @param stopped polled while waiting; true aborts the start with an {@link IOException}
     * @param clock wall-clock milliseconds
     * @param nanoClock monotonic time
     * @throws IOException if the directories are unusable or the inter-node port is in use
     */
    public static ClusterNode start(
            ClusterSettings settings, ShardHost host, BooleanSupplier stopped, EpochClock clock, NanoClock nanoClock)
            throws IOException {
        OwnerOnly.createDirectories(settings.directory());
        StartReserve.release(DiskDirectory.open(settings.directory()));
        while (true) {
            var node = new ClusterNode(settings, host, stopped, clock, nanoClock);
            try {
                if (node.startup.run()) {
                    return node;
                }
            } catch (IOException | RuntimeException e) {
                node.close();
                throw e;
            }
            node.close(); // it has abandoned a join, and starts again without a replica
        }
    }

    /** Returns whether this node has bootstrap settings and no stored membership. */
    public static boolean isNew(ClusterSettings settings) {
        return !settings.bootstrapNodes().isEmpty() && LocalMembership.isAbsent(settings.directory());
    }

    /** Returns whether the directory for Raft state has a membership, or an unfinished join. */
    public static boolean hasMembership(Path directory) {
        return !LocalMembership.isAbsent(directory);
    }

    private RaftServer.Builder builder(RaftPeerId id) throws IOException {
        return endpoint.builder(id);
    }

    private void startMonitors() {
        clockMonitor.start();
        followerDisks.start();
        membershipMonitor.start();
        if (settings.shard().number() == 0) {
            replicaBalancer.start(replica::isLeading, this::reachableNodes);
        }
    }

    private ClockMonitor.@Nullable Nodes nodesIfMovable() {
        return replica.isLeading() || !layout().isSpread() ? null : local.nodes();
    }

    private void transferToNodeWithSpace(long freeBytes) throws IOException {
        transfer.toNodeWithSpace(freeBytes);
    }

    /**
     * Reports that the log has started or stopped rejecting messages because the disk is full. While the disk is full,
     * leadership moves to a node with free space. Thread-safe and non-blocking.
     */
    public void diskFull(boolean isFull) {
        local.disk().setFull(isFull);
    }

    /**
     * Schedules the repair of a corrupt log range from another replica; the outcome is logged. Thread-safe and
     * non-blocking.
     */
    public void repair(long position, long bytes) {
        corruptRanges.add(position, bytes);
    }

    /**
     * Asks another node to compare or share the encryption key for user secrets. The request is encrypted in transit
     * only if inter-node TLS is enabled. Blocks for up to two seconds.
     *
     * @return null if that node runs an older version
     */
    public @Nullable String requestKeyExchange(NodeAddress node, String request) throws IOException {
        return PeerRpc.KEY.call(node, settings.identity(), request, KEY_MS_MAX);
    }

    /** Returns a node's response to an inspection request; null if its version does not know the request. Blocks. */
    public @Nullable String requestInspection(NodeAddress node, String request, long timeoutMs) throws IOException {
        return PeerRpc.INSPECT.call(node, settings.identity(), request, timeoutMs);
    }

    /**
     * Asks another node whether it could start a new shard. Blocks for up to two seconds.
     *
     * @return null if that node runs an older version
     */
    public @Nullable String checkShard(NodeAddress node, int number) throws IOException {
        return PeerRpc.NEW_SHARD.call(node, settings.identity(), Integer.toString(number), SHARD_CHECK_MS_MAX);
    }

    /** Returns this node and those that it has heard from as the leader, with or without a replica. */
    public List<NodeAddress> reachableNodes() {
        return observers.reachableNodes(settings.own(), followers());
    }

    /** Returns the shard's replicas as known locally, by Raft id. */
    public Map<String, NodeAddress> membersById() {
        RemoteShard shard = state.remote();
        NodeMembership known = shard == null ? local.membership().get() : shard.membership();
        return known.group().getPeers().stream()
                .collect(Collectors.toMap(peer -> peer.getId().toString(), NodeMembership::address));
    }

    /** Returns this node's Raft id; null if it has no replica. */
    public @Nullable String id() {
        return isRemote() ? null : local.membership().get().id().toString();
    }

    /** Returns the layout with which this node bootstrapped or joined. */
    public ClusterLayout storedLayout() {
        return local.membership().get().layout();
    }

    public ClusterLayout layout() {
        return state.layout();
    }

    /**
     * Returns the shard's replicas as known locally; empty while this node belongs to no cluster. As in
     * {@code ReplicaPlacement}, each node is identified by its address for the metadata shard.
     */
    public List<NodeAddress> members() {
        RemoteShard shard = state.remote();
        try {
            List<NodeAddress> members = shard == null
                    ? NodeMembership.addresses(ratis.nodes().getPeers())
                    : shard.membership().addresses();
            return members.stream().map(settings.shard()::baseAddress).toList();
        } catch (IOException | IllegalStateException e) {
            return List.of();
        }
    }

    /** Returns the local view of the shard's committed catalog. The instance may change between calls. Thread-safe. */
    public Catalog catalog() {
        RemoteShard shard = state.remote();
        return shard == null ? replica.catalog() : shard.catalog();
    }

    /** Returns the locally known committed log position in bytes, or 0 while the log is opening. Thread-safe. */
    public long position() {
        RemoteShard shard = state.remote();
        return shard == null ? local.position() : shard.position();
    }

    /**
     * Returns the position up to which {@link #read} finds messages, or {@link #NOT_OPEN}. A read may also find
     * messages slightly beyond that position. Thread-safe.
     */
    public long readableTo() {
        RemoteShard shard = state.remote();
        if (shard != null) {
            return shard.isKnown() ? shard.position() : NOT_OPEN;
        }
        CommitLog log = replica.log();
        return log == null ? NOT_OPEN : log.committedPosition();
    }

    /**
     * Tails the shard's committed messages, from the local replica or else from the leader. Thread-safe; may block on
     * disk or network I/O.
     *
     * @param tail selects the messages; owned by one reader
     * @param from where to resume
     * @param consumer receives each message, in order within a queue; the record is valid only during the call
     * @param scratch the calling thread's buffers
     * @return the next cursor; {@code from} if nothing new is available on this node; less if the log was truncated;
     *     the position {@link #NOT_OPEN} if the read failed
     */
    public TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        RemoteShard shard = state.remote();
        return shard == null
                ? reads.read(tail, from, consumer, scratch)
                : shard.messages().read(tail, from, consumer);
    }

    /**
     * Looks up messages by log position, locally or at the leader. Thread-safe; may block.
     *
     * @param found receives each message that still exists
     * @return false if the caller must retry because this replica lags or no node responds
     */
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        RemoteShard shard = state.remote();
        return shard == null
                ? reads.find(positions, found, scratch)
                : shard.messages().find(positions, found);
    }

    /** Returns the local replica's log; null while it is being opened, or if there is none. Thread-safe. */
    public @Nullable CommitLog log() {
        return isRemote() ? null : replica.log();
    }

    /** Returns whether this node has no replica of the shard. Thread-safe. */
    public boolean isRemote() {
        return state.remote() != null;
    }

    /** Returns the current Raft term, or 0 while this node belongs to no cluster. */
    public long term() {
        try {
            return ratis.division().getInfo().getCurrentTerm();
        } catch (IOException | IllegalStateException e) {
            return 0;
        }
    }

    /** Returns the {@link #members} that keep up with this node, including itself; empty unless it is the leader. */
    public List<NodeAddress> inSyncMembers() {
        Stream<NodeAddress> followers =
                followers().stream().filter(FollowerView::isInSync).map(FollowerView::address);
        return replica.isLeading()
                ? Stream.concat(Stream.of(settings.own()), followers)
                        .map(settings.shard()::baseAddress)
                        .toList()
                : List.of();
    }

    /** Returns null unless this node is the leader. */
    public @Nullable LeaderView leaderView() {
        if (!replica.isLeading()) {
            return null;
        }
        try {
            var log = ratis.division().getRaftLog();
            return new LeaderView(
                    settings.own(),
                    term(),
                    log.getLastCommittedIndex() + 1,
                    log.getNextIndex(),
                    followers(),
                    replicaBalancer.current());
        } catch (IOException | IllegalStateException e) {
            return null;
        }
    }

    /** Returns the followers, most recent heartbeat first; empty unless this node is the leader. */
    public List<FollowerView> followers() {
        return local.followers();
    }

    /**
     * Transfers leadership if this node is the leader, and flushes this node's state. Until this node is closed, it
     * keeps reporting which node is the current leader.
     *
     * @return whether leadership was transferred
     */
    public boolean transferLeadership() {
        state.stop();
        try {
            var _ = loop.awaitEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return transfer.hasSucceeded();
    }

    /** Transfers leadership if this node is the leader, flushes its state and stops. */
    @Override
    public void close() {
        state.stop();
        try {
            startup.close();
            membershipMonitor.close();
            replicaBalancer.close();
            if (!loop.awaitEnd()) {
                replica.close();
            }
            leaderTracker.close();
            RemoteShard shard = state.remote();
            if (shard != null) {
                shard.close();
            }
            clockMonitor.close();
            followerDisks.close();
            ratis.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("cluster: could not be closed cleanly; the next start recovers it", e);
        }
    }
}
