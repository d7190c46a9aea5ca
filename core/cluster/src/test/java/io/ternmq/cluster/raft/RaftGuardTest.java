package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.RaftTestGroup.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.rpc.PeerChannels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays the two other members of a real follower. */
@Tag("slow")
class RaftGuardTest {
    private static final long ELECTION_TIMEOUT_MS = 600_000;
    private static final int LEADER = 1;
    private static final int CANDIDATE = 2;

    private RaftTestGroup group;
    private RatisNode follower;
    private ManagedChannel channel;
    private int addressee;
    private CompletableFuture<Void> disk = new CompletableFuture<>();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        group = new RaftTestGroup(directory, 3, ELECTION_TIMEOUT_MS);
        follower = group.add();
        serve();
    }

    private void serve() throws IOException {
        group.serve(0);
        channel = PeerChannels.builder(NodeMembership.address(group.group().getPeer(RaftTestGroup.id(0))), null)
                .build();
    }

    @AfterEach
    void close() throws IOException {
        disk.complete(null);
        channel.shutdownNow();
        group.close();
    }

    @Test
    void noConfirmationLeavesInAPastTerm() {
        hangDiskAfterFirstEntry();
        var leader = new Leader(LEADER, 1);
        leader.send(1, 1);
        leader.send(2, 2);
        leader.awaitAccepted();

        var _ = requestVote(CANDIDATE, 2, 1);
        disk.complete(null);

        assertThat(leader.awaitReplies(2)).allSatisfy(reply -> {
            assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
            assertThat(reply.getTerm()).isEqualTo(2);
        });
    }

    @Test
    void aMemberAtTheFormerAddressOfAnotherNeitherVotesNorConfirmsForIt() throws IOException {
        addressee = CANDIDATE;

        assertThatThrownBy(() -> requestVote(LEADER, 1, 0)).hasMessageContaining("has reached");
        assertThatThrownBy(() -> new Leader(LEADER, 1).awaitAccepted()).hasMessageContaining("has reached");
        assertThat(follower.division().getInfo().getCurrentTerm()).isZero();
    }

    @Test
    void aVoteCountsTheEntriesThatWaitForTheDisk() {
        hangDiskAfterFirstEntry();
        var leader = new Leader(LEADER, 1);
        leader.send(1, 1);
        leader.send(2, 2);
        leader.awaitAccepted();

        assertThat(requestVote(CANDIDATE, 2, 1)).isFalse();
        assertThat(requestVote(CANDIDATE, 3, 2)).isTrue();
    }

    @Test
    void aLongerRequestThatRepeatsAnUnwrittenOneIsStoredBeforeItIsConfirmed() throws IOException {
        hangDiskAfterFirstEntry();
        var leader = new Leader(LEADER, 1);
        leader.send(1, 1);
        leader.send(1, 2);
        leader.awaitAccepted();
        assertThat(leader.replies).isEmpty();

        disk.complete(null);

        assertThat(leader.awaitReplies(2))
                .extracting(AppendEntriesReplyProto::getMatchIndex)
                .containsExactly(1L, 2L);
        assertThat(follower.division().getRaftLog().getFlushIndex()).isEqualTo(2);
    }

    @Test
    void anEntryThatIsResentOnANewStreamIsConfirmedOnlyOnceItIsOnDisk() {
        hangDiskAfterFirstEntry();
        var first = new Leader(LEADER, 1);
        first.send(1, 1);
        first.awaitAccepted();
        var second = new Leader(LEADER, 1);
        second.send(1, 1);
        second.awaitAccepted();
        await().atMost(PATIENCE).during(Duration.ofMillis(200)).until(second.replies::isEmpty);

        disk.complete(null);

        assertThat(second.awaitReplies(1).get(0).getResult()).isEqualTo(AppendResult.SUCCESS);
    }

    @Test
    void aResentEntryDoesNotUndoALaterConfiguration() throws IOException {
        var leader = new Leader(LEADER, 1);
        List<RaftPeer> four = new ArrayList<>(group.group().getPeers());
        four.add(RaftPeer.newBuilder().setId("fourth").setAddress("127.0.0.1:1").build());
        leader.send(0, 0);
        assertThat(leader.awaitReplies(1)).hasSize(1);
        leader.sendConfiguration(1, four);
        leader.sendConfiguration(2, four.subList(0, 3));

        leader.sendConfiguration(1, four);

        AppendEntriesReplyProto reply = leader.awaitReplies(4).get(3);
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getMatchIndex()).isEqualTo(1);
        assertThat(follower.division().getGroup().getPeers()).hasSize(3);
    }

    @Test
    void aPastLeadersSnapshotNotificationDoesNotChangeTheMembers() throws IOException {
        assertThat(requestVote(CANDIDATE, 5, 0)).isTrue();
        var two = RaftConfigurationProto.newBuilder()
                .addAllPeers(ProtoUtils.toRaftPeerProtos(Peers.others(group.group(), RaftTestGroup.id(CANDIDATE))));

        var _ = GuardedRpc.of(follower.division().getRaftServer())
                .guard()
                .guardedServer()
                .installSnapshot(InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(from(LEADER))
                        .setLeaderTerm(1)
                        .setNotification(InstallSnapshotRequestProto.NotificationProto.getDefaultInstance())
                        .setLastRaftConfigurationLogEntryProto(
                                LogEntryProto.newBuilder().setConfigurationEntry(two))
                        .build());

        assertThat(follower.nodes().getPeers()).hasSize(3);
    }

    @Test
    void aCandidateWithLessThanItHasConfirmedGetsNoVoteEvenAfterARestart() throws IOException {
        var leader = new Leader(LEADER, 1);
        leader.sendCommitIndex(CANDIDATE, 7);
        leader.awaitAccepted();
        follower.storeConfirmedIndexes();
        close();
        serve();

        assertThatThrownBy(() -> requestVote(CANDIDATE, 2, 6)).hasMessageContaining("which it has confirmed");
        assertThat(requestVote(CANDIDATE, 2, 7)).isTrue();
    }

    @Test
    void aMemberThatLearnsOfItsLostEntriesReportsItAndNoLongerVotes() {
        new Leader(LEADER, 1).sendCommitIndex(0, 7);

        await().atMost(PATIENCE).until(() -> !group.failures().isEmpty());
        assertThat(group.failures()).hasOnlyElementsOfType(LostEntriesException.class);
        assertThatThrownBy(() -> requestVote(CANDIDATE, 2, 7)).hasMessageContaining("has lost confirmed entries");
    }

    @Test
    void theReportedCommitIndexCoversOnlyEntriesOnDisk() {
        hangDiskAfterFirstEntry();
        var leader = new Leader(LEADER, 1);
        leader.send(1, 1);

        leader.requests.onNext(leader.request(2).setLeaderCommit(1).build());

        assertThat(leader.heartbeat)
                .succeedsWithin(PATIENCE)
                .extracting(AppendEntriesReplyProto::getFollowerCommit)
                .isEqualTo(0L);
    }

    @Test
    void aVoteIsRememberedAfterAFullDiskHasEmptiedTheFileOfRatis() throws IOException {
        assertThat(requestVote(CANDIDATE, 5, 0)).isTrue();
        close();
        Files.writeString(group.current(0).resolve("raft-meta"), "");

        serve();

        assertThat(requestVote(LEADER, 5, 0)).isFalse();
        assertThat(requestVote(LEADER, 6, 0)).isTrue();
    }

    @Test
    void aVoteThatCannotBeWrittenDoesNotLeaveAndIsReported() throws IOException {
        Files.createDirectory(group.current(0).resolve("raft-meta.copy.tmp"));

        assertThatThrownBy(() -> requestVote(CANDIDATE, 5, 0)).isInstanceOf(StatusRuntimeException.class);

        assertThat(group.failures()).hasSize(1);
    }

    /** Ratis may confirm entry 0 without a flush, which the guard answers by ending the stream. */
    private void hangDiskAfterFirstEntry() {
        var leader = new Leader(LEADER, 1);
        leader.send(0, 0);
        assertThat(leader.awaitReplies(1).get(0).getResult()).isEqualTo(AppendResult.SUCCESS);
        disk = group.hangDisks();
    }

    private boolean requestVote(int candidate, long term, long lastIndex) {
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(from(candidate))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(
                                TermIndexProto.newBuilder().setTerm(1).setIndex(lastIndex))
                        .build())
                .getServerReply()
                .getSuccess();
    }

    private RaftRpcRequestProto.Builder from(int member) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftTestGroup.id(member).toByteString())
                .setReplyId(RaftTestGroup.id(addressee).toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(group.group().getGroupId()));
    }

    /** One stream of a leader. */
    private final class Leader implements StreamObserver<AppendEntriesReplyProto> {
        private final List<AppendEntriesReplyProto> replies = new CopyOnWriteArrayList<>();
        private final CompletableFuture<AppendEntriesReplyProto> heartbeat = new CompletableFuture<>();
        private final StreamObserver<AppendEntriesRequestProto> requests;
        private final int member;
        private final long term;

        Leader(int member, long term) {
            this.member = member;
            this.term = term;
            this.requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
        }

        private AppendEntriesRequestProto.Builder request(long firstIndex) {
            var request = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(from(member))
                    .setLeaderTerm(term)
                    .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
            if (firstIndex > 0) {
                request.setPreviousLog(TermIndexProto.newBuilder().setTerm(term).setIndex(firstIndex - 1));
            }
            return request;
        }

        void sendCommitIndex(int ofMember, long index) {
            RaftPeer peer = group.group().getPeer(RaftTestGroup.id(ofMember));
            requests.onNext(request(0)
                    .addCommitInfos(ProtoUtils.toCommitInfoProto(peer, index))
                    .build());
        }

        void sendConfiguration(long index, List<RaftPeer> members) {
            var entry = LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(
                            RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(members)));
            requests.onNext(request(index).addEntries(entry).build());
        }

        void send(long firstIndex, long lastIndex) {
            var request = request(firstIndex);
            for (long index = firstIndex; index <= lastIndex; index++) {
                request.addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setClientId(ClientId.emptyClientId().toByteString())
                                .setCallId(index)));
            }
            requests.onNext(request.build());
        }

        /** A stream's requests are handled in order, and the reply to a heartbeat does not wait for the disk. */
        void awaitAccepted() {
            send(0, -1);
            await().atMost(PATIENCE).until(heartbeat::isDone);
            heartbeat.join();
        }

        List<AppendEntriesReplyProto> awaitReplies(int count) {
            await().atMost(PATIENCE).until(() -> replies.size() == count);
            return replies;
        }

        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            if (reply.getIsHearbeat()) {
                heartbeat.complete(reply);
            } else {
                replies.add(reply);
            }
        }

        @Override
        public void onError(Throwable cause) {
            heartbeat.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {}
    }
}
