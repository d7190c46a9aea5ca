package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.rpc.PeerChannels;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an election safe while members are being swapped. A new Ratis leader ends a joint configuration at once, even an
 * uncommitted one, so the old members could elect a second leader. A candidate therefore counts only voters that have
 * the joint entry. If it wins, both majorities have that entry, which is then committed. Thread-safe.
 *
 * @param identity the local TLS identity; null without inter-node TLS
 */
record JointElection(@Nullable NodeIdentity identity) {
    /** Throws if the granted vote must not count, after sending the voter what it needs for the next election. */
    void check(RaftServer.Division candidate, RequestVoteRequestProto request, RequestVoteReplyProto vote)
            throws IOException {
        RaftConfiguration joint = candidate.getRaftConf();
        RaftLog log = candidate.getRaftLog();
        long index = joint.getLogEntryIndex();
        // Every term begins with a configuration, so the joint entry has the term of the last entry.
        long term = request.getCandidateLastEntry().getTerm();
        TermIndex voterLast = TermIndex.valueOf(vote.getLastEntry());
        if (!hasDisjointQuorums(joint)
                || index <= log.getLastCommittedIndex()
                || (voterLast.getTerm() == term && voterLast.getIndex() >= index)) {
            return;
        }
        RaftPeerId id = RaftPeerId.valueOf(vote.getServerReply().getReplyId());
        RaftPeer voter = joint.getPeer(id);
        if (voter != null && vote.getTerm() <= term) {
            var append = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(request.getServerRequest())
                    .setLeaderTerm(term)
                    .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
            forward(voter, append, log, voterLast.getIndex(), index);
        }
        throw new IOException(id + " lacked the joint configuration at index " + index);
    }

    /** Compares addresses, because a node that rejoins under a new id no longer votes under its old one. */
    private static boolean hasDisjointQuorums(RaftConfiguration configuration) {
        List<NodeAddress> before = NodeMembership.addresses(configuration.getPreviousPeers());
        List<NodeAddress> after = NodeMembership.addresses(configuration.getCurrentPeers());
        long staying = before.stream().filter(after::contains).count();
        return !before.isEmpty() && before.size() + after.size() - 2 * staying > 1;
    }

    /**
     * Sends entries in the term of the leader that has written the last of them. To the voter, these are delayed requests
     * of that leader. Without them, the members that stay could block each other for good if the leaving one is dead.
     */
    private void forward(
            RaftPeer voter, AppendEntriesRequestProto.Builder append, RaftLog log, long afterIndex, long lastIndex)
            throws IOException {
        ManagedChannel channel =
                PeerChannels.builder(NodeMembership.address(voter), identity).build();
        try {
            for (long index = afterIndex + 1; index <= lastIndex; index++) {
                TermIndex previous = log.getTermIndex(index - 1);
                LogEntryProto entry = log.get(index);
                if (previous == null || entry == null) {
                    return;
                }
                AppendEntriesReplyProto reply = ClientCalls.blockingUnaryCall(
                        channel,
                        RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(Peers.RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS),
                        append.setPreviousLog(previous.toProto())
                                .clearEntries()
                                .addEntries(entry)
                                .build());
                if (!reply.getServerReply().getSuccess()) {
                    return;
                }
            }
        } catch (StatusRuntimeException e) {
            throw new IOException(
                    voter.getId() + " does not respond: " + e.getStatus().getCode(), e);
        } finally {
            var _ = channel.shutdownNow();
        }
    }
}
