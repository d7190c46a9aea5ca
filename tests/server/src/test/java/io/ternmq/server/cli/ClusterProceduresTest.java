package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.SOAK_ROUNDS;
import static io.ternmq.server.cli.DocumentedCluster.address;
import static io.ternmq.server.cli.DocumentedCluster.documented;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.control.ShardsControl;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The procedures of docs/operate/nodes.md, with one shard and three. By default the nodes run in this JVM; {@code bench/soak --cluster}
 * repeats the procedures with processes and SIGKILL.
 */
@Tag("soak")
class ClusterProceduresTest {
    private static final String START = "## Start a cluster";
    private static final String REPLACE = "**Replace a dead node.**";
    private static final int ROUNDS = Math.max(1, Math.min(SOAK_ROUNDS, 6));

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0} shards")
    @ValueSource(ints = {1, 3})
    void nodesAreAddedRemovedReplacedAndRestarted(int shards) throws Exception {
        try (var cluster = DocumentedCluster.forkedInSoak(directory, shards)) {
            cluster.follow(START);
            cluster.check();
            for (int round = 0; round < ROUNDS; round++) {
                cluster.follow("**Add a node.**");
                cluster.succeed("tern cluster add " + address(4) + " --node " + address(1));
                cluster.transferTo(4);
                cluster.check();

                cluster.stop(4);
                cluster.follow("**Remove a node.**");
                cluster.check();
                if (shards == 1 || SOAK_ROUNDS > 0) {
                    assertThat(cluster.restart(4).awaitFailure()).contains("removed from the cluster");
                    cluster.lose(4);
                }

                cluster.lose(3);
                cluster.follow(REPLACE);
                cluster.check();

                if (shards > 1 && SOAK_ROUNDS == 0) {
                    return; // the rest repeats these steps
                }

                // The others follow in turn, so that the order of the members does not matter.
                cluster.lose(2);
                cluster.start("tern server --data n2 --port 11911 --join " + address(3))
                        .awaitReady();
                cluster.lose(1);
                cluster.restart(1).awaitReady(); // its usual command, on a replaced disk
                cluster.check();

                for (int node = SOAK_ROUNDS > 0 ? 1 : 3; node <= 3; node++) {
                    cluster.stop(node);
                    cluster.restart(node).awaitReady();
                    cluster.check();
                }
            }
        }
    }

    @ParameterizedTest(name = "{0} shards")
    @ValueSource(ints = {1, 3})
    void aSingleServerGrowsIntoAClusterThatIsRestoredAndRescued(int shards) throws Exception {
        try (var cluster = DocumentedCluster.forkedInSoak(directory, shards)) {
            try (var single = ServerFixture.start(directory.resolve("data"))) {
                assertThat(cluster.run("tern pub before --body single --connect " + single.address()))
                        .isZero();
            }
            cluster.follow("**From one server to a cluster.**");
            cluster.check();
            for (int round = 0; round < ROUNDS; round++) {
                Path backup = directory.resolve("backup");
                cluster.stop(2);
                DocumentedCluster.copy(cluster.data(2), backup);
                DocumentedCluster.erase(cluster.data(2));
                cluster.lose(3);
                cluster.kill(1);
                DocumentedCluster.erase(round == 0 ? directory.resolve("data") : cluster.data(1));
                Files.move(backup, cluster.data(1));
                cluster.follow("## Back up and restore");
                cluster.check();

                cluster.lose(2);
                cluster.lose(3);
                await().atMost(TestNode.TIMEOUT).pollInSameThread().untilAsserted(() -> {
                    assertThat(cluster.run("tern cluster remove " + address(2) + " --node " + address(1)))
                            .isOne();
                    assertThat(cluster.output()).contains("1 of 3 nodes respond", "tern cluster rescue");
                });
                cluster.stop(1);
                cluster.follow("### Permanent loss of quorum");
                cluster.check();
            }
            DocumentedCluster.patiently()
                    .untilAsserted(() -> assertThat(cluster.request(1, "GET", "/api/v1/topics/before/messages", "")
                                    .body())
                            .contains("single"));
        }
    }

    /** From one node to two, the group depends on the new node's vote as soon as the change begins. */
    @Test
    void aJoinThatIsInterruptedAtAnyStepIsResumed() throws Exception {
        try (var cluster = DocumentedCluster.forkedInSoak(directory, 1)) {
            cluster.start("tern server --data n1 --port 10911 --cluster " + address(1))
                    .awaitReady();
            cluster.send(1);
            for (int node = 2; node <= 3; node++) {
                String join = "tern server --data n" + node + " --port 1" + (node - 1) + "911 --join " + address(1);
                for (String file : List.of("shard-0.tmp/log", "cluster/joining")) {
                    interruptOnceThereIs(cluster, node, join, cluster.data(node).resolve(file));
                }
                if (SOAK_ROUNDS == 0 && node == 3) {
                    Files.delete(cluster.data(3).resolve("cluster/joining")); // as an earlier version left it
                } else if (SOAK_ROUNDS == 0) {
                    var polls = new AtomicInteger(); // the second poll follows the committed change
                    TestNode last = cluster.start(join, () -> polls.incrementAndGet() > 1);
                    assertThat(catchThrowable(last::awaitReady)).hasMessageContaining("stopped while joining");
                }
                Path joining = cluster.data(node).resolve("cluster/joining");
                String unfinished = Files.exists(joining) ? Files.readString(joining) : "";
                cluster.start(join).awaitReady();
                assertThat(joining).doesNotExist();
                if (node == 2 && !unfinished.isEmpty()) {
                    // As if killed just before the new configuration reached its disk: the first node needs its vote.
                    cluster.kill(2);
                    cluster.kill(1);
                    DocumentedCluster.erase(cluster.data(2).resolve("cluster/raft"));
                    Files.delete(cluster.data(2).resolve("cluster/node"));
                    Files.writeString(joining, unfinished);
                    var _ = cluster.restart(1);
                    cluster.restart(2).awaitReady();
                }
                cluster.check();
            }
        }
    }

    private static void interruptOnceThereIs(DocumentedCluster cluster, int node, String command, Path file)
            throws Exception {
        TestNode started = cluster.start(command, () -> Files.exists(file));
        if (SOAK_ROUNDS > 0) {
            Path joined = cluster.data(node).resolve("cluster/node");
            await().atMost(TestNode.TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> Files.exists(file) || Files.exists(joined));
        } else {
            assertThat(catchThrowable(started::awaitReady)).hasMessageContaining("stopped while");
        }
        cluster.kill(node);
    }

    @Test
    void aNodeWithACorruptRaftLogRejoinsUnderANewIdAndNoRemovalCostsTheQuorum() throws Exception {
        try (var cluster = DocumentedCluster.forkedInSoak(directory, 1)) {
            cluster.follow(START);
            cluster.check();
            cluster.transferTo(1);
            cluster.kill(3);
            await().atMost(TestNode.TIMEOUT).pollInSameThread().untilAsserted(() -> {
                assertThat(cluster.run("tern cluster remove " + address(2) + " --node " + address(1)))
                        .isOne();
                assertThat(cluster.output()).contains("would leave no quorum");
            });

            String before = id(cluster.data(3));
            Path segment;
            try (Stream<Path> files = Files.walk(cluster.data(3).resolve("cluster/raft"))) {
                segment = files.filter(file -> file.getFileName().toString().startsWith("log_"))
                        .sorted()
                        .findFirst()
                        .orElseThrow();
            }
            byte[] bytes = Files.readAllBytes(segment);
            bytes[20] ^= 1;
            Files.write(segment, bytes);
            cluster.restart(3).awaitReady();

            assertThat(id(cluster.data(3))).isNotEqualTo(before);
            cluster.transferTo(3);
            cluster.check();
        }
    }

    @Test
    void aTransferThatAnotherOneOvertakesIsRepeatedAndOneToAStoppedNodeIsRejected() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow(START);
            cluster.transferTo(1);
            cluster.check();
            try (var rival = ShardsControl.connect(new NodeAddress("127.0.0.1", cluster.port(1)), null);
                    var own = ShardsControl.connect(new NodeAddress("127.0.0.1", cluster.port(1)), null)) {
                var other = new FutureTask<>(() -> {
                    rival.transfer(new NodeAddress("127.0.0.1", cluster.port(2)));
                    return true;
                });
                new Thread(other).start();
                own.transfer(new NodeAddress("127.0.0.1", cluster.port(3)));
                assertThat(other.get()).isTrue();
            }

            cluster.stop(3);
            await().atMost(TestNode.TIMEOUT).pollInSameThread().untilAsserted(() -> {
                assertThat(cluster.run("tern cluster transfer " + address(3) + " --node " + address(1)))
                        .isOne();
                assertThat(cluster.output()).contains("does not respond; start it, or choose another node");
            });
        }
    }

    @Test
    void nodesOnTheirOldDirectoriesAfterARescueExitAndSayWhatToDo() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow(START);
            cluster.check();
            cluster.stop(1);
            cluster.stop(3);
            cluster.succeed("tern cluster rescue --data n1 --yes");
            String advice = "data directory away and start it with --join 127.0.0.1:" + cluster.port(1);

            // The rescued node, with its usual command, meets the old cluster.
            assertThat(cluster.restart(1).awaitFailure())
                    .contains("that cluster still runs", "move their data directories away");

            // An old node that was already waiting for a quorum, and one that starts later.
            cluster.start("tern server --data n1 --port 10911 --cluster " + address(1))
                    .awaitReady();
            assertThat(cluster.node(2).awaitFailure()).contains("tern cluster rescue", advice);
            assertThat(cluster.restart(3).awaitFailure()).contains("tern cluster rescue", advice);

            for (int node = 2; node <= 3; node++) {
                cluster.lose(node);
                cluster.start("tern server --data n" + node + " --port 1" + (node - 1) + "911 --join " + address(1))
                        .awaitReady();
            }
            cluster.check();
        }
    }

    private static String id(Path data) throws IOException {
        return Files.readAllLines(data.resolve("cluster/node")).stream()
                .filter(line -> line.startsWith("id="))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void nodesWithDifferentDataDoNotBootstrap() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            ServerFixture.start(cluster.data(1)).close();
            ServerFixture.start(cluster.data(2)).close();
            for (String command : documented(START).subList(0, 3)) {
                var _ = cluster.start(command);
            }
            for (int node = 1; node <= 3; node++) {
                assertThat(cluster.node(node).awaitFailure())
                        .contains("several nodes have different data", ":" + cluster.port(1), ":" + cluster.port(2));
            }
        }
    }

    @Test
    void aNodeThatWasPausedForMoreThanAMinuteLeadsAgain() throws Exception {
        try (var cluster = DocumentedCluster.forked(directory, 1)) {
            cluster.follow(START);
            cluster.transferTo(3);
            var paused = (TestNode.Forked) cluster.node(3);
            paused.signal("STOP");
            await().pollDelay(Duration.ofSeconds(65)).atMost(TestNode.TIMEOUT).until(() -> true);
            cluster.send(1);
            paused.signal("CONT");
            cluster.transferTo(3);
            cluster.check();
        }
    }
}
