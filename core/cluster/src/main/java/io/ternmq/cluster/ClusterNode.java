package io.ternmq.cluster;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.control.MembershipMonitor;
import io.ternmq.cluster.control.ReplicaBalancer;
import io.ternmq.cluster.leader.ClockMonitor;
import io.ternmq.cluster.leader.DiskMonitor;
import io.ternmq.cluster.leader.LeaderBalance;
import io.ternmq.cluster.leader.LeaderLocator;
import io.ternmq.cluster.leader.LeaderLog;
import io.ternmq.cluster.leader.LeaderMonitor;
import io.ternmq.cluster.leader.LeadershipTransfer;
import io.ternmq.cluster.membership.BootstrapConfig;
import io.ternmq.cluster.membership.ClusterBootstrap;
import io.ternmq.cluster.membership.LocalMembership;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.observer.RemoteShard;
import io.ternmq.cluster.peer.CatalogPages;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.Observers;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.PeerService;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.raft.LogStateMachine;
import io.ternmq.cluster.raft.LogStateMachine.Events;
import io.ternmq.cluster.raft.RatisNode;
import io.ternmq.cluster.raft.RatisSupervisor;
import io.ternmq.cluster.raft.VoteFsync;
import io.ternmq.cluster.recovery.CatchUp;
import io.ternmq.cluster.recovery.CorruptRanges;
import io.ternmq.cluster.recovery.LogFetcher;
import io.ternmq.cluster.recovery.LogRepair;
import io.ternmq.cluster.recovery.ReplicaCopy;
import io.ternmq.cluster.recovery.StallDetector;
import io.ternmq.cluster.replica.Consensus;
import io.ternmq.cluster.replica.LeaderLease;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogEnd;
import io.ternmq.log.LogOpenException;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.OwnerOnly;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster node's runtime for one shard: leader or follower until closed. Without a local replica, the shard is
 * accessed as a {@link RemoteShard}. Thread-safe.
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    /** The log is currently unreadable. */
    public static final long NOT_OPEN = ShardReads.NOT_OPEN;

    private static final long ROUND_MS = 100;
    private static final long KEY_MS_MAX = 2_000;

    private final ClusterSettings settings;
    private final ShardHost host;
    private final LocalMembership membership;
    private final RatisSupervisor supervisor;
    private final BooleanSupplier stopped;
    private final EpochClock clock;
    private final RatisNode ratis;
    private final AppliedIndexTracker appliedIndexTracker;
    private final Replica replica;
    private final ShardReads reads;
    private final PeerService peerService;
    private final LogFetcher logFetcher;
    private final LeaderMonitor leaderMonitor;
    private final LeaderLocator leaderLocator;
    private final ClockMonitor clockMonitor;
    private final LeaderLog leaderLog;
    private final LeadershipTransfer transfer;
    private final LeaderBalance balance;
    private final DiskMonitor diskMonitor;
    private final Observers observers;
    private final MembershipMonitor membershipMonitor;
    private final ReplicaBalancer moves;
    private final ReplicaCopy copy;
    private final CorruptRanges corruptRanges;
    private final StallDetector diskStall;
    private final CatchUp catchUp;
    private final Thread thread = new Thread(this::run, "tern-replica");
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean closing;

    /** A Raft log write failed; Ratis does not retry until it is restarted. */
    private volatile boolean raftFailed;

    private volatile ClusterLayout layout;

    /** Fingerprint of the local log for bootstrap; see {@link ClusterBootstrap#summary}. */
    private volatile String bootstrapData = "";
    /** Set while this node has no replica of the shard. */
    private volatile @Nullable RemoteShard remote;

    private ClusterNode(
            ClusterSettings settings, ShardHost host, BooleanSupplier stopped, EpochClock clock, NanoClock nanoClock)
            throws IOException {
        this.settings = settings;
        this.host = host;
        this.membership = new LocalMembership(settings.directory(), settings.own());
        NodeMembership known = membership.find();
        if (known == null || !known.hasReplica()) {
            dropReplica(settings, known != null);
        }
        this.supervisor = new RatisSupervisor(nanoClock, new SupervisedRatis());
        this.stopped = stopped;
        this.clock = clock;
        this.layout = settings.shard().layout();
        this.balance = new LeaderBalance(
                settings.shard(), host::placement, settings.own(), settings.electionTimeoutMs(), clock);
        this.ratis = new RatisNode(this::builder);
        this.appliedIndexTracker =
                new AppliedIndexTracker(new AppliedIndexFile(DiskDirectory.open(settings.directory())));
        this.corruptRanges = new CorruptRanges(clock);
        this.diskStall = new StallDetector(clock, StallDetector.STALLED_TIMEOUTS_MAX * settings.electionTimeoutMs());
        this.diskMonitor = new DiskMonitor(settings.directory(), clock, this::transferToNodeWithSpace);
        this.replica = new Replica(
                host,
                clock,
                appliedIndexTracker,
                LeaderLease.below(settings.electionTimeoutMs() / 2, nanoClock),
                diskMonitor::hasFreeSpace,
                RatisSettings.PART_BYTES_MAX);
        this.leaderLog = new LeaderLog(clock, settings.shard());
        this.transfer = new LeadershipTransfer(ratis, replica, membership, leaderLog, settings.identity());
        this.observers = new Observers(clock);
        this.reads = new ShardReads(replica::log, replica::catalog, replica::isLeading);
        this.peerService = new PeerService(
                replica::log,
                this::status,
                settings.shardDirectory(),
                transfer::begin,
                new CatalogPages(replica::catalog, observers),
                reads);
        this.membershipMonitor = new MembershipMonitor(
                settings,
                this::nodesIfFollowing,
                () -> appliedIndexTracker.written().index(),
                host::replaced);
        this.moves = new ReplicaBalancer(settings, host::placement, this::layout, clock);
        this.copy = new ReplicaCopy(settings, new CopyActions());

        this.leaderLocator = new LeaderLocator(ratis, clock, settings.identity());
        this.leaderMonitor =
                new LeaderMonitor(this::findLeader, host::servedBy, this::onLeaderStatus, clock, settings.identity());
        this.clockMonitor = new ClockMonitor(this::peersToPoll, clock, settings.identity());
        this.logFetcher = new LogFetcher(host, settings.shardDirectory(), appliedIndexTracker, this::isStopped);
        this.catchUp = new CatchUp(
                settings, ratis, membership, replica, appliedIndexTracker, logFetcher, this::restartRaft, clock);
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
        var node = new ClusterNode(settings, host, stopped, clock, nanoClock);
        try {
            node.begin();
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
        return node;
    }

    /** Returns whether this node has bootstrap settings and no stored membership. */
    public static boolean isNew(ClusterSettings settings) {
        return !settings.bootstrapNodes().isEmpty() && LocalMembership.isAbsent(settings.directory());
    }

    /** Deletes the leftovers of a replica that has moved to other nodes, or of a join that never got an id. */
    private static void dropReplica(ClusterSettings settings, boolean hasMoved) throws IOException {
        if (hasMoved) {
            ShardFiles.delete(settings);
        } else {
            new RaftStorageFiles(settings.directory()).setAside();
            Files.deleteIfExists(settings.directory().resolve("applied"));
        }
    }

    private boolean isStopped() {
        return closing || stopped.getAsBoolean();
    }

    private void begin() throws IOException {
        NodeMembership known = membership.find();
        if (known == null) {
            bootstrapOrJoin();
        } else {
            layout = known.layout();
            if (known.hasReplica()) {
                membership.checkRaftState(appliedIndexTracker.flushed().index());
                openOrRestore(known);
                serve();
            } else {
                observe(known);
            }
        }
        leaderMonitor.start();
        if (remote == null) {
            startReplication();
        }
    }

    private void serve() throws IOException {
        NodeMembership known = membership.get();
        new RaftStorageFiles(settings.directory())
                .deleteOutdated(appliedIndexTracker.flushed().index());
        ratis.serve(known.id(), known.group());
    }

    /** Starts replicating, and completes a join. A shard may have been copied to this node while it was still starting. */
    private synchronized void startReplication() throws IOException {
        if (thread.getState() != Thread.State.NEW) {
            return;
        }
        thread.start(); // before the join: the leader may request a catch-up, or Ratis may need a restart
        if (membership.isJoining()) {
            RaftGroup members = new ClusterBootstrap(settings, () -> isStopped() || replica.isFailed())
                    .join(membership.get(), this::voteIn);
            if (isStopped()) {
                throw new IOException("stopped while joining the cluster");
            }
            membership.store(membership.get().with(members));
        }
        clockMonitor.start();
        if (layout.isSpread()) {
            membershipMonitor.start();
            if (settings.shard().number() == 0) {
                moves.start(replica::isLeading, () -> observers.reachableNodes(settings.own(), followers()));
            }
        }
    }

    /** An interrupted join can leave the others waiting for the vote of a node that never received the new configuration. */
    private void voteIn(RaftGroup group) {
        if (membership.adopt(group)) {
            ratis.leave(); // the supervisor restarts it with that group
        }
    }

    private void bootstrapOrJoin() throws IOException {
        var clusterBootstrap = new ClusterBootstrap(settings, this::isStopped);
        RaftPeerId firstId = RaftPeerId.valueOf(NodeMembership.bootstrapId(settings.own()));
        if (!settings.bootstrapNodes().isEmpty()) {
            bootstrapData = settings.bootstrapNodes().size() == 1 ? "" : summarizeLog(clusterBootstrap.initialGroup());
            ratis.listen(firstId); // so that peers see that this node is new too
        }
        RaftGroup running = clusterBootstrap.findRunning(bootstrapData);
        RaftGroup nodes;
        if (running == null) {
            nodes = bootstrapData.isEmpty() ? clusterBootstrap.initialGroup() : clusterBootstrap.singleNodeGroup();
        } else {
            nodes = running;
            layout = clusterBootstrap.layout(running);
        }
        if (layout.isSpread() && Peers.find(nodes, settings.own()) == null) {
            requireNoMessages(nodes);
            observe(new NodeMembership(firstId, nodes, layout, false));
        } else if (running == null) {
            open(nodes);
            membership.store(new NodeMembership(firstId, nodes, layout, true));
            ratis.bootstrap(nodes);
        } else {
            ratis.close();
            beginJoin(running);
        }
    }

    private String summarizeLog(RaftGroup cluster) throws IOException {
        if (!Files.exists(settings.shardDirectory().resolve("log"))) {
            return "";
        }
        try (ShardLog log = host.open(logId(cluster))) {
            return ClusterBootstrap.summary(log.log());
        } catch (LogOpenException e) {
            return "a log that cannot be opened, in " + settings.shardDirectory(); // such as an interrupted copy
        }
    }

    /** The data of a standalone server would be orphaned. */
    private void requireNoMessages(RaftGroup nodes) throws DifferentSettingsException {
        if (Files.exists(settings.shardDirectory().resolve("log"))) {
            throw new DifferentSettingsException(settings.shardDirectory() + ": has messages, and the shard is on "
                    + NodeMembership.addresses(nodes.getPeers())
                    + " (expected: an empty directory; a server with messages must bootstrap a cluster alone)");
        }
    }

    /**
     * Starts as an observer without a replica. It listens on the same ports, so that callers can discover the
     * replicas.
     */
    private void observe(NodeMembership remoteState) throws IOException {
        if (!ratis.isStarted()) {
            ratis.listen(remoteState.id());
        }
        membership.store(remoteState);
        var shard = new RemoteShard(remoteState, settings, clock, copy::copiedBytes, this::addReplica);
        remote = shard;
        shard.start();
        if (settings.shard().number() == 0) {
            shard.awaitCatalog(this::isStopped);
        }
    }

    /** Handles a request to add a replica on this node. Thread-safe. */
    private String addReplica() {
        if (remote == null) {
            return "has it";
        }
        copy.begin();
        return "copies it";
    }

    /** Callbacks for a replica that was assigned to this node. */
    private final class CopyActions implements ReplicaCopy.Actions {
        @Override
        public void join() throws IOException {
            RemoteShard remoteState = remote;
            if (remoteState != null) {
                beginJoin(remoteState.membership().group());
                remoteState.stopStoringMembers();
                startReplication();
                remote = null;
                remoteState.close();
            }
        }

        @Override
        public void giveUp(Exception cause) {
            // Once the node has an id, the group may depend on it: only a restart, which resumes the join, is safe.
            if (!isStopped() && (membership.isJoining() || !ratis.isStarted())) {
                host.failed("it could not join shard " + settings.shard().number(), cause);
            }
        }
    }

    /** Copies the log first, so that the cluster does not wait for this node; {@link #startReplication} completes the join. */
    private void beginJoin(RaftGroup running) throws IOException {
        try (var peers = new Peers(running, settings.identity())) {
            AppliedIndex unused = logFetcher.run(Peers.without(running, settings.own()), peers);
        }
        ratis.close();
        membership.beginJoin(running, layout);
        open(running);
        serve();
    }

    /** Opens the log; if it is corrupt, restores it from another replica. */
    private void openOrRestore(NodeMembership known) throws IOException {
        List<RaftPeer> others = Peers.without(known.group(), settings.own());
        String problem;
        try {
            open(known.group());
            CommitLog log = replica.log();
            problem = log == null ? null : log.readOnlyReason();
        } catch (LogOpenException e) {
            if (others.isEmpty()) {
                throw e;
            }
            problem = e.getMessage();
        }
        if (problem == null || others.isEmpty()) {
            return;
        }
        LOG.error("The log is corrupt; copying it from another replica: {}", problem);
        replica.closeLog();
        try (var peers = new Peers(known.group(), settings.identity())) {
            AppliedIndex unused = logFetcher.run(others, peers);
        }
        open(known.group());
    }

    private void open(RaftGroup cluster) throws IOException {
        replica.open(new RatisConsensus(), logId(cluster));
    }

    private static long logId(RaftGroup cluster) {
        return cluster.getGroupId().getUuid().getLeastSignificantBits();
    }

    private RaftServer.Builder builder(RaftPeerId id) {
        Path storage = settings.directory().resolve(RaftStorageFiles.DIRECTORY);
        RaftServer.Builder server = RaftServer.newBuilder();
        NodeIdentity identity = settings.identity();
        Parameters parameters = identity == null ? new Parameters() : identity.parameters();
        Map<PeerRpc, UnaryOperator<String>> responses = new EnumMap<>(PeerRpc.class);
        responses.put(PeerRpc.MEMBERS, none -> remoteMembers());
        responses.put(PeerRpc.TAKE, none -> addReplica());
        responses.put(PeerRpc.KEY, host::respondToKeyRequest);
        responses.put(PeerRpc.DATA, none -> bootstrapData);
        responses.put(PeerRpc.TRANSFER, leader -> {
            leaderLog.transferAnnounced(RaftPeerId.valueOf(leader));
            return "";
        });
        if (!settings.bootstrapNodes().isEmpty()) {
            responses.put(PeerRpc.TERMS, none -> BootstrapConfig.of(settings).text());
        }
        PeerRpc.register(responses, new VoteFsync(this::fsyncVote), parameters);

        server.setParameters(parameters);
        return server.setServerId(id)
                .setProperties(RatisSettings.server(
                        storage,
                        settings.own().peerAddress(),
                        settings.electionTimeoutMs(),
                        Runtime.getRuntime().maxMemory() / layout.shards()))
                .setStateMachineRegistry(group -> new LogStateMachine(
                        replica, appliedIndexTracker, peerService, ratis.clientId(), new RatisEvents()));
    }

    private void fsyncVote() {
        try {
            new RaftStorageFiles(settings.directory()).fsyncMetadata();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String remoteMembers() {
        RemoteShard shard = remote;
        return shard == null ? "" : shard.membership().text();
    }

    // ---- replica thread

    private void run() {
        try {
            while (!closing) {
                replica.doWork(ROUND_MS);
                transferIfClockSkewed();
                balanceLeaders();
                diskMonitor.check(replica.isLeading());
                repairLog();
                if (!replica.isFailed()) {
                    supervisor.check();
                    storeMembers();
                }
            }
            transfer.to(null);
            replica.close();
        } catch (IOException | RuntimeException | Error e) {
            if (closing) {
                LOG.error("The log could not be closed cleanly; the next start recovers it", e);
            } else {
                host.failed("its replica thread ended", e);
                raftFailed = true;
                ratis.leave(); // otherwise it could remain leader without a running shard
            }
        } finally {
            ended.countDown();
        }
    }

    private void storeMembers() {
        try {
            membership.update(ratis.nodes());
        } catch (IOException | IllegalStateException e) {
            LOG.debug(
                    "Failed to persist the membership, retrying later", e); // Ratis is restarting, or the disk is full
        }
    }

    private void repairLog() {
        CommitLog log = replica.log();
        if (log == null || !corruptRanges.isDue()) {
            return;
        }
        try {
            RaftServer.Division division = ratis.division();
            List<RaftPeer> others = Peers.others(division.getGroup(), division.getId());
            try (var peers = new Peers(division.getGroup(), settings.identity())) {
                corruptRanges.repair((position, bytes) -> LogRepair.run(log, position, bytes, others, peers));
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Log repair skipped: this node is currently not in the Raft group", e);
        }
    }

    /** The clock may have been changed after this node became leader. */
    private void transferIfClockSkewed() throws IOException {
        if (clockMonitor.isSkewed() && replica.isLeading()) {
            transfer.to(null);
        }
    }

    private void balanceLeaders() throws IOException {
        if (layout.shards() == 1 || !balance.isDue()) {
            return;
        }
        NodeAddress successor = balance.successor(followers());
        if (successor != null && hasFreeSpace(successor)) {
            LOG.info(
                    "Rebalancing leaders: {} is the preferred leader of shard {}",
                    successor,
                    settings.shard().number());
            RaftPeerId id = Peers.find(ratis.nodes(), successor);
            transfer.to(id);
        }
    }

    /** A new leader without free space would transfer leadership straight back. */
    private boolean hasFreeSpace(NodeAddress node) throws IOException {
        RaftGroup group = ratis.nodes();
        try (var peers = new Peers(group, settings.identity())) {
            RaftPeerId id = Peers.find(group, node);
            return id != null && peers.hasFreeSpace(id, DiskMonitor.MARGIN_BYTES);
        }
    }

    /** Proposes batches to Ratis. */
    private final class RatisConsensus implements Consensus {
        @Override
        public void propose(byte[] frame) {
            ratis.propose(frame, replica::lost);
        }

        @Override
        public void stepDown() {
            ratis.stepDown();
        }

        @Override
        public void leave() {
            raftFailed = true;
            ratis.leave();
        }

        @Override
        public boolean declinesLeadership() {
            fsyncVote(); // persists the vote for itself before writing anything in this term
            boolean isSkewed = clockMonitor.isSkewed();
            if (isSkewed) {
                transfer.beforeServing();
            }
            return isSkewed;
        }
    }

    /** Ratis notifications other than committed entries. */
    private final class RatisEvents implements Events {
        @Override
        public void leaderChanged(RaftPeerId leader) {
            try {
                RaftServer.Division division = ratis.division();
                leaderLog.changed(leader, division.getId(), division.getInfo().getCurrentTerm());
            } catch (IOException | IllegalStateException e) {
                LOG.debug("The leader is now {}", leader, e); // during startup or shutdown
            }
        }

        @Override
        public void failed(Throwable cause) {
            if (!raftFailed) {
                raftFailed = true;
                LOG.error("Cannot write the Raft log; replication is paused until writes succeed", cause);
                ratis.leave(); // after a failed write Ratis stops writing, but keeps buffering entries in memory

                replica.lost();
            }
        }

        @Override
        public CompletableFuture<AppliedIndex> installSnapshot() {
            var installed = new CompletableFuture<AppliedIndex>();
            replica.execute(() -> {
                try {
                    installed.complete(catchUp.copy(null));
                    replica.reopen();
                } catch (IOException e) {
                    installed.completeExceptionally(e);
                    throw new UncheckedIOException(e);
                }
            });
            return installed;
        }
    }

    private void onLeaderStatus(NodeStatus leader) {
        catchUp.check(leader, remote == null && !raftFailed && diskMonitor.hasFreeSpace());
    }

    private void restartRaft() throws IOException {
        if (!replica.isFailed()) {
            ratis.close();
            raftFailed = false; // reset before the restart, which may fail again immediately
            serve();
        }
    }

    /** Called on the replica thread. */
    private final class SupervisedRatis implements RatisSupervisor.Actions {
        @Override
        public boolean isRunning() {
            return !raftFailed && ratis.isRunning();
        }

        /** Where replicas can move, removal is routine and is handled by {@link MembershipMonitor}. */
        @Override
        public boolean isWaiting() {
            return !diskMonitor.hasFreeSpace() || (layout.isSpread() && lacksThisNode());
        }

        @Override
        public boolean isRemoved() {
            return !layout.isSpread() && lacksThisNode();
        }

        private boolean lacksThisNode() {
            NodeMembership known = membership.get();
            try {
                return !membership.isJoining()
                        && new Reconfiguration(settings.identity())
                                        .leader(known.group())
                                        .group()
                                        .getPeer(known.id())
                                == null;
            } catch (Reconfiguration.NoLeaderException e) {
                return false;
            }
        }

        @Override
        public void restart() throws IOException {
            replica.lost();
            restartRaft();
        }

        @Override
        public void fail(String reason) {
            replica.fail(reason, new IllegalStateException("Ratis is not running"));
        }
    }

    private void transferToNodeWithSpace(long freeBytes) throws IOException {
        transfer.toNodeWithSpace(freeBytes);
    }

    /**
     * Reports that the log has started or stopped rejecting messages because the disk is full. While it is full,
     * leadership moves to a node with free space. Thread-safe and non-blocking.
     */
    public void diskFull(boolean isFull) {
        diskMonitor.setFull(isFull);
    }

    /**
     * Schedules the repair of a corrupt log range from another replica; the outcome is logged. Thread-safe and
     * non-blocking.
     */
    public void repair(long position, long bytes) {
        corruptRanges.add(position, bytes);
    }

    // ---- status for operators and peers

    private NodeStatus status() {
        CommitLog log = replica.log();
        LogEnd end = log == null ? new LogEnd(0, 0, 0) : new LogEnd(log.committedPosition(), 0, 0);
        return new NodeStatus(
                settings.own().toString(),
                replica.isLeading(),
                settings.ports(),
                log == null ? 0 : log.logId(),
                log == null ? 0 : log.startPosition(),
                end,
                appliedIndexTracker.flushed(),
                appliedIndexTracker.written(),
                layout.shards(),
                diskMonitor.freeBytes(),
                clock.time(),
                layout.replicas(),
                observers.active());
    }

    /**
     * Sends a request about the encryption key for user secrets to another node. Encrypted only with inter-node TLS.
     * Blocks for up to two seconds.
     *
     * @return null if that node runs an earlier version
     */
    public @Nullable String requestKeyExchange(NodeAddress node, String request) throws IOException {
        return PeerRpc.KEY.call(node, settings.identity(), request, KEY_MS_MAX);
    }

    public ClusterLayout layout() {
        return layout;
    }

    /**
     * Returns the shard's replicas as known locally, addressed as in {@code ReplicaPlacement}; empty while this node belongs
     * to no cluster.
     */
    public List<NodeAddress> members() {
        RemoteShard shard = remote;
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
        RemoteShard shard = remote;
        return shard == null ? replica.catalog() : shard.catalog();
    }

    /** Returns the locally known committed log position in bytes, or 0 while the log is opening. Thread-safe. */
    public long position() {
        RemoteShard shard = remote;
        if (shard != null) {
            return shard.position();
        }
        CommitLog log = replica.log();
        return log == null ? 0 : log.committedPosition();
    }

    /**
     * Returns the position up to which {@link #read} finds messages (possibly slightly beyond), or {@link #NOT_OPEN}.
     * Thread-safe.
     */
    public long readableTo() {
        RemoteShard shard = remote;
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
     * @param from the position to resume from
     * @param consumer receives each message, in order within a queue; the record is valid only during the call
     * @param scratch the calling thread's buffers
     * @return the next position; {@code from} if nothing new is available on this node; less if the log was truncated;
     *     {@link #NOT_OPEN} if the read failed
     */
    public long read(LogTail tail, long from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        RemoteShard shard = remote;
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
        RemoteShard shard = remote;
        return shard == null
                ? reads.find(positions, found, scratch)
                : shard.messages().find(positions, found);
    }

    /** Returns whether this node has no replica of the shard. Thread-safe. */
    public boolean isRemote() {
        return remote != null;
    }

    /** Returns the current Raft term, or 0 while this node belongs to no cluster. */
    public long term() {
        try {
            return ratis.division().getInfo().getCurrentTerm();
        } catch (IOException | IllegalStateException e) {
            return 0;
        }
    }

    /** Returns the followers, most recent heartbeat first; empty unless this node is the leader. */
    public List<FollowerView> followers() {
        return ratis.followers(replica::lagMs);
    }

    private ClockMonitor.@Nullable Nodes nodesIfFollowing() {
        return replica.isLeading() ? null : peersToPoll();
    }

    private ClockMonitor.@Nullable Nodes peersToPoll() {
        try {
            return new ClockMonitor.Nodes(ratis.nodes(), ratis.division().getId());
        } catch (IOException | IllegalStateException e) {
            return null; // not a member of a cluster yet
        }
    }

    /** Runs on a thread that never blocks on the disk. */
    private LeaderMonitor.@Nullable Leader findLeader() {
        RemoteShard shard = remote;
        if (shard != null) {
            return shard.leader();
        }
        AppliedIndex applied = appliedIndexTracker.written();
        boolean isIdle = !replica.isLeading() || (!replica.isCommitting() && position() >= applied.position());
        if (diskStall.isStalled(isIdle, applied.index() + position()) && diskMonitor.hasFreeSpace()) {
            LOG.error("Writes are stalled, possibly on a hung disk; stepping down as leader");
            ratis.stepDown();
            replica.lost();
        }
        return membership.isJoining() ? leaderLocator.search(membership.get()) : leaderLocator.find(!raftFailed);
    }

    /**
     * Transfers leadership if this node is the leader, and flushes its state. The node keeps reporting the current
     * leader until it is closed.
     *
     * @return whether leadership was transferred
     */
    public boolean transferLeadership() {
        closing = true;
        try {
            if (thread.isAlive()) {
                ended.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return transfer.hasSucceeded();
    }

    /** Transfers leadership if this node is the leader, flushes its state and stops. */
    @Override
    public void close() {
        closing = true;
        try {
            copy.close();
            membershipMonitor.close();
            moves.close();
            if (thread.isAlive()) {
                ended.await();
            } else {
                replica.close();
            }
            leaderMonitor.close();
            RemoteShard shard = remote;
            if (shard != null) {
                shard.close();
            }
            clockMonitor.close();
            ratis.close();
            peerService.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("cluster: could not be closed cleanly; the next start recovers it", e);
        }
    }
}
