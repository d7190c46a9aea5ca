package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.protocol.net.HostResolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/**
 * Forwards to Ratis' gRPC transport. A candidate's own vote is on disk before it asks for other votes, and a vote that
 * must not count fails like that of an unreachable member. Thread-safe.
 */
record GuardedRpc(GrpcServicesImpl grpc, RaftGuard guard, JointElection jointElection, AppendService appends)
        implements RaftServerRpc {
    /** @param server built with a {@link RaftTransport} */
    static GuardedRpc of(RaftServer server) {
        return (GuardedRpc) server.getServerRpc();
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RaftServer.Division candidate = guard.member(request.getServerRequest());
        guard.storeVote(candidate);
        RequestVoteReplyProto reply = send(request, candidate);
        if (reply.getServerReply().getSuccess()) {
            guard.rollbacks(candidate)
                    .checkPeer(
                            RaftPeerId.valueOf(reply.getServerReply().getReplyId()),
                            reply.getLastEntry().getIndex());
            jointElection.check(candidate, request, reply);
        }
        return reply;
    }

    /**
     * A follower's channels are idle between elections, so the voter may have moved since, or the channel may still be
     * backing off from a time when the voter was down.
     */
    private RequestVoteReplyProto send(RequestVoteRequestProto request, RaftServer.Division candidate)
            throws IOException {
        RaftPeerId id = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        RaftPeer voter = candidate.getRaftConf().getPeer(id);
        if (voter != null) {
            HostResolver.SERVER.refresh(NodeMembership.address(voter).host());
        }
        try {
            return grpc.requestVote(request);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNAVAILABLE
                    || !candidate.getInfo().isCandidate()) {
                throw e;
            }
            grpc.handleException(id, e, true);
            return grpc.requestVote(request);
        }
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        return grpc.appendEntries(request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        return grpc.installSnapshot(request);
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return grpc.startLeaderElection(request);
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return grpc.async();
    }

    @Override
    public void handleException(RaftPeerId peer, Exception cause, boolean reconnect) {
        grpc.handleException(peer, cause, reconnect);
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        grpc.notifyNotLeader(group);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        grpc.addRaftPeers(peers);
    }

    @Override
    public RpcType getRpcType() {
        return grpc.getRpcType();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return grpc.getInetSocketAddress();
    }

    @Override
    public void start() throws IOException {
        grpc.start();
    }

    @Override
    public void close() throws IOException {
        appends.close();
        grpc.close();
    }
}
