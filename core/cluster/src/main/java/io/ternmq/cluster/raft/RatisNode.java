package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.storage.VoteFile;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, stops and queries this node's Apache Ratis server, which elects the leader and replicates its batches.
 * Thread-safe.
 */
public final class RatisNode {
    private static final Logger LOG = LoggerFactory.getLogger(RatisNode.class);
    private static final long TRANSFER_MS_MAX = 5_000;
    private static final long TERM_WRITE_MS_MAX = 5_000;

    /** Creates identically configured server builders. */
    @FunctionalInterface
    public interface Servers {
        RaftServer.Builder builder(RaftPeerId id) throws IOException;
    }

    private final ClientId clientId = ClientId.randomId();
    private final RaftTransport transport;
    private final Servers servers;
    private volatile @Nullable RaftServer server;
    private volatile @Nullable RaftGroupId groupId;

    public RatisNode(Servers servers, NanoClock clock) {
        this.transport = new RaftTransport(clock);
        this.servers = servers;
    }

    /** Returns the client id under which this node proposes batches. */
    public ClientId clientId() {
        return clientId;
    }

    public RaftTransport transport() {
        return transport;
    }

    /** Starts the server without a Raft group, so that it can respond to peers. */
    public void listen(RaftPeerId id) throws IOException {
        build(servers.builder(id)).start();
    }

    /**
     * Starts the server for a Raft group, recovering any Raft state on disk. A node that is not in the group waits to
     * be added.
     */
    public void serve(RaftPeerId id, RaftGroup group) throws IOException {
        groupId = group.getGroupId();
        RaftGroup initial = group.getPeer(id) == null ? RaftGroup.valueOf(group.getGroupId()) : group;
        RaftServer built = build(servers.builder(id).setGroup(initial).setOption(StartupOption.RECOVER));
        for (File storage : RaftServerConfigKeys.storageDir(built.getProperties())) {
            VoteFile.restore(storage.toPath()
                    .resolve(group.getGroupId().getUuid().toString())
                    .resolve(RaftStorageDirectory.CURRENT_DIR_NAME));
        }
        built.start();
        copyVote();
    }

    private RaftServer build(RaftServer.Builder builder) throws IOException {
        RaftServer built = builder.build();
        server = built;
        return built;
    }

    /** Makes the first copy of the term and vote, before a full disk can erase Ratis' own file. */
    private void copyVote() {
        try {
            GuardedRpc.of(required()).guard().storeVote(division());
        } catch (IOException e) {
            LOG.debug("The term and vote are not copied; no message leaves until they are", e);
        }
    }

    /** Stores what the other members have confirmed, so that this node detects their rollback even after a restart. */
    public void storeConfirmedIndexes() {
        try {
            if (isRunning()) {
                GuardedRpc.of(required()).guard().rollbacks(division()).store();
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Failed to persist the confirmed indexes, retrying later", e);
        }
    }

    /** Deletes the closed segments up to an index, as far as the shard's log has their entries on disk. Does not block. */
    public void purge(long index) throws IOException {
        RaftServer.Division division = division();
        SnapshotInfo flushed = division.getStateMachine().getLatestSnapshot();
        if (index >= 0 && flushed != null && isRunning()) {
            var _ = division.getRaftLog().purge(Math.min(index, flushed.getIndex()));
        }
    }

    /** Bootstraps the Raft group on a server that is already listening. */
    public void bootstrap(RaftGroup group) throws IOException {
        groupId = group.getGroupId();
        RaftServer current = required();
        RaftClientReply reply = current.groupManagement(
                GroupManagementRequest.newAdd(clientId, current.getId(), CallId.getAndIncrement(), group));
        if (!reply.isSuccess()) {
            throw new IOException("cluster bootstrap failed: " + reply.getException());
        }
        copyVote();
    }

    /** Stops the server; it can be started again. */
    public void close() throws IOException {
        RaftServer current = server;
        server = null;
        if (current != null) {
            current.close();
        }
    }

    /** Returns whether the local Raft member is neither closed nor failed. */
    public boolean isRunning() {
        try {
            LifeCycle.State state = division().getInfo().getLifeCycleState();
            // A member whose start failed stays in STARTING; only its server shows the failure.
            return !state.isClosingOrClosed()
                    && state != LifeCycle.State.EXCEPTION
                    && required().getLifeCycleState() != LifeCycle.State.EXCEPTION
                    && !hasAbandonedElection(division());
        } catch (IOException | IllegalStateException e) {
            return false;
        }
    }

    /** A candidate that could not write its new term stays a candidate, and never starts another election. */
    private static boolean hasAbandonedElection(RaftServer.Division member) throws IOException {
        DivisionInfo info = member.getInfo();
        return info.isCandidate()
                && info.getCurrentTerm()
                        > member.getRaftStorage()
                                .getMetadataFile()
                                .getMetadata()
                                .getTerm()
                && info.getRoleInfoProto().getRoleElapsedTimeMs() > TERM_WRITE_MS_MAX;
    }

    public boolean isStarted() {
        return server != null;
    }

    /**
     * Stops replicating but keeps responding to peers. Asynchronous, because Ratis may be waiting for the calling
     * thread.
     */
    public void leave() {
        try {
            new Thread(division()::close, "tern-raft-close").start();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Raft replication is already stopped", e);
        }
    }

    private RaftServer required() {
        RaftServer current = server;
        if (current == null) {
            throw new IllegalStateException("the node is closed");
        }
        return current;
    }

    /**
     * Returns the local Raft member.
     *
     * @throws IOException if this node belongs to no cluster yet
     * @throws IllegalStateException if it is closed
     */
    public RaftServer.Division division() throws IOException {
        RaftGroupId group = groupId;
        if (group == null) {
            throw new IOException("this node belongs to no cluster yet");
        }
        return required().getDivision(group);
    }

    /** Returns the current members, excluding one that was just replaced by a node with the same address. */
    public RaftGroup nodes() throws IOException {
        RaftServer.Division division = division();
        return RaftGroup.valueOf(
                division.getMemberId().getGroupId(), division.getRaftConf().getCurrentPeers());
    }

    /** Returns the followers, most recent heartbeat first; empty unless this node is the leader. */
    public List<FollowerView> followers(LongUnaryOperator lagMs) {
        try {
            RaftServer.Division division = division();
            long last = division.getRaftLog().getNextIndex() - 1;
            long[] matched = division.getInfo().getFollowerMatchIndices();
            List<ServerRpcProto> infos =
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
            List<FollowerView> followers = new ArrayList<>();
            for (int i = 0; i < infos.size(); i++) {
                long index = matched != null && i < matched.length ? matched[i] : last;
                followers.add(new FollowerView(
                        NodeAddress.parse(infos.get(i).getId().getAddress()).clientAddress(),
                        Math.max(0, last - index),
                        lagMs.applyAsLong(index),
                        infos.get(i).getLastRpcElapsedTimeMs()));
            }
            followers.sort(Comparator.comparingLong(FollowerView::silentMs));
            return Collections.unmodifiableList(followers);
        } catch (IOException | IllegalStateException e) {
            return List.of();
        }
    }

    /**
     * Proposes a batch, which is applied once a quorum has it.
     *
     * @param onFailure called if the batch is rejected or its outcome is unknown
     */
    public void propose(byte[] frame, boolean isUrgent, Runnable onFailure) {
        RaftServer current = server;
        RaftGroupId group = groupId;
        if (current == null || group == null) {
            onFailure.run();
            return;
        }
        try {
            // The server would pass the request to a thread of the member, and wait for that thread.
            RaftClientAsynchronousProtocol target =
                    current.getDivision(group) instanceof RaftClientAsynchronousProtocol member ? member : current;
            RaftClientRequest request = RaftClientRequest.newBuilder()
                    .setClientId(clientId)
                    .setServerId(current.getId())
                    .setGroupId(group)
                    .setCallId(CallId.getAndIncrement())
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(frame)))
                    .setType(RaftClientRequest.writeRequestType())
                    .build();
            var _ = Appenders.propose(isUrgent, () -> target.submitClientRequestAsync(request))
                    .whenComplete((reply, failure) -> {
                        if (failure != null || !reply.isSuccess()) {
                            stepDown(); // otherwise this node would remain leader without a running shard
                            onFailure.run();
                        }
                    });
        } catch (IOException | RuntimeException e) {
            LOG.debug("A batch was not proposed", e);
            stepDown();
            onFailure.run();
        }
    }

    /**
     * Transfers leadership and waits for the result.
     *
     * @param to the target, or null for the most up-to-date follower
     * @param down followers that must not be chosen
     * @return whether the target became leader
     */
    public boolean transfer(@Nullable RaftPeerId to, Set<NodeAddress> down) {
        try {
            RaftServer.Division division = division();
            RaftPeerId target = to != null ? to : mostRecent(division, down);
            if (target == null) {
                if (!down.isEmpty()) {
                    stepDown();
                }
                return false;
            }
            RaftClientReply reply = required().transferLeadership(transferRequest(division, target));
            if (reply.isSuccess()) {
                return true;
            }
            LOG.warn("Leadership transfer to {} failed: {}", target, String.valueOf(reply.getException()));
        } catch (IOException | IllegalStateException e) {
            LOG.warn("Leadership transfer failed", e);
        }
        stepDown();
        return false;
    }

    /** Steps down without choosing a successor. Does not block. */
    public void stepDown() {
        try {
            var _ = required().transferLeadershipAsync(transferRequest(division(), null));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Step-down skipped: Raft is not running", e);
        }
    }

    private TransferLeadershipRequest transferRequest(RaftServer.Division division, @Nullable RaftPeerId to) {
        return new TransferLeadershipRequest(
                clientId,
                division.getId(),
                division.getMemberId().getGroupId(),
                CallId.getAndIncrement(),
                to,
                TRANSFER_MS_MAX);
    }

    private static @Nullable RaftPeerId mostRecent(RaftServer.Division division, Set<NodeAddress> down) {
        long[] matched = division.getInfo().getFollowerMatchIndices();
        return matched == null
                ? null
                : successor(
                        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList(),
                        matched,
                        division.getRaftConf().getCurrentPeers().stream()
                                .filter(peer -> !down.contains(NodeMembership.address(peer)))
                                .toList(),
                        division.properties().maxRpcTimeoutMs());
    }

    /**
     * Chooses the voting follower with the highest match index, preferring followers that respond.
     *
     * @param followers in the order of the leader's log appenders. {@code matched} is in the same order, but
     *     {@code voters} is not
     */
    public static @Nullable RaftPeerId successor(
            List<ServerRpcProto> followers, long[] matched, Collection<RaftPeer> voters, long heartbeatTimeoutMs) {
        IntFunction<RaftPeerId> id =
                i -> RaftPeerId.valueOf(followers.get(i).getId().getId());
        return IntStream.range(0, Math.min(followers.size(), matched.length))
                .boxed()
                .filter(i -> voters.stream().anyMatch(voter -> voter.getId().equals(id.apply(i))))
                .max(Comparator.<Integer, Boolean>comparing(
                                i -> followers.get(i).getLastRpcElapsedTimeMs() <= heartbeatTimeoutMs)
                        .thenComparingLong(i -> matched[i])
                        .thenComparingLong(i -> -followers.get(i).getLastRpcElapsedTimeMs()))
                .map(id::apply)
                .orElse(null);
    }
}
