package io.ternmq.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in Apache Ratis, which elects a leader and brings its batches into an order: started, stopped and asked. Any thread. */
final class RatisNode {
    private static final Logger LOG = LoggerFactory.getLogger(RatisNode.class);
    private static final long TRANSFER_MS_MAX = 5_000;

    /** Makes servers that are not started, all of them alike. */
    @FunctionalInterface
    interface Servers {
        RaftServer.Builder builder(RaftPeerId id) throws IOException;
    }

    private final ClientId clientId = ClientId.randomId();
    private final Servers servers;
    private volatile @Nullable RaftServer server;
    private volatile @Nullable RaftGroupId groupId;

    RatisNode(Servers servers) {
        this.servers = servers;
    }

    /** @return in whose name this node gives batches */
    ClientId clientId() {
        return clientId;
    }

    /** Answers other nodes, and belongs to no cluster yet. */
    void listen(RaftPeerId id) throws IOException {
        start(servers.builder(id));
    }

    /** Takes part in a cluster with the Raft state on disk, if any. A node that is not in the group waits to be added. */
    void serve(RaftPeerId id, RaftGroup group) throws IOException {
        groupId = group.getGroupId();
        RaftGroup initial = group.getPeer(id) == null ? RaftGroup.valueOf(group.getGroupId()) : group;
        start(servers.builder(id).setGroup(initial).setOption(StartupOption.RECOVER));
    }

    private void start(RaftServer.Builder builder) throws IOException {
        RaftServer built = builder.build();
        server = built;
        built.start();
    }

    /** Begins a cluster; it listens already. */
    void found(RaftGroup group) throws IOException {
        groupId = group.getGroupId();
        RaftServer current = required();
        RaftClientReply reply = current.groupManagement(
                GroupManagementRequest.newAdd(clientId, current.getId(), CallId.getAndIncrement(), group));
        if (!reply.isSuccess()) {
            throw new IOException("the cluster cannot begin: " + reply.getException());
        }
    }

    /** It may be started again. */
    void close() throws IOException {
        RaftServer current = server;
        server = null;
        if (current != null) {
            current.close();
        }
    }

    /** @return whether this node's part of the group is neither closed nor failed */
    boolean isRunning() {
        try {
            LifeCycle.State state = division().getInfo().getLifeCycleState();
            return !state.isClosingOrClosed() && state != LifeCycle.State.EXCEPTION;
        } catch (IOException | IllegalStateException e) {
            return false;
        }
    }

    boolean isStarted() {
        return server != null;
    }

    /** Takes part no more, but answers other nodes. Does not wait: the calling thread may be one that Ratis waits for. */
    void leave() {
        try {
            new Thread(division()::close, "tern-order-end").start();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("It takes no part", e);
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
     * What Ratis knows of the cluster.
     *
     * @throws IOException when this node belongs to none yet
     * @throws IllegalStateException when it is closed
     */
    RaftServer.Division division() throws IOException {
        RaftGroupId group = groupId;
        if (group == null) {
            throw new IOException("this node belongs to no cluster yet");
        }
        return required().getDivision(group);
    }

    /** Without a node whose place another one with its address has just taken. */
    RaftGroup nodes() throws IOException {
        RaftServer.Division division = division();
        return RaftGroup.valueOf(
                division.getMemberId().getGroupId(), division.getRaftConf().getCurrentPeers());
    }

    /** @return the nodes that follow this one, those first that were heard of last; none when it does not lead */
    List<FollowerView> followers(LongUnaryOperator behindMs) {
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
                        Address.parse(infos.get(i).getId().getAddress()).forClients(),
                        Math.max(0, last - index),
                        behindMs.applyAsLong(index),
                        infos.get(i).getLastRpcElapsedTimeMs()));
            }
            followers.sort(Comparator.comparingLong(FollowerView::silentMs));
            return followers;
        } catch (IOException | IllegalStateException e) {
            return List.of();
        }
    }

    /**
     * Gives a batch, which is applied once it is in order and most nodes have it.
     *
     * @param refused called when that is not going to happen, or is not known
     */
    void propose(byte[] frame, Runnable refused) {
        RaftServer current = server;
        RaftGroupId group = groupId;
        if (current == null || group == null) {
            refused.run();
            return;
        }
        try {
            var unused = current.submitClientRequestAsync(RaftClientRequest.newBuilder()
                            .setClientId(clientId)
                            .setServerId(current.getId())
                            .setGroupId(group)
                            .setCallId(CallId.getAndIncrement())
                            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(frame)))
                            .setType(RaftClientRequest.writeRequestType())
                            .build())
                    .whenComplete((reply, failure) -> {
                        if (failure != null || !reply.isSuccess()) {
                            stepDown(); // else this node would lead on without a shard
                            refused.run();
                        }
                    });
        } catch (IOException e) {
            refused.run();
        }
    }

    /**
     * Lets another node lead and waits for it.
     *
     * @param to null for the one that has most of the log
     * @param down followers that are not chosen
     * @return whether it leads
     */
    boolean transfer(@Nullable RaftPeerId to, Set<Address> down) {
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
            LOG.warn("{} did not take the lead: {}", target, String.valueOf(reply.getException()));
        } catch (IOException | IllegalStateException e) {
            LOG.warn("Nobody took the lead", e);
        }
        stepDown();
        return false;
    }

    /** Leads no more, whoever does next. Does not wait. */
    void stepDown() {
        try {
            var unused = required().transferLeadershipAsync(transferRequest(division(), null));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Nothing to step down from", e);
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

    private static @Nullable RaftPeerId mostRecent(RaftServer.Division division, Set<Address> down) {
        long[] matched = division.getInfo().getFollowerMatchIndices();
        return matched == null
                ? null
                : successor(
                        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList(),
                        matched,
                        division.getRaftConf().getCurrentPeers().stream()
                                .filter(peer -> !down.contains(Membership.address(peer)))
                                .toList(),
                        division.properties().maxRpcTimeoutMs());
    }

    /**
     * Chooses the voting follower with the highest match index, preferring those that respond.
     *
     * @param followers in the order of the leader's appenders, like {@code matched} and unlike {@code voters}
     */
    static @Nullable RaftPeerId successor(
            List<ServerRpcProto> followers, long[] matched, Collection<RaftPeer> voters, long silentMsMax) {
        IntFunction<RaftPeerId> id =
                i -> RaftPeerId.valueOf(followers.get(i).getId().getId());
        return IntStream.range(0, Math.min(followers.size(), matched.length))
                .boxed()
                .filter(i -> voters.stream().anyMatch(voter -> voter.getId().equals(id.apply(i))))
                .max(Comparator.<Integer, Boolean>comparing(
                                i -> followers.get(i).getLastRpcElapsedTimeMs() <= silentMsMax)
                        .thenComparingLong(i -> matched[i])
                        .thenComparingLong(i -> -followers.get(i).getLastRpcElapsedTimeMs()))
                .map(id::apply)
                .orElse(null);
    }
}
