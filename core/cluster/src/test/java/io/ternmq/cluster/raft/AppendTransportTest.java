package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.replica.CompactBatch;
import io.ternmq.cluster.replica.SampleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendTransportTest {
    private static final long ELECTION_TIMEOUT_MS = 1_000;

    static Parameters current(AppendTransport transport) {
        Parameters parameters = older(transport);
        transport.register(parameters);
        return parameters;
    }

    /** Like earlier versions, serves neither {@link PeerRpc#APPENDS} nor append connections. */
    private static Parameters older(AppendTransport transport) {
        var parameters = new Parameters();
        PeerRpc.register(Map.of(), parameters);
        return parameters;
    }

    @Test
    @Tag("slow")
    void anOlderNodeThatWasDownGetsThePlainFormOfCompactEntries(@TempDir Path directory) throws IOException {
        byte[] compact = SampleBatches.compact(1, 2_000);
        try (var group = new RaftTestGroup(directory, 3, ELECTION_TIMEOUT_MS)) {
            group.add(AppendTransportTest::current);
            group.add(AppendTransportTest::current);
            group.add(AppendTransportTest::older);
            group.serve(0);
            group.serve(1);
            group.replicate(compact);
            group.awaitApplied(0, compact);
            group.awaitApplied(1, compact);

            group.serve(2);

            group.awaitApplied(2, SampleBatches.plain(1, 2_000));
            assertThat(group.applied(2)).doesNotContain(ByteBuffer.wrap(compact));
            assertThat(group.node(0).areAllUpgraded()).isFalse();
            assertThat(group.node(1).areAllUpgraded()).isFalse();
        }
    }

    @Test
    void aRequestIsCutWhereItsPlainFormWouldBeTooLargeForAnOlderNode() {
        byte[] compact = SampleBatches.compact(1, 5_000);
        int fitting = FollowerAppender.EXPANDED_REQUEST_BYTES_MAX / CompactBatch.expandedBytes(compact);
        var request = AppendEntriesRequestProto.newBuilder().setLeaderCommit(100);
        for (int index = 1; index <= fitting + 2; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setLogData(UnsafeByteOperations.unsafeWrap(compact))));
        }

        AppendEntriesRequestProto limited = FollowerAppender.limited(request.build());

        assertThat(limited.getEntriesCount()).isEqualTo(fitting);
        assertThat(limited.getLeaderCommit()).isEqualTo(fitting);
        assertThat(FollowerAppender.limited(limited)).isSameAs(limited);
    }
}
