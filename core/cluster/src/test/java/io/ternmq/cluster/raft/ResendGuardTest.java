package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.RaftTestGroup.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.rpc.PeerChannels;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the leader of a real follower. */
class ResendGuardTest {
    private static final long ELECTION_TIMEOUT_MS = 600_000;

    private final List<Long> matched = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongerRequestThatRepeatsAnUnwrittenOneIsStoredBeforeItIsAcknowledged(boolean isGrpc, @TempDir Path directory)
            throws IOException {
        try (var group = new RaftTestGroup(directory, 2, ELECTION_TIMEOUT_MS)) {
            RatisNode follower = group.add(AppendTransportTest::current);
            group.serve(0);
            RaftPeer peer = group.group().getPeer(RaftTestGroup.id(0));
            ManagedChannel channel =
                    PeerChannels.builder(NodeMembership.address(peer), null).build();
            CompletableFuture<Void> disks = group.hangDisks();
            try {
                var call = start(peer, channel, isGrpc);
                call.sendMessage(request(group, 1));
                call.sendMessage(request(group, 2));
                await().atMost(PATIENCE)
                        .during(Duration.ofMillis(200))
                        .until(() -> follower.division().getRaftLog().getNextIndex() > 0);
                assertThat(matched).isEmpty();

                disks.complete(null);

                await().atMost(PATIENCE).until(() -> matched.equals(List.of(0L, 1L)));
                assertThat(follower.division().getRaftLog().getFlushIndex()).isEqualTo(1);
            } finally {
                disks.complete(null);
                channel.shutdownNow();
            }
        }
    }

    private ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> start(
            RaftPeer follower, ManagedChannel channel, boolean isGrpc) {
        Supplier<ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto>> grpc =
                () -> channel.newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT);
        var call = isGrpc ? grpc.get() : new AppendCall(new AppendTransport(), follower, channel, grpc);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(AppendEntriesReplyProto response) {
                        matched.add(response.getMatchIndex());
                        call.request(1);
                    }
                },
                new Metadata());
        call.request(1);
        return call;
    }

    private static AppendEntriesRequestProto request(RaftTestGroup group, int entryCount) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftTestGroup.id(1).toByteString())
                        .setReplyId(RaftTestGroup.id(0).toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                group.group().getGroupId()))
                        .setCallId(entryCount))
                .setLeaderTerm(1)
                .setLeaderCommit(-1);
        for (int index = 0; index < entryCount; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(1)
                    .setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(ClientId.emptyClientId().toByteString())
                            .setCallId(index)));
        }
        return request.build();
    }
}
