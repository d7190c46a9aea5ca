package io.ternmq.cluster.runtime;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.membership.ClusterBootstrap;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.membership.RescuedNodes;
import io.ternmq.cluster.membership.StoredShard;
import io.ternmq.cluster.observer.RemoteShard;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.peer.StagingRequest;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.recovery.LogFetcher;
import io.ternmq.cluster.recovery.LogSource;
import io.ternmq.cluster.recovery.ReplicaCopy;
import io.ternmq.cluster.recovery.RequiredLog;
import io.ternmq.cluster.replica.LogDamage;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.role.NodeState;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.cluster.storage.StartReserve;
import io.ternmq.log.CommitLog;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.shard.ShardLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.EpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a node from {@code UNATTACHED} to its role: bootstraps a Raft group, joins one, observes one, or resumes the
 * stored membership. Also turns an observer into a replica.
 */
public final class NodeStartup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStartup.class);

    /** About what the leader's Raft log retains under load. */
    private static final long JOIN_LAG_BYTES = 16L * 1024 * 1024;

    private final LocalReplica local;
    private final RaftLifecycle raft;
    private final ReplicaLoop loop;
    private final LeaderTracker leaderTracker;
    private final LogFetcher logFetcher;
    private final Runnable onMember;
    private final BooleanSupplier stopped;
    private final EpochClock clock;
    private final ClusterSettings settings;
    private final NodeState state;
    private final LocalMembership membership;
    private final RatisNode ratis;
    private final Replica replica;
    private final ReplicaCopy copy;

    /**
     * A fingerprint of the local log. The other nodes request it while the cluster is bootstrapped; see
     * {@link ClusterBootstrap#summary}.
     */
    private volatile String bootstrapData = "";

    /** The Raft id under which this node waits to be added. Set only once Ratis runs under it. */
    private volatile @Nullable String stagedId;

    private volatile boolean hasRun;

    public NodeStartup(
            LocalReplica local,
            RaftLifecycle raft,
            ReplicaLoop loop,
            LeaderTracker leaderTracker,
            LogFetcher logFetcher,
            Runnable onMember,
            BooleanSupplier stopped,
            EpochClock clock) {
        this.local = local;
        this.raft = raft;
        this.loop = loop;
        this.leaderTracker = leaderTracker;
        this.logFetcher = logFetcher;
        this.onMember = onMember;
        this.stopped = stopped;
        this.clock = clock;
        this.settings = local.settings();
        this.state = local.state();
        this.membership = local.membership();
        this.ratis = local.ratis();
        this.replica = local.replica();
        this.copy = new ReplicaCopy(settings, new CopyActions(), stopped, clock);
    }

    /**
     * Removes leftover files. They remain if this node's replica was reassigned, if a deletion was interrupted,
     * or if a join was interrupted before this node got a Raft id.
     */
    public static void deleteLeftovers(ClusterSettings settings, @Nullable NodeMembership known) throws IOException {
        ShardFiles.delete(ShardFiles.deleted(settings.shardDirectory()));
        if (known == null) {
            new RaftStorageFiles(settings.directory()).setAside();
            Files.deleteIfExists(settings.directory().resolve("applied"));
        } else if (!known.hasReplica()) {
            ShardFiles.delete(settings);
        }
    }

    /**
     * Blocks while waiting for other nodes.
     *
     * @return false if this node has abandoned an interrupted join, and must be closed and started again
     */
    public boolean run() throws IOException {
        NodeMembership known = membership.find();
        boolean hasReplica = known == null ? bootstrapOrJoin() : resume(known);
        if (hasReplica) { // the log is complete, so nothing will resume a copy
            ShardFiles.delete(ShardFiles.staging(settings.shardDirectory()));
        }
        leaderTracker.start();
        hasRun = !hasReplica || startReplication();
        return hasRun;
    }

    String bootstrapData() {
        return bootstrapData;
    }

    /** Returns whether this node has a replica. */
    private boolean resume(NodeMembership known) throws IOException {
        if (!known.hasReplica()) {
            observe(known);
            return false;
        }
        membership.checkRaftState(local.appliedIndex().flushed().index());
        if (!membership.isJoining() && StoredShard.hasMoved(settings.directory())) {
            announceMove(known);
        }
        if (membership.isJoining()) {
            state.toJoining(known.layout());
        } else {
            state.toVoter(known.layout());
        }
        openOrRestore(known);
        local.requireNoOlderNodes();
        // Checked only for shard 0: each unreachable member delays the start, and the shards start one after another.
        if (settings.shard().number() == 0) {
            local.requireNotRescuedElsewhere();
        }
        raft.serve();
        return true;
    }

    /** If the other nodes have kept running since this node's address was changed, it replaces its former self. */
    private void announceMove(NodeMembership known) throws IOException {
        NodeAddress atLeader = local.addressAtLeader();
        if (local.mustRejoin(atLeader)) {
            LOG.info("This node has moved from {} to {}, and rejoins under a new id", atLeader, settings.own());
            membership.beginJoin(known.group(), known.layout(), false);
        } else if (settings.own().equals(atLeader)) {
            StoredShard.confirmMove(settings.directory());
        } else if (known.group().getPeers().size() > 1) {
            LOG.info(
                    "This node has moved to {}. If the other nodes cannot elect a leader without it, each of them needs"
                            + " the same 'tern cluster set-address' command",
                    settings.own());
        }
    }

    /**
     * Starts the replica thread, and completes a join. A staged node that has restarted does not wait for further
     * requests: it may be the node that has to send them, which it can only once all its shards have started.
     *
     * @return false if a staged join was abandoned
     */
    private boolean startReplication() throws IOException {
        boolean isJoining = membership.isJoining(); // the thread may begin another join, which the next start completes
        // start the thread first: during the join, the leader may request a catch-up or Ratis may need a restart
        loop.start();
        if (isJoining) {
            var bootstrap = new ClusterBootstrap(settings, () -> stopped.getAsBoolean() || replica.isFailed());
            NodeMembership joining = membership.get();
            RaftGroup members = membership.isStaged()
                    ? awaitAddition(bootstrap, joining)
                    : bootstrap.join(joining, membership.formerId(), this::voteIn);
            if (stopped.getAsBoolean()) {
                throw new IOException("stopped while joining the cluster");
            }
            if (members.getPeer(joining.id()) == null) {
                membership.abandonJoin(members);
                return false;
            }
            membership.store(membership.get().with(members));
            state.joined();
        }
        StartReserve.fill(DiskDirectory.open(settings.directory()));
        onMember.run();
        return true;
    }

    private RaftGroup awaitAddition(ClusterBootstrap bootstrap, NodeMembership joining) throws IOException {
        stagedId = joining.id().toString();
        try {
            return bootstrap.awaitAddition(joining, copy::isWanted);
        } finally {
            stagedId = null;
        }
    }

    /**
     * Makes this node able to vote in a group that already counts it as a member. After an interrupted join, the other
     * members may be waiting for this node's vote although this node never received the new configuration.
     */
    private void voteIn(RaftGroup group) {
        if (membership.adopt(group)) {
            ratis.leave(); // the supervisor then restarts Ratis with the adopted configuration
        }
    }

    /** Returns whether this node has a replica. */
    private boolean bootstrapOrJoin() throws IOException {
        var clusterBootstrap = new ClusterBootstrap(settings, stopped);
        RaftPeerId firstId = RaftPeerId.valueOf(NodeMembership.bootstrapId(settings.own()));
        if (!settings.bootstrapNodes().isEmpty()) {
            bootstrapData = settings.bootstrapNodes().size() == 1 ? "" : summarizeLog(clusterBootstrap.initialGroup());
            ratis.listen(firstId); // so that peers see that this node is new too
        }
        RaftGroup running = clusterBootstrap.findRunning(bootstrapData);
        RaftGroup nodes;
        ClusterLayout layout = settings.shard().layout();
        if (running == null) {
            nodes = bootstrapData.isEmpty() ? clusterBootstrap.initialGroup() : clusterBootstrap.singleNodeGroup();
        } else {
            if (!bootstrapData.isEmpty()) {
                RescuedNodes.requireNotLeft(settings, running);
            }
            nodes = running;
            layout = clusterBootstrap.layout(running);
        }
        if (layout.isSpread() && Peers.find(nodes, settings.own()) == null) {
            requireNoMessages(nodes);
            observe(new NodeMembership(firstId, nodes, layout, false));
            return false;
        }
        if (running == null) {
            state.toVoter(layout);
            open(nodes);
            membership.store(new NodeMembership(firstId, nodes, layout, true));
            ratis.bootstrap(nodes);
        } else {
            ratis.close();
            requireNoOtherMessages(running, clusterBootstrap);
            if (settings.shard().number() == 0
                    && Peers.find(running, settings.own()) != null
                    && !ClusterBootstrap.wasLate(running, settings.own(), settings.identity())) {
                LOG.warn(
                        "The cluster has a node at {}, but {} has none of its state. Copying the log from the other"
                                + " nodes. If the disk was not replaced, stop this node and mount its volume",
                        settings.own(),
                        settings.shardDirectory());
            }
            beginJoin(running, layout, false);
        }
        return true;
    }

    private String summarizeLog(RaftGroup cluster) throws IOException {
        if (!Files.exists(settings.shardDirectory().resolve("log"))) {
            return "";
        }
        try (ShardLog log = local.host().open(logId(cluster))) {
            return ClusterBootstrap.summary(log.log());
        } catch (LogOpenException e) {
            // This happens, for example, if copying the log was interrupted.
            return "a log that cannot be opened, in " + settings.shardDirectory();
        }
    }

    /**
     * Rejects a directory that holds messages. Such messages come from a standalone server. They would become
     * inaccessible, because this node gets no replica of the shard.
     */
    private void requireNoMessages(RaftGroup nodes) throws DifferentSettingsException {
        if (Files.exists(settings.shardDirectory().resolve("log"))) {
            throw new DifferentSettingsException(settings.shardDirectory() + ": has messages, and the shard is on "
                    + NodeMembership.addresses(nodes.getPeers())
                    + "; join with an empty directory, since a server with messages must bootstrap a cluster alone");
        }
    }

    /** Rejects a log of another server that holds messages, because the join would replace it by the cluster's. */
    private void requireNoOtherMessages(RaftGroup running, ClusterBootstrap bootstrap) throws IOException {
        if (!Files.exists(settings.shardDirectory().resolve("log"))) {
            return;
        }
        long clusterLogId = bootstrap.logId(running);
        try (ShardLog own = local.host().open(clusterLogId)) {
            own.publishAll();
            CommitLog log = own.log();
            if (log.logId() != clusterLogId
                    && own.catalog().topics().stream()
                            .flatMapToInt(topic -> IntStream.of(topic.queueNos()))
                            .anyMatch(queueNo -> log.nextOffset(queueNo) > 0)) {
                throw new DifferentSettingsException(settings.shardDirectory()
                        + ": has the messages of another server than the cluster on "
                        + NodeMembership.addresses(running.getPeers())
                        + ", which cannot take them over. Join with an empty data directory. To serve these messages,"
                        + " start without --cluster and --join");
            }
        } catch (LogOpenException e) {
            LOG.debug("The log cannot be opened; the join moves it aside", e);
        }
    }

    /**
     * Starts as an observer without a replica. An observer listens on the same ports as a replica would, so that
     * callers can ask it which nodes have replicas.
     */
    private void observe(NodeMembership remoteState) throws IOException {
        if (!ratis.isStarted()) {
            ratis.listen(remoteState.id());
        }
        membership.store(remoteState);
        var shard = new RemoteShard(remoteState, settings, clock, copy::copiedBytes, this::addReplica);
        state.toObserver(remoteState.layout(), shard);
        shard.start();
        if (settings.shard().number() == 0) {
            shard.awaitCatalog(stopped);
        }
    }

    /** Handles a request to add a replica on this node. Thread-safe. */
    String addReplica() {
        if (state.remote() == null) {
            return "has it";
        }
        copy.begin();
        return "copies it";
    }

    /** Handles a request to prepare a replica on this node. Thread-safe. */
    String stageReplica(StagingRequest request) {
        return hasRun && state.remote() != null ? copy.respond(request) : StagingRequest.PENDING;
    }

    /** Callbacks for a replica that was assigned to this node. */
    private final class CopyActions implements ReplicaCopy.Actions {
        @Override
        public void copy() throws IOException {
            RemoteShard remoteState = state.remote();
            if (remoteState != null) {
                copyLog(remoteState.membership().group());
            }
        }

        @Override
        public boolean join(boolean isStaged) throws IOException {
            RemoteShard remoteState = state.remote();
            if (remoteState != null) {
                beginJoin(remoteState.membership().group(), state.layout(), isStaged);
                remoteState.stopStoringMembers();
                if (!startReplication()) {
                    return false;
                }
                remoteState.close();
            }
            return true;
        }

        @Override
        public @Nullable String stagedId() {
            return stagedId;
        }

        @Override
        public void discard() {
            if (state.remote() != null) {
                local.host().replaced();
            }
        }

        @Override
        public void giveUp(Exception cause) {
            // Once this node has a Raft id, the group may depend on its vote. The only safe recovery is then a restart,
            // which resumes the join.
            if (!stopped.getAsBoolean() && (membership.isJoining() || !ratis.isStarted())) {
                local.host()
                        .failed("it could not join shard " + settings.shard().number(), cause);
            }
        }
    }

    /**
     * Copies the log before joining the Raft group, so that the cluster need not wait for this node to catch up.
     * {@link #startReplication} completes the join.
     */
    private void beginJoin(RaftGroup running, ClusterLayout layout, boolean isStaged) throws IOException {
        membership.beginCopy();
        copyLog(running);
        ratis.close();
        membership.beginJoin(running, layout, isStaged);
        state.toJoining(layout);
        open(running);
        raft.serve();
    }

    private void copyLog(RaftGroup running) throws IOException {
        try (var peers = new Peers(running, settings.identity())) {
            logFetcher.runUntilClose(LogSource.of(Peers.without(running, settings.own()), peers), JOIN_LAG_BYTES);
        }
    }

    /**
     * Opens the log. If it is damaged or does not match the Raft state, restores it from another replica. Raft starts
     * only afterwards, so this node cannot vote or lead without the log.
     */
    private void openOrRestore(NodeMembership known) throws IOException {
        List<RaftPeer> others = Peers.without(known.group(), settings.own());
        AppliedIndex applied = local.appliedIndex().flushed();
        RequiredLog required = RequiredLog.read(new RaftStorageFiles(settings.directory()), applied);
        String problem;
        try {
            open(known.group());
            CommitLog log = Objects.requireNonNull(replica.log());
            problem = required.mismatch(log, applied);
            if (problem == null && !others.isEmpty()) {
                problem = LogDamage.of(log);
            }
        } catch (LogOpenException e) {
            if (others.isEmpty()) {
                throw e;
            }
            problem = e.getMessage();
        }
        if (problem == null) {
            return;
        }
        if (others.isEmpty()) {
            throw new IOException(settings.shardDirectory() + " is incomplete: " + problem
                    + ". No other node has a replica. Restore the directory, or accept the loss and move "
                    + settings.directory() + " away");
        }
        LOG.error("The log is corrupt or incomplete; restoring it from another replica: {}", problem);
        replica.closeLog();
        try (var peers = new Peers(known.group(), settings.identity())) {
            var _ = logFetcher.run(LogSource.of(others, peers), required);
        }
        open(known.group());
    }

    private void open(RaftGroup cluster) throws IOException {
        replica.open(raft, logId(cluster));
    }

    private static long logId(RaftGroup cluster) {
        return cluster.getGroupId().getUuid().getLeastSignificantBits();
    }

    /** Waits until any log copy in progress has ended. Call only while the node is stopping. */
    @Override
    public void close() throws IOException {
        copy.close();
    }
}
