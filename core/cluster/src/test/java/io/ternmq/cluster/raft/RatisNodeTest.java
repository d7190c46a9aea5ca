package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisNodeTest {
    private static final long SILENT_MS = 1_000;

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

    /** Of two real Ratis servers, the leader needs the other one's vote. */
    @Test
    void theMetadataDirectoryIsFsyncedBetweenAVoteAndItsResponse() throws Exception {
        List<NodeAddress> addresses = List.of(
                new NodeAddress("127.0.0.1", FreePorts.take()).clientAddress(),
                new NodeAddress("127.0.0.1", FreePorts.take()).clientAddress());
        RaftGroup group = RaftGroup.valueOf(
                RaftGroupId.randomId(),
                NodeMembership.peer("n0", addresses.get(0)),
                NodeMembership.peer("n1", addresses.get(1)));
        var storedAtFsync = new LinkedBlockingQueue<String>();
        List<RatisNode> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < 2; i++) {
                Path folder = directory.resolve("n" + i);
                NodeAddress nodeAddress = addresses.get(i);
                Parameters parameters = new Parameters();
                PeerRpc.register(Map.of(), new VoteFsync(() -> storedAtFsync.add(fsync(folder, group))), parameters);
                nodes.add(new RatisNode(
                        id -> RaftServer.newBuilder()
                                .setServerId(id)
                                .setParameters(parameters)
                                .setProperties(RatisSettings.server(
                                        folder.resolve(RaftStorageFiles.DIRECTORY),
                                        nodeAddress.peerAddress(),
                                        SILENT_MS,
                                        Long.MAX_VALUE,
                                        1))
                                .setStateMachine(new BaseStateMachine()),
                        true));
                nodes.get(i).serve(RaftPeerId.valueOf("n" + i), group);
            }
            String stored;
            do { // pre-votes store nothing
                stored = storedAtFsync.poll(2, TimeUnit.MINUTES);
            } while (stored != null && !stored.contains("votedFor=n"));
            assertThat(stored).contains("votedFor=n");
        } finally {
            for (RatisNode node : nodes) {
                node.close();
            }
        }
    }

    private static String fsync(Path folder, RaftGroup group) {
        try {
            var files = new RaftStorageFiles(folder);
            files.fsyncMetadata();
            return files.hasMetadata()
                    ? Files.readString(
                            folder.resolve("raft/" + group.getGroupId().getUuid() + "/current/raft-meta"))
                    : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
