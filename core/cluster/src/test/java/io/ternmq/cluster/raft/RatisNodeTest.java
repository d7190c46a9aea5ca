package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.ConfigurationFile;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisNodeTest {
    private static final long SILENT_MS = 1_000;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final RaftPeerId ID = RaftPeerId.valueOf("n0");

    private final NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.take()).clientAddress();
    private final RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), NodeMembership.peer("n0", address));
    private final List<RaftStorageMetadata> atStart = new CopyOnWriteArrayList<>();
    private volatile boolean blocksVotes;

    @TempDir
    private Path directory;

    private static RaftPeer peer(String id) {
        return NodeMembership.peer(id, new NodeAddress("127.0.0.1", 1));
    }

    private static ServerRpcProto follower(String id, long silentMs) {
        return ServerRpcProto.newBuilder()
                .setId(peer(id).getRaftPeerProto())
                .setLastRpcElapsedTimeMs(silentMs)
                .build();
    }

    @Test
    void aNodeWithoutRaftStateStartsWithTheMembersOfTheEntriesThatItHasSkipped(@TempDir Path data) throws IOException {
        try (var three = new RaftTestGroup(data, 3, 600_000)) {
            List<RaftPeer> two = Peers.others(three.group(), RaftTestGroup.id(2));
            new ConfigurationFile(three.directory(0))
                    .store(
                            three.group().getGroupId(),
                            new AppliedIndex(1, 9, 0),
                            RaftConfigurationProto.newBuilder()
                                    .addAllPeers(ProtoUtils.toRaftPeerProtos(two))
                                    .build());

            three.add();
            three.serve(0);

            assertThat(three.node(0).nodes().getPeers()).containsExactlyInAnyOrderElementsOf(two);
        }
    }

    @Test
    void aNodeStartsWithOtherMembersThanAtFirstAndAfterAFullDisk(@TempDir Path data) throws IOException {
        try (var three = new RaftTestGroup(data, 3, 600_000)) {
            RaftGroupId id = three.group().getGroupId();
            List<RaftPeer> two = Peers.others(three.group(), RaftTestGroup.id(2));
            RatisNode node = three.add();
            three.serve(0);
            node.close();
            Files.createFile(three.current(0).resolve("raft-meta.conf"));

            new ConfigurationFile(three.directory(0)).beforeStart(id, -1);
            node.serve(RaftTestGroup.id(0), RaftGroup.valueOf(id, two));

            assertThat(node.nodes().getPeers()).containsExactlyInAnyOrderElementsOf(two);
        }
    }

    @Test
    void theSuccessorIsTheRespondingVoterWithTheHighestMatchIndex() {
        List<RaftPeer> voters = List.of(peer("a"), peer("b"), peer("dead"));
        List<ServerRpcProto> appenders =
                List.of(follower("b", 20), follower("joining", 1), follower("dead", 5_000), follower("a", 10));

        assertThat(RatisNode.successor(appenders, new long[] {8, 9, 9, 7}, voters, SILENT_MS))
                .hasToString("b");
        assertThat(RatisNode.successor(appenders, new long[] {8, 9, 9, 8}, voters, SILENT_MS))
                .hasToString("a");
    }

    @Test
    void aLongPauseDoesNotCloseRatis() {
        RaftProperties properties =
                RatisSettings.server(directory, new NodeAddress("127.0.0.1", 1), SILENT_MS, Long.MAX_VALUE, 1);
        assertThat(RaftServerConfigKeys.closeThreshold(properties).toLong(TimeUnit.DAYS))
                .isGreaterThan(100);
    }

    @Test
    void ratisReadsItsVoteAtTheNextStart() throws Exception {
        RatisNode node = singleNode();
        try {
            node.serve(ID, group);
            await().atMost(PATIENCE).until(() -> node.division().getInfo().isLeader());
            node.close();

            node.serve(ID, group);

            assertThat(atStart).hasSize(2);
            assertThat(atStart.get(1).getTerm()).isPositive();
            assertThat(atStart.get(1).getVotedFor()).isEqualTo(ID);
        } finally {
            node.close();
        }
    }

    @Test
    void aServerWhoseStartFailedIsNotRunning() throws Exception {
        Path current = directory.resolve(group.getGroupId().getUuid() + "/current");
        Files.createFile(Files.createDirectories(current).resolve("raft-meta"));
        RatisNode node = singleNode();
        try {
            assertThatThrownBy(() -> node.serve(ID, group)).hasMessageContaining("raft-meta");
            assertThat(node.isRunning()).isFalse();
        } finally {
            node.close();
        }
    }

    @Test
    @Tag("slow")
    void aCandidateThatCouldNotWriteItsTermIsNotRunning() throws Exception {
        RatisNode node = singleNode();
        try {
            blocksVotes = true;
            node.serve(ID, group);

            await().atMost(PATIENCE).until(() -> !node.isRunning());
            assertThat(node.division().getInfo().isCandidate()).isTrue();
        } finally {
            node.close();
        }
    }

    private RatisNode singleNode() {
        return new RatisNode(
                id -> {
                    RaftProperties properties =
                            RatisSettings.server(directory, address.peerAddress(), SILENT_MS, Long.MAX_VALUE, 1);
                    var parameters = new Parameters();
                    PeerRpc.register(Map.of(), parameters);
                    new RaftTransport(System::nanoTime).register(properties, parameters, null, failure -> {});
                    return RaftServer.newBuilder()
                            .setServerId(id)
                            .setProperties(properties)
                            .setParameters(parameters)
                            .setStateMachine(new VoteRecorder());
                },
                System::nanoTime);
    }

    private final class VoteRecorder extends BaseStateMachine {
        @Override
        public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
            super.initialize(server, groupId, storage);
            atStart.add(storage.getMetadataFile().getMetadata());
            if (blocksVotes) {
                Files.createDirectory(
                        storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta.tmp"));
            }
        }
    }
}
