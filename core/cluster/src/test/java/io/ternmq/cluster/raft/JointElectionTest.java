package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader has failed during a swap of members. Only itself and the new member have the joint configuration. */
@Tag("soak")
class JointElectionTest {
    private static final long NEVER_MS = 600_000;
    private static final long SOON_MS = 2_000;
    private static final int FORMER_LEADER = 0;
    private static final int STAYING = 1;
    private static final int LEAVING = 2;
    private static final int JOINING = 3;
    private static final TermIndex JOINT = TermIndex.valueOf(1, 1);

    private RaftTestGroup group;

    @BeforeEach
    void interruptASwap(@TempDir Path directory) throws IOException {
        group = new RaftTestGroup(directory, 4, NEVER_MS);
        var before = ProtoUtils.toRaftPeerProtos(Peers.others(group.group(), RaftTestGroup.id(JOINING)));
        var after = ProtoUtils.toRaftPeerProtos(Peers.others(group.group(), RaftTestGroup.id(LEAVING)));
        for (int number = 0; number <= JOINING; number++) {
            group.add();
            group.serve(number);
            append(number, 0, RaftConfigurationProto.newBuilder().addAllPeers(before));
        }
        for (int number : List.of(FORMER_LEADER, JOINING)) {
            append(
                    number,
                    JOINT.getIndex(),
                    RaftConfigurationProto.newBuilder().addAllOldPeers(before).addAllPeers(after));
        }
    }

    @AfterEach
    void close() throws IOException {
        group.close();
    }

    /** Otherwise the old members could elect a second leader, while the first commits with the new member. */
    @Test
    void theVoteOfAnOldMemberWithoutTheJointEntryDoesNotCount() throws IOException {
        RaftServer.Division candidate = group.node(FORMER_LEADER).division();
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(to(LEAVING))
                .setCandidateTerm(2)
                .setCandidateLastEntry(JOINT.toProto())
                .build();

        assertThatThrownBy(() -> GuardedRpc.of(candidate.getRaftServer()).requestVote(request))
                .hasMessageContaining("lacked the joint configuration");
    }

    @Test
    void theSwapCompletesWithoutTheLeavingMember() throws IOException {
        group.node(LEAVING).close();
        group.restart(FORMER_LEADER, SOON_MS);

        group.replicate(new byte[] {1});

        group.awaitApplied(STAYING, new byte[] {1});
        assertThat(group.node(STAYING).nodes().getPeer(RaftTestGroup.id(LEAVING)))
                .isNull();
    }

    /** If this fails after an upgrade of Ratis, {@link JointElection} may no longer be needed. */
    @Test
    void ratisBeginsATermWithoutTheOldMembers() throws IOException {
        group.restart(FORMER_LEADER, SOON_MS);

        group.replicate(new byte[] {1});

        LogEntryProto first = group.node(FORMER_LEADER).division().getRaftLog().get(JOINT.getIndex() + 1);
        assertThat(first.getTerm()).isGreaterThan(JOINT.getTerm());
        assertThat(first.getConfigurationEntry().getOldPeersList()).isEmpty();
    }

    private void append(int member, long index, RaftConfigurationProto.Builder configuration) throws IOException {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(to(member))
                .setLeaderTerm(1)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .addEntries(
                        LogEntryProto.newBuilder().setTerm(1).setIndex(index).setConfigurationEntry(configuration));
        if (index > 0) {
            request.setPreviousLog(TermIndex.valueOf(1, index - 1).toProto());
        }
        AppendEntriesReplyProto reply =
                group.node(member).division().getRaftServer().appendEntries(request.build());
        assertThat(reply.getServerReply().getSuccess()).isTrue();
    }

    private RaftRpcRequestProto.Builder to(int member) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftTestGroup.id(FORMER_LEADER).toByteString())
                .setReplyId(RaftTestGroup.id(member).toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(group.group().getGroupId()));
    }
}
