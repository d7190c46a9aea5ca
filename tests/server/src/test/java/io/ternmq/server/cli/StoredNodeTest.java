package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.TernMQ;
import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.membership.AddressChange;
import io.ternmq.log.DataFormat;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.NodeStart;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.StoredNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts whose settings contradict the data directory. */
class StoredNodeTest {
    private static final NodeAddress FIRST = NodeAddress.parse("127.0.0.1:10911");
    private static final NodeAddress SECOND = NodeAddress.parse("127.0.0.1:11911");
    private static final NodeAddress THIRD = NodeAddress.parse("127.0.0.1:12911");
    private static final List<NodeAddress> NODES = List.of(FIRST, SECOND, THIRD);

    @TempDir
    private Path data;

    private final CommandRun tern = new CommandRun();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--port 11911",
                "--port 11911 --host 0.0.0.0",
                "--port 11911 --advertise localhost",
                "--port 11911 --cluster localhost:10911,localhost:11911,localhost:12911",
                "--port 11911 --cluster 127.0.0.1:11911",
                "--port 11911 --cluster 127.0.0.1:20911,127.0.0.1:21911",
                "--port 11911 --join 127.0.0.1:20911",
                "--port 11911 --set cluster.shards=5"
            })
    void aMemberResumesWithItsStoredAddressAndCluster(String options) throws IOException {
        store(SECOND, 0, 2);

        NodeStart start = start(options);

        assertThat(ServerSetting.isInCluster(settings(options))).isTrue();
        assertThat(start.config().cluster().own()).isEqualTo(SECOND);
        ClusterLayout layout = start.config().cluster().shard().layout();
        assertThat(layout.shards()).isEqualTo(2);
        // The first start was interrupted before the second shard, which must not end up in another cluster.
        ClusterSettings missing =
                start.config().ofShard(1, layout, start.stored()).cluster();
        assertThat(missing.bootstrapNodes()).isEqualTo(ofShard(1));
    }

    @Test
    void settingsThatAreIgnoredAreNamed() throws IOException {
        store(SECOND, 0, 1);
        StoredNode stored = Objects.requireNonNull(StoredNode.read(data));

        assertThat(stored.ignored(settings("--join " + FIRST))).isEmpty();
        assertThat(stored.ignored(settings("--join 127.0.0.1:20911 --set cluster.shards=3")))
                .satisfiesExactly(
                        join -> assertThat(join).startsWith("cluster.join: [127.0.0.1:20911] is ignored"),
                        shards -> assertThat(shards).contains("cluster.shards: 3 is ignored", "add-shard"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--port 13911 | 127.0.0.1:11911=127.0.0.1:13911",
                "--port 11911 --host 127.0.0.2 | 127.0.0.1:11911=127.0.0.2:11911",
                "--port 11911 --host 0.0.0.0 --advertise 127.0.0.2 | 127.0.0.1:11911=127.0.0.2:11911",
                "--port 10911 --cluster 127.0.0.1:10911,127.0.0.1:11911,127.0.0.1:12911 | may be swapped",
                "--json | --port 11911"
            })
    void aMemberAtAnotherAddressStopsWithTheRemedy(String options, String remedy) throws IOException {
        store(SECOND, 0, 1);

        assertThatThrownBy(() -> start(options))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll("belongs to the node " + SECOND, remedy);
    }

    @Test
    void aShardOfAnotherNodeIsRejected() throws IOException {
        store(SECOND, 0, 2);
        store(THIRD, 1, 2);

        assertThatThrownBy(() -> start("--port 11911"))
                .hasMessageContaining(DataDirectory.ofShard(data, 1) + " belongs to the node " + THIRD);
    }

    @ParameterizedTest
    @CsvSource({"mq_2:10911, node", "mq_2:10911, joining", "[fd00::2]:10911, node", "[fd00::2]:10911, joining"})
    void aNodeOutsideTheGroupKnowsItsAddressFromItsId(String address, String file) throws IOException {
        boolean isJoining = file.equals("joining");
        String id = NodeMembership.bootstrapId(NodeAddress.parse(address)) + (isJoining ? "_1234" : "");
        new NodeMembership(RaftPeerId.valueOf(id), group(0), new ClusterLayout(1, 3), isJoining)
                .write(DataDirectory.cluster(data), file);

        assertThat(Objects.requireNonNull(StoredNode.read(data)).address()).hasToString(address);
        assertThat(setAddress(address + "=127.0.0.1:13911")).isZero();
        assertThat(start("--port 13911").config().cluster().own()).hasToString("127.0.0.1:13911");
    }

    @Test
    void neitherAStandaloneServerNorAnEmbeddedQueueOpensANodesDirectory() throws IOException {
        store(SECOND, 0, 1);

        assertThatThrownBy(() -> ServerFixture.start(data)).hasMessageContaining("belongs to a node of a cluster");
        assertThatThrownBy(() -> TernMQ.open("file:" + data)).hasMessageContaining("belongs to a node of a cluster");
        assertThat(DataDirectory.shard(data)).doesNotExist();
    }

    @Test
    void aPartialCopyOfAClustersLogIsNotServedAlone() throws IOException {
        Files.createFile(Files.createDirectory(DataDirectory.cluster(data)).resolve(DataFormat.COPYING));

        assertThatThrownBy(() -> ServerFixture.start(data)).hasMessageContaining("Start it with --join");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:11911, expected: OLD=NEW",
        "127.0.0.1:11911=nowhere, expected: HOST:PORT",
        "127.0.0.9:11911=127.0.0.8:11911, expected: nodes of this cluster",
        "127.0.0.1:11911=127.0.0.1:12911, expected: one that no other node has",
        "127.0.0.1:11911=127.0.0.1:65530, port of 1 to 65535",
        "127.0.0.1:11911=a:1 127.0.0.1:12911=a:1, each new address once"
    })
    void anInvalidMoveChangesNothing(String moves, String error) throws IOException {
        store(SECOND, 0, 2);

        assertThat(setAddress(moves)).isEqualTo(2);

        assertThat(tern.err()).contains(error);
        assertThat(Objects.requireNonNull(StoredNode.read(data)).nodes()).isEqualTo(NODES);
    }

    @Test
    void anInterruptedChangeOfAddressesBlocksTheStartAndIsAppliedOnce() throws IOException {
        store(SECOND, 0, 2);
        store(SECOND, 1, 2);
        var fourth = NodeAddress.parse("127.0.0.1:13911");
        new AddressChange(
                        data,
                        DataDirectory.shards(data).stream()
                                .map(DataDirectory::cluster)
                                .toList())
                .begin(Map.of(SECOND, THIRD, THIRD, fourth));
        assertThatThrownBy(() -> start("--port 12911")).hasMessageContaining("Repeat 'tern cluster set-address'");

        for (int run = 0; run < 2; run++) {
            assertThat(setAddress(SECOND + "=" + THIRD + " " + THIRD + "=" + fourth))
                    .isZero();
            assertThat(Objects.requireNonNull(start("--port 12911").stored()).nodes())
                    .containsExactly(FIRST, THIRD, fourth);
        }
    }

    @Test
    @Tag("slow")
    void theOnlyNodeTakesANewAddressAndAServerWithMessagesCannotJoinIt() throws Exception {
        try (var cluster = new DocumentedCluster(data, 1)) {
            cluster.start("tern server --data n1 --port 10911 --cluster " + FIRST)
                    .awaitReady();
            cluster.check();
            assertThat(cluster.run("tern cluster set-address --data n1 " + FIRST + "=" + THIRD))
                    .isOne();
            assertThat(cluster.output()).contains("is locked by process");
            cluster.stop(1);
            cluster.start("tern server --data n1 --port 12911").awaitReady();
            cluster.check();

            try (var single = ServerFixture.start(cluster.data(2))) {
                cluster.succeed("tern pub own --body kept --connect " + single.address());
            }
            assertThat(cluster.start("tern server --data n2 --port 11911 --join " + THIRD)
                            .awaitFailure())
                    .contains("has the messages of another server");
            try (var single = ServerFixture.start(cluster.data(2))) {
                cluster.succeed("tern list own --connect " + single.address());
                assertThat(cluster.output()).contains("kept");
            }
        }
    }

    private int setAddress(String moves) {
        return tern.run(Stream.concat(
                        Stream.of("cluster", "set-address", "--data", data.toString()), Stream.of(moves.split(" ")))
                .toArray(String[]::new));
    }

    private NodeStart start(String options) throws IOException {
        return NodeStart.of(settings(options), () -> true);
    }

    private ServerConfig settings(String options) {
        List<String> arguments = new ArrayList<>(List.of("--data", data.toString()));
        arguments.addAll(List.of(options.split(" ")));
        if (options.contains("--host 0.0.0.0")) {
            Path secret = data.resolve("cluster.secret");
            try {
                Files.writeString(secret, "c2VjcmV0IG9mIHRoZSBub2RlcyBvZiB0aGlzIHRlc3Q=");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            arguments.add("--set=cluster.secret-file=" + secret);
        }
        return ServerArguments.parse(arguments).settings();
    }

    /** Writes the membership that a founder has in one shard. */
    private void store(NodeAddress own, int shard, int shardCount) throws IOException {
        var id = RaftPeerId.valueOf(NodeMembership.bootstrapId(ShardSpec.address(own, shard)));
        new NodeMembership(id, group(shard), new ClusterLayout(shardCount, ClusterLayout.EVERY_NODE), true)
                .write(DataDirectory.cluster(shard == 0 ? data : DataDirectory.ofShard(data, shard)));
    }

    private static RaftGroup group(int shard) {
        return RaftGroup.valueOf(
                NodeMembership.groupId(ofShard(shard)),
                ofShard(shard).stream()
                        .map(node -> NodeMembership.peer(NodeMembership.bootstrapId(node), node))
                        .toList());
    }

    private static List<NodeAddress> ofShard(int shard) {
        return NODES.stream().map(node -> ShardSpec.address(node, shard)).toList();
    }
}
