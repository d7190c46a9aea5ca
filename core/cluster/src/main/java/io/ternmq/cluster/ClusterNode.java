package io.ternmq.cluster;

import io.ternmq.broker.ShardLog;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.tail.FoundRecord;
import io.ternmq.broker.tail.LogTail;
import io.ternmq.cluster.LogStateMachine.Events;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogEnd;
import io.ternmq.log.LogRefusedException;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.OwnerOnly;
import io.ternmq.protocol.message.MessageRecord;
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
 * One node of a cluster, for one shard: follows or leads until it is closed. Where the shard is on other nodes only, it is a
 * {@link RemoteShard} to this one. Any thread.
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    /** Nothing can be read of the log at the moment. */
    public static final long NOT_OPEN = -1;

    private static final long ROUND_MS = 100;
    private static final long KEY_MS_MAX = 2_000;

    /** So many election timeouts a leader may store nothing, and a follower get nothing, before something is done about it. */
    static final long STALLED_TIMEOUTS_MAX = 5;

    private final ClusterSettings settings;
    private final ShardHost host;
    private final LocalMembership membership;
    private final RatisSupervisor supervisor;
    private final BooleanSupplier stopped;
    private final EpochClock clock;
    private final RatisNode ratis;
    private final Marks marks;
    private final Replica replica;
    private final ShardReads reads;
    private final PeerService peerService;
    private final Filling filling;
    private final LeaderWatch leaderWatch;
    private final OtherLeader otherLeader;
    private final ClockWatch clockWatch;
    private final LeaderLog leaderLog;
    private final LeadershipTransfer transfer;
    private final LeaderBalance balance;
    private final DiskWatch diskWatch;
    private final Spectators spectators;
    private final MembershipWatch membershipWatch;
    private final ReplicaMoves moves;
    private final ReplicaCopy copy;
    private final DamagedPlaces damagedPlaces;
    private final Stall diskStall;
    private final CatchUp catchUp;
    private final Thread thread = new Thread(this::run, "tern-replica");
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean closing;

    /** Ratis could not write, and will not try again before it is started anew. */
    private volatile boolean orderFailed;

    private volatile ClusterLayout layout;

    /** What this node's log brings to a bootstrap: see {@link Admission#summary}. */
    private volatile String bootstrapData = "";
    /** What this node knows of the shard when it does not have it. */
    private volatile @Nullable RemoteShard remote;

    private ClusterNode(
            ClusterSettings settings, ShardHost host, BooleanSupplier stopped, EpochClock clock, NanoClock nanoClock)
            throws IOException {
        this.settings = settings;
        this.host = host;
        this.membership = new LocalMembership(settings.folder(), settings.own());
        Membership known = membership.find();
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
        this.marks = new Marks(new MarkFile(DiskDirectory.open(settings.folder())));
        this.damagedPlaces = new DamagedPlaces(clock);
        this.diskStall = new Stall(clock, STALLED_TIMEOUTS_MAX * settings.electionTimeoutMs());
        this.diskWatch = new DiskWatch(settings.folder(), clock, this::transferToNodeWithSpace);
        this.replica = new Replica(
                host,
                clock,
                marks,
                LeaderLease.below(settings.electionTimeoutMs() / 2, nanoClock),
                diskWatch::hasRoom,
                RatisSettings.PART_BYTES_MAX);
        this.leaderLog = new LeaderLog(clock, settings.shard());
        this.transfer = new LeadershipTransfer(ratis, replica, membership, leaderLog, settings.identity());
        this.spectators = new Spectators(clock);
        this.reads = new ShardReads(replica::log, replica::catalog, replica::isLeading);
        this.peerService = new PeerService(
                replica::log,
                this::status,
                settings.shardFolder(),
                transfer::begin,
                new CatalogPages(replica::catalog, spectators),
                reads);
        this.membershipWatch = new MembershipWatch(
                settings, this::nodesIfFollowing, () -> marks.written().index(), host::replaced);
        this.moves = new ReplicaMoves(settings, host::placement, this::layout, clock);
        this.copy = new ReplicaCopy(settings, new CopyActions());

        this.otherLeader = new OtherLeader(ratis, clock, settings.identity());
        this.leaderWatch = new LeaderWatch(this::watchLeader, host::servedBy, this::heard, clock, settings.identity());
        this.clockWatch = new ClockWatch(this::nodesToAsk, clock, settings.identity());
        this.filling = new Filling(host, settings.shardFolder(), marks, this::isStopped);
        this.catchUp = new CatchUp(settings, ratis, membership, replica, marks, filling, this::beginAgain, clock);
    }

    /**
     * Begins a cluster with others, joins one, or goes on in the one that the folder knows. Waits for other nodes where that needs them.
     *
     * @param stopped asked while this node waits for others; true lets the start end with an {@link IOException}
     * @param clock wall-clock milliseconds
     * @param nanoClock tells how much time passes
     * @throws IOException when the folders cannot be used, or the port between nodes is taken
     */
    public static ClusterNode start(
            ClusterSettings settings, ShardHost host, BooleanSupplier stopped, EpochClock clock, NanoClock nanoClock)
            throws IOException {
        OwnerOnly.createDirectories(settings.folder());
        var node = new ClusterNode(settings, host, stopped, clock, nanoClock);
        try {
            node.begin();
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
        return node;
    }

    /** @return whether this node is to begin a cluster with others, as far as its folder knows */
    public static boolean isNew(ClusterSettings settings) {
        return !settings.first().isEmpty() && LocalMembership.isAbsent(settings.folder());
    }

    /** Removes what is left of a shard that has moved to other nodes, or of a join that never got an id. */
    private static void dropReplica(ClusterSettings settings, boolean hasMoved) throws IOException {
        if (hasMoved) {
            ShardFiles.delete(settings);
        } else {
            new OrderFiles(settings.folder()).setAside();
            Files.deleteIfExists(settings.folder().resolve("applied"));
        }
    }

    private boolean isStopped() {
        return closing || stopped.getAsBoolean();
    }

    private void begin() throws IOException {
        Membership known = membership.find();
        if (known == null) {
            enter();
        } else {
            layout = known.layout();
            if (known.hasReplica()) {
                membership.checkRaftState(marks.noted().index());
                openWhole(known);
                serve();
            } else {
                watch(known);
            }
        }
        leaderWatch.start();
        if (remote == null) {
            takePart();
        }
    }

    private void serve() throws IOException {
        Membership known = membership.get();
        new OrderFiles(settings.folder()).deleteOutdated(marks.noted().index());
        ratis.serve(known.id(), known.group());
    }

    /** Starts replicating, and completes a join. A shard may have been copied to this node while it was still starting. */
    private synchronized void takePart() throws IOException {
        if (thread.getState() != Thread.State.NEW) {
            return;
        }
        thread.start(); // before the join: the leader may ask this node to catch up, or Ratis may need a restart
        if (membership.isJoining()) {
            RaftGroup members = new Admission(settings, () -> isStopped() || replica.isFailed())
                    .join(membership.get(), this::voteIn);
            if (isStopped()) {
                throw new IOException("stopped while joining the cluster");
            }
            membership.store(membership.get().with(members));
        }
        clockWatch.start();
        if (layout.isSpread()) {
            membershipWatch.start();
            if (settings.shard().number() == 0) {
                moves.start(replica::isLeading, () -> spectators.andThose(settings.own(), followers()));
            }
        }
    }

    /** An interrupted join can leave the others waiting for the vote of a node that never received the new configuration. */
    private void voteIn(RaftGroup group) {
        if (membership.adopt(group)) {
            ratis.leave(); // the supervisor restarts it with that group
        }
    }

    private void enter() throws IOException {
        var admission = new Admission(settings, this::isStopped);
        RaftPeerId firstId = RaftPeerId.valueOf(Membership.firstId(settings.own()));
        if (!settings.first().isEmpty()) {
            bootstrapData = settings.first().size() == 1 ? "" : summarizeLog(admission.founded());
            ratis.listen(firstId); // so that the others see that it is new, too
        }
        RaftGroup running = admission.findRunning(bootstrapData);
        RaftGroup nodes;
        if (running == null) {
            nodes = bootstrapData.isEmpty() ? admission.founded() : admission.foundedAlone();
        } else {
            nodes = running;
            layout = admission.layout(running);
        }
        if (layout.isSpread() && Peers.find(nodes, settings.own()) == null) {
            requireNoMessages(nodes);
            watch(new Membership(firstId, nodes, layout, false));
        } else if (running == null) {
            open(nodes);
            membership.store(new Membership(firstId, nodes, layout, true));
            ratis.found(nodes);
        } else {
            ratis.close();
            beginJoin(running);
        }
    }

    private String summarizeLog(RaftGroup cluster) throws IOException {
        if (!Files.exists(settings.shardFolder().resolve("log"))) {
            return "";
        }
        try (ShardLog log = host.open(logId(cluster))) {
            return Admission.summary(log.log());
        } catch (LogRefusedException e) {
            return "a log that cannot be opened, in " + settings.shardFolder(); // such as an interrupted copy
        }
    }

    /** Those of a single server would be nobody's. */
    private void requireNoMessages(RaftGroup nodes) throws DifferentSettingsException {
        if (Files.exists(settings.shardFolder().resolve("log"))) {
            throw new DifferentSettingsException(settings.shardFolder() + ": has messages, and the shard is on "
                    + Membership.addresses(nodes.getPeers())
                    + " (expected: an empty folder; a server with messages begins a cluster alone)");
        }
    }

    /** Other nodes have the shard. This one answers on the same ports, for those who look for them. */
    private void watch(Membership elsewhere) throws IOException {
        if (!ratis.isStarted()) {
            ratis.listen(elsewhere.id());
        }
        membership.store(elsewhere);
        var shard = new RemoteShard(elsewhere, settings, clock, copy::copiedBytes, this::take);
        remote = shard;
        shard.start();
        if (settings.shard().number() == 0) {
            shard.awaitCatalog(this::isStopped);
        }
    }

    /** The shard is to be on this node, too. Any thread */
    private String take() {
        if (remote == null) {
            return "has it";
        }
        copy.begin();
        return "copies it";
    }

    /** Another node has said that this one is to have the shard. */
    private final class CopyActions implements ReplicaCopy.Actions {
        @Override
        public void join() throws IOException {
            RemoteShard elsewhere = remote;
            if (elsewhere != null) {
                beginJoin(elsewhere.membership().group());
                elsewhere.stopStoringMembers();
                takePart();
                remote = null;
                elsewhere.close();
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

    /** Copies the log first, so that the cluster does not wait for this node; {@link #takePart} completes the join. */
    private void beginJoin(RaftGroup running) throws IOException {
        try (var peers = new Peers(running, settings.identity())) {
            Mark unused = filling.run(Peers.without(running, settings.own()), peers);
        }
        ratis.close();
        membership.beginJoin(running, layout);
        open(running);
        serve();
    }

    /** What is damaged here is whole on the others. */
    private void openWhole(Membership known) throws IOException {
        List<RaftPeer> others = Peers.without(known.group(), settings.own());
        String problem;
        try {
            open(known.group());
            CommitLog log = replica.log();
            problem = log == null ? null : log.readOnlyReason();
        } catch (LogRefusedException e) {
            if (others.isEmpty()) {
                throw e;
            }
            problem = e.getMessage();
        }
        if (problem == null || others.isEmpty()) {
            return;
        }
        LOG.error("The log is damaged and is copied from another node: {}", problem);
        replica.closeLog();
        try (var peers = new Peers(known.group(), settings.identity())) {
            Mark unused = filling.run(others, peers);
        }
        open(known.group());
    }

    private void open(RaftGroup cluster) throws IOException {
        replica.open(new RatisOrderer(), logId(cluster));
    }

    private static long logId(RaftGroup cluster) {
        return cluster.getGroupId().getUuid().getLeastSignificantBits();
    }

    private RaftServer.Builder builder(RaftPeerId id) {
        Path storage = settings.folder().resolve(OrderFiles.FOLDER);
        RaftServer.Builder server = RaftServer.newBuilder();
        NodeIdentity identity = settings.identity();
        Parameters parameters = identity == null ? new Parameters() : identity.parameters();
        Map<NodeQuestion, UnaryOperator<String>> answers = new EnumMap<>(NodeQuestion.class);
        answers.put(NodeQuestion.MEMBERS, none -> membersElsewhere());
        answers.put(NodeQuestion.TAKE, none -> take());
        answers.put(NodeQuestion.KEY, host::respondToKeyRequest);
        answers.put(NodeQuestion.DATA, none -> bootstrapData);
        answers.put(NodeQuestion.TRANSFER, leader -> {
            leaderLog.transferAnnounced(RaftPeerId.valueOf(leader));
            return "";
        });
        if (!settings.first().isEmpty()) {
            answers.put(NodeQuestion.TERMS, none -> FoundingTerms.of(settings).text());
        }
        NodeQuestion.answer(answers, new VoteFsync(this::fsyncVote), parameters);

        server.setParameters(parameters);
        return server.setServerId(id)
                .setProperties(RatisSettings.server(
                        storage,
                        settings.own().betweenNodes(),
                        settings.electionTimeoutMs(),
                        Runtime.getRuntime().maxMemory() / layout.shards()))
                .setStateMachineRegistry(
                        group -> new LogStateMachine(replica, marks, peerService, ratis.clientId(), new RatisEvents()));
    }

    private void fsyncVote() {
        try {
            new OrderFiles(settings.folder()).fsyncMetadata();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String membersElsewhere() {
        RemoteShard shard = remote;
        return shard == null ? "" : shard.membership().text();
    }

    // ---- the replica's thread

    private void run() {
        try {
            while (!closing) {
                replica.doWork(ROUND_MS);
                leaveLeadWithWrongClock();
                balanceLeaders();
                diskWatch.look(replica.isLeading());
                mendLog();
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
                orderFailed = true;
                ratis.leave(); // else it might lead on without a shard
            }
        } finally {
            ended.countDown();
        }
    }

    private void storeMembers() {
        try {
            membership.update(ratis.nodes());
        } catch (IOException | IllegalStateException e) {
            LOG.debug("The members are stored later", e); // Ratis restarts, or the disk is full
        }
    }

    private void mendLog() {
        CommitLog log = replica.log();
        if (log == null || !damagedPlaces.isDue()) {
            return;
        }
        try {
            RaftServer.Division division = ratis.division();
            List<RaftPeer> others = Peers.others(division.getGroup(), division.getId());
            try (var peers = new Peers(division.getGroup(), settings.identity())) {
                damagedPlaces.mend((position, bytes) -> Healing.run(log, position, bytes, others, peers));
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("This node takes no part just now, and mends nothing", e);
        }
    }

    /** A clock may have been set while this node leads. */
    private void leaveLeadWithWrongClock() throws IOException {
        if (clockWatch.isOff() && replica.isLeading()) {
            transfer.to(null);
        }
    }

    private void balanceLeaders() throws IOException {
        if (layout.shards() == 1 || !balance.isDue()) {
            return;
        }
        Address successor = balance.successor(followers());
        if (successor != null && hasRoom(successor)) {
            LOG.info(
                    "{} gets its share: it should lead shard {}",
                    successor,
                    settings.shard().number());
            RaftPeerId id = Peers.find(ratis.nodes(), successor);
            transfer.to(id);
        }
    }

    /** It would hand back what it cannot write. */
    private boolean hasRoom(Address node) throws IOException {
        RaftGroup group = ratis.nodes();
        try (var peers = new Peers(group, settings.identity())) {
            RaftPeerId id = Peers.find(group, node);
            return id != null && peers.hasMore(id, DiskWatch.MORE_BYTES);
        }
    }

    /** Gives batches to Ratis. */
    private final class RatisOrderer implements Orderer {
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
            orderFailed = true;
            ratis.leave();
        }

        @Override
        public boolean leavesLeadToOthers() {
            fsyncVote(); // its vote for itself, before it writes anything in this term
            boolean isOff = clockWatch.isOff();
            if (isOff) {
                transfer.beforeServing();
            }
            return isOff;
        }
    }

    /** What Ratis tells beside batches. */
    private final class RatisEvents implements Events {
        @Override
        public void leaderChanged(RaftPeerId leader) {
            try {
                RaftServer.Division division = ratis.division();
                leaderLog.changed(leader, division.getId(), division.getInfo().getCurrentTerm());
            } catch (IOException | IllegalStateException e) {
                LOG.debug("{} leads", leader, e); // while the node starts or ends
            }
        }

        @Override
        public void failed(Throwable cause) {
            if (!orderFailed) {
                orderFailed = true;
                LOG.error("Batches cannot be written: this node takes no part until that goes again", cause);
                ratis.leave(); // after a failed write Ratis writes nothing more, but holds more and more in memory

                replica.lost();
            }
        }

        @Override
        public CompletableFuture<Mark> fill() {
            var filled = new CompletableFuture<Mark>();
            replica.execute(() -> {
                try {
                    filled.complete(catchUp.copy(null));
                    replica.reopen();
                } catch (IOException e) {
                    filled.completeExceptionally(e);
                    throw new UncheckedIOException(e);
                }
            });
            return filled;
        }
    }

    private void heard(NodeStatus leader) {
        catchUp.look(leader, remote == null && !orderFailed && diskWatch.hasRoom());
    }

    private void beginAgain() throws IOException {
        if (!replica.isFailed()) {
            ratis.close();
            orderFailed = false; // it may fail again at once
            serve();
        }
    }

    /** Replica thread. */
    private final class SupervisedRatis implements RatisSupervisor.Actions {
        @Override
        public boolean isRunning() {
            return !orderFailed && ratis.isRunning();
        }

        /** Where shards move, removal is routine, and {@link MembershipWatch} handles it. */
        @Override
        public boolean isWaiting() {
            return !diskWatch.hasRoom() || (layout.isSpread() && lacksThisNode());
        }

        @Override
        public boolean isRemoved() {
            return !layout.isSpread() && lacksThisNode();
        }

        private boolean lacksThisNode() {
            Membership known = membership.get();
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
            beginAgain();
        }

        @Override
        public void fail(String reason) {
            replica.fail(reason, new IllegalStateException("Ratis is not running"));
        }
    }

    private void transferToNodeWithSpace(long roomBytes) throws IOException {
        transfer.toNodeWithSpace(roomBytes);
    }

    /**
     * The log refuses messages since its disk is full, or takes them again: another node leads meanwhile if it has room. Any thread, which does
     * not wait.
     */
    public void diskFull(boolean isFull) {
        diskWatch.refuses(isFull);
    }

    /**
     * Has a damaged part of the log replaced by what other nodes have there; soon, and the log tells what came of it. Any thread, which does not
     * wait.
     */
    public void heal(long position, long bytes) {
        damagedPlaces.add(position, bytes);
    }

    // ---- for operators and other nodes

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
                marks.noted(),
                marks.written(),
                layout.shards(),
                diskWatch.roomBytes(),
                clock.time(),
                layout.replicas(),
                spectators.present());
    }

    /**
     * Sends a request about the key of users' secrets to another node's host. Encrypted only where nodes use TLS. Blocks for up to two seconds.
     *
     * @return null when that node runs an earlier version
     */
    public @Nullable String requestKeyExchange(Address node, String request) throws IOException {
        return NodeQuestion.KEY.ask(node, settings.identity(), request, KEY_MS_MAX);
    }

    /** @return how the cluster keeps its messages */
    public ClusterLayout layout() {
        return layout;
    }

    /** @return the nodes that have the shard, as this one knows them, named as in {@link Placement}; none while it belongs to no cluster */
    public List<Address> members() {
        RemoteShard shard = remote;
        try {
            List<Address> members = shard == null
                    ? Membership.addresses(ratis.nodes().getPeers())
                    : shard.membership().addresses();
            return members.stream().map(settings.shard()::ofFirst).toList();
        } catch (IOException | IllegalStateException e) {
            return List.of();
        }
    }

    /** @return the shard's committed topics, groups and settings, as this node has them; another one now and then. Any thread */
    public Catalog catalog() {
        RemoteShard shard = remote;
        return shard == null ? replica.catalog() : shard.catalog();
    }

    /** @return up to where this node knows the shard's committed log, in bytes; 0 while it opens it. Any thread */
    public long position() {
        RemoteShard shard = remote;
        if (shard != null) {
            return shard.position();
        }
        CommitLog log = replica.log();
        return log == null ? 0 : log.committedPosition();
    }

    /** @return up to where {@link #read} finds messages, in bytes, or a little further; {@link #NOT_OPEN} while it does not. Any thread */
    public long readableTo() {
        RemoteShard shard = remote;
        if (shard != null) {
            return shard.isKnown() ? shard.position() : NOT_OPEN;
        }
        CommitLog log = replica.log();
        return log == null ? NOT_OPEN : log.committedPosition();
    }

    /**
     * Reads committed messages of the shard as they come: here, or where this node does not have it, at the one that leads. Any thread that may
     * wait for the disk and for other nodes.
     *
     * @param tail says which; of one reader
     * @param from all before that position was read
     * @param taker gets each message, those of a queue in their order; the record is valid only during the call
     * @param scratch of the thread
     * @return where to go on; {@code from} itself where there is no more, or this node lacks it yet; less when the log has lost its end;
     *     {@link #NOT_OPEN} when nothing could be read
     */
    public long read(LogTail tail, long from, Consumer<MessageRecord> taker, ReadScratch scratch) {
        RemoteShard shard = remote;
        return shard == null
                ? reads.read(tail, from, taker, scratch)
                : shard.messages().read(tail, from, taker);
    }

    /**
     * Finds messages by their positions, in the same way. Any thread that may wait.
     *
     * @param found takes each that is still there
     * @return whether all were looked for; false to try again, since this node lacks some yet, or nobody answers
     */
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        RemoteShard shard = remote;
        return shard == null
                ? reads.find(positions, found, scratch)
                : shard.messages().find(positions, found);
    }

    /** @return whether the shard is on other nodes only. Any thread */
    public boolean isElsewhere() {
        return remote != null;
    }

    /** @return how often somebody was elected, or tried to be; 0 while this node belongs to no cluster */
    public long term() {
        try {
            return ratis.division().getInfo().getCurrentTerm();
        } catch (IOException | IllegalStateException e) {
            return 0;
        }
    }

    /** @return the nodes that follow this one, those first that were heard of last; none when it does not lead */
    public List<FollowerView> followers() {
        return ratis.followers(replica::behindMs);
    }

    private ClockWatch.@Nullable Nodes nodesIfFollowing() {
        return replica.isLeading() ? null : nodesToAsk();
    }

    private ClockWatch.@Nullable Nodes nodesToAsk() {
        try {
            return new ClockWatch.Nodes(ratis.nodes(), ratis.division().getId());
        } catch (IOException | IllegalStateException e) {
            return null; // it belongs to none yet
        }
    }

    /** By a thread that does not wait for the disk. */
    private LeaderWatch.@Nullable Leader watchLeader() {
        RemoteShard shard = remote;
        if (shard != null) {
            return shard.leader();
        }
        Mark ordered = marks.written();
        boolean isIdle = !replica.isLeading() || (!replica.isCommitting() && position() >= ordered.position());
        if (diskStall.isStalled(isIdle, ordered.index() + position()) && diskWatch.hasRoom()) {
            LOG.error("Nothing can be stored, as when a disk hangs: another node shall lead");
            ratis.stepDown();
            replica.lost();
        }
        return membership.isJoining() ? otherLeader.search(membership.get()) : otherLeader.find(!orderFailed);
    }

    /**
     * Hands over when this node leads, and stores what it has. Until it is closed it goes on telling who leads.
     *
     * @return whether another node has taken the lead from this one
     */
    public boolean handOver() {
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

    /** Hands over when this node leads, and stores what it has. */
    @Override
    public void close() {
        closing = true;
        try {
            copy.close();
            membershipWatch.close();
            moves.close();
            if (thread.isAlive()) {
                ended.await();
            } else {
                replica.close();
            }
            leaderWatch.close();
            RemoteShard shard = remote;
            if (shard != null) {
                shard.close();
            }
            clockWatch.close();
            ratis.close();
            peerService.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("cluster: could not be closed cleanly; the next start recovers it", e);
        }
    }
}
