package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that return under new addresses. Here a new port stands for a new address. */
class ClusterAddressTest {
    private static final String NODES = address(1) + "," + address(2) + "," + address(3);

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void oneNodeAndThenAllNodesMove() throws Exception {
        moveOneAndThenAll(1);
    }

    @Test
    @Tag("soak")
    void nodesWithSeveralShardsMove() throws Exception {
        moveOneAndThenAll(3);
    }

    private void moveOneAndThenAll(int shards) throws Exception {
        try (var cluster = start(shards, "")) {
            cluster.stop(3);
            cluster.send(1);
            assertThat(cluster.start("tern server --data n3 --port 13911").awaitFailure())
                    .contains("belongs to the node 127.0.0.1:" + cluster.port(3), "tern cluster set-address");
            cluster.stop(4);
            cluster.follow("**Move one node**");
            cluster.check();

            // Each node takes the address of another, and one of them has missed the last messages.
            cluster.stop(2);
            cluster.send(1);
            cluster.stop(1);
            cluster.stop(4);
            for (int node = 1; node <= 3; node++) {
                cluster.succeed("tern cluster set-address --data n" + node + " " + move(1, 2) + " " + move(2, 3) + " "
                        + move(4, 1));
            }
            cluster.start("tern server --data n2 --port 12911");
            cluster.start("tern server --data n3 --port 10911").awaitReady();
            cluster.send(1);
            cluster.start("tern server --data n1 --port 11911").awaitReady();
            cluster.check();
        }
    }

    /** The nodes that were not told elect their leader only after the moved node has started. */
    @Test
    @Tag("soak")
    void aNodeThatMovesWhileTheOthersAreDownIsReachedByThemLater() throws Exception {
        try (var cluster = start(1, "")) {
            cluster.stop(3);
            cluster.send(1);
            cluster.stop(2);
            cluster.stop(1);
            cluster.follow("**Move one node**");
            cluster.restart(1);
            cluster.restart(2).awaitReady();
            cluster.check();
        }
    }

    @Test
    @Tag("soak")
    void aNodeThatWasNotToldLearnsTheNewAddressesFromTheLeader() throws Exception {
        try (var cluster = start(1, "")) {
            cluster.stop(1);
            cluster.send(2);
            cluster.stop(2);
            cluster.stop(3);
            for (int node = 2; node <= 3; node++) {
                cluster.succeed("tern cluster set-address --data n" + node + " " + move(3, 4));
            }
            cluster.restart(2);
            cluster.start("tern server --data n3 --port 13911").awaitReady();
            cluster.send(2);
            cluster.restart(1).awaitReady();
            cluster.check();

            cluster.transferTo(1);
            cluster.stop(2);
            cluster.send(1);
        }
    }

    @Test
    @Tag("soak")
    void aNodeMovesInAClusterWithAReplicationFactor() throws Exception {
        try (var cluster = start(2, " --set cluster.replicas=3")) {
            cluster.stop(3);
            cluster.follow("**Move one node**");
            cluster.check();
            cluster.stop(1);
            cluster.send(4);
        }
    }

    private DocumentedCluster start(int shards, String options) throws Exception {
        var cluster = new DocumentedCluster(directory, shards);
        for (int node = 1; node <= 3; node++) {
            cluster.start(
                    "tern server --data n" + node + " --port 1" + (node - 1) + "911 --cluster " + NODES + options);
        }
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).awaitReady();
        }
        cluster.check();
        return cluster;
    }

    private static String move(int from, int to) {
        return address(from) + "=" + address(to);
    }
}
