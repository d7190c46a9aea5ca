package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.DataFormat;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that start on files which an interruption or an operator has left incomplete. */
@Tag("soak")
class ClusterRecoveryTest {
    private static final String ALONE = "tern server --data n1 --port 10911 --cluster " + address(1);

    @TempDir
    private Path directory;

    @Test
    void aNodeWhoseLogIsMissingOrOutdatedRestoresItBeforeItLeads() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow("## Start a cluster");
            cluster.check();
            Path log = cluster.data(3).resolve("shard-0");
            Path older = directory.resolve("older");
            cluster.stop(3);
            Files.move(log, older);

            cluster.restart(3).awaitReady();
            cluster.transferTo(3);
            cluster.check();

            awaitAppliedIndex(cluster, 3);
            cluster.stop(3);
            DocumentedCluster.erase(log);
            Files.move(older, log);

            cluster.restart(3).awaitReady();
            cluster.transferTo(3);
            cluster.check();
        }
    }

    @Test
    void aNodeThatRestoresItsLogLearnsOfTheMembersThatJoinedMeanwhile() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow("## Start a cluster");
            awaitAppliedIndex(cluster, 3);
            cluster.stop(3);
            cluster.start("tern server --data n4 --port 13911 --join " + address(1))
                    .awaitReady();
            awaitAppliedIndex(cluster, 1);
            awaitAppliedIndex(cluster, 2);
            DocumentedCluster.erase(cluster.data(3).resolve("shard-0"));

            cluster.restart(3).awaitReady();

            cluster.transferTo(3);
            cluster.check();
        }
    }

    @Test
    void anOlderCopyOfADirectoryFormsNoQuorumWithALaggingNodeAndRejoinsUnderANewId() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 2)) {
            cluster.follow("## Start a cluster");
            cluster.check();
            Path older = directory.resolve("older");
            cluster.stop(3);
            DocumentedCluster.copy(cluster.data(3), older);
            cluster.restart(3).awaitReady();
            cluster.check();
            awaitAppliedIndex(cluster, 3);
            cluster.stop(2);
            cluster.send(1);
            cluster.stop(3);
            cluster.stop(1);
            DocumentedCluster.erase(cluster.data(3));
            DocumentedCluster.copy(older, cluster.data(3));

            cluster.restart(2);
            cluster.restart(3);
            DocumentedCluster.patiently().during(Duration.ofSeconds(4)).until(() -> {
                var _ = cluster.run("tern cluster remove " + address(1) + " --node " + address(2));
                return cluster.output().contains("no leader: 2 of 3 nodes respond");
            });
            cluster.restart(1).awaitReady();

            DocumentedCluster.patiently().until(() -> !id(cluster.data(3)).equals(id(older)));
            cluster.transferTo(3);
            cluster.check();
        }
    }

    @Test
    void aRemovedNodeReturnsOnlyInANewPod() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 2)) {
            cluster.follow("## Start a cluster");
            cluster.check();
            String data = "--data=" + cluster.data(3);
            String itself = "--cluster=127.0.0.1:" + cluster.port(3);
            ServerConfig third = ServerArguments.parse(List.of(data, itself + ",127.0.0.1:" + cluster.port(1)))
                    .settings();
            cluster.stop(3);
            List<String> member = id(cluster.data(3));
            Path pod = cluster.data(3).resolve("cluster/pod");
            DocumentedCluster.patiently().until(() -> {
                new NodePod(third, "first").prepareReturn(); // this pod never becomes ready
                return Files.exists(pod);
            });
            assertThat(id(cluster.data(3))).isEqualTo(member);

            cluster.succeed("tern cluster remove " + address(3) + " --node " + address(1));
            cluster.check();
            new NodePod(third, "first").prepareReturn();
            new NodePod(third, "").prepareReturn();
            new NodePod(ServerArguments.parse(List.of(data, itself)).settings(), "alone").prepareReturn();
            assertThat(id(cluster.data(3))).isEqualTo(member);

            DocumentedCluster.patiently().until(() -> {
                new NodePod(third, "second").prepareReturn();
                return !DataFormat.belongsToCluster(cluster.data(3));
            });
            assertThat(cluster.data(3).resolve("cluster.replaced/raft")).isNotEmptyDirectory();
            cluster.restart(3).awaitReady();
            cluster.transferTo(3);
            cluster.check();
        }
    }

    @Test
    void aNodeWithCommittedEntriesThatTheLeaderLacksExitsAndKeepsThem() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow("## Start a cluster");
            cluster.check();
            Path older = directory.resolve("older");
            cluster.stop(2);
            cluster.stop(3);
            DocumentedCluster.copy(cluster.data(3), older);
            cluster.restart(3).awaitReady();
            for (int i = 0; i < 20; i++) {
                cluster.send(1);
            }
            awaitAppliedIndex(cluster, 1);
            cluster.stop(1);
            cluster.stop(3);
            DocumentedCluster.erase(cluster.data(3));
            DocumentedCluster.copy(older, cluster.data(3));
            cluster.restart(2);
            cluster.restart(3).awaitReady();
            // With the latest term, node 1 would win the next election.
            long lostTerm = term(cluster.data(1));
            for (int i = 0; term(cluster.data(2)) <= lostTerm + 1; i++) {
                cluster.succeed("tern cluster transfer " + address(2 + i % 2) + " --node " + address(2));
            }

            assertThat(cluster.restart(1).awaitFailure()).contains("lacks committed entries", "tern cluster rescue");

            cluster.stop(2);
            cluster.stop(3);
            cluster.succeed("tern cluster rescue --data n1 --yes");
            cluster.start(ALONE).awaitReady();
            cluster.check();
        }
    }

    private static long term(Path data) throws IOException {
        var metadata = new Properties();
        try (var groups = Files.list(data.resolve("cluster/raft"));
                var in = Files.newInputStream(groups.filter(Files::isDirectory)
                        .findFirst()
                        .orElseThrow()
                        .resolve("current/raft-meta"))) {
            metadata.load(in);
        }
        return Long.parseLong(metadata.getProperty("term"));
    }

    private static List<String> id(Path data) throws IOException {
        return Files.readAllLines(data.resolve("cluster/node")).stream()
                .filter(line -> line.startsWith("id="))
                .toList();
    }

    @Test
    void theOnlyNodeDoesNotStartWithoutItsLog() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.start(ALONE).awaitReady();
            cluster.send(1);
            awaitAppliedIndex(cluster, 1);
            cluster.stop(1);
            DocumentedCluster.erase(cluster.data(1).resolve("shard-0"));

            assertThat(cluster.restart(1).awaitFailure()).contains("is incomplete", "No other node has a replica");
            assertThat(cluster.run("tern cluster rescue --data n1 --yes")).isOne();
            assertThat(cluster.output()).contains("is incomplete");
        }
    }

    @Test
    void anInterruptedRescueKeepsTheNodeFromStartingUntilItIsRepeated() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 2)) {
            cluster.start(ALONE).awaitReady();
            cluster.send(1);
            cluster.stop(1);
            Path data = cluster.data(1);
            Files.createFile(data.resolve(DataFormat.RESCUING));
            Files.move(data.resolve("cluster"), data.resolve("cluster.lost"));

            assertThat(cluster.restart(1).awaitFailure()).contains("its rescue has not finished");

            cluster.succeed("tern cluster rescue --data n1 --yes");
            cluster.restart(1).awaitReady();
            cluster.check();
        }
    }

    @Test
    void aRescueAppliesPendingBatchesOnlyWhenItIsConfirmed() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.start(ALONE).awaitReady();
            cluster.send(1);
            cluster.stop(1);
            Path log = cluster.data(1).resolve("shard-0");
            Path older = directory.resolve("older");
            DocumentedCluster.copy(log, older);
            cluster.restart(1).awaitReady();
            cluster.send(1);
            cluster.stop(1);
            DocumentedCluster.erase(log);
            Files.move(older, log);
            Files.deleteIfExists(cluster.data(1).resolve("cluster/applied"));

            for (String option : List.of("", "", " --yes")) {
                cluster.succeed("tern cluster rescue --data n1" + option);
                assertThat(cluster.output()).contains("pending batches");
            }
            cluster.restart(1).awaitReady();
            cluster.check();
        }
    }

    /** Waits until the stored applied index covers the messages sent so far. */
    private static void awaitAppliedIndex(DocumentedCluster cluster, int node) throws Exception {
        Path file = cluster.data(node).resolve("cluster/applied");
        DocumentedCluster.patiently().until(() -> Files.exists(file));
        for (int write = 0; write < 2; write++) { // the first write may have been prepared earlier
            byte[] before = Files.readAllBytes(file);
            cluster.send(node);
            DocumentedCluster.patiently().until(() -> !Arrays.equals(Files.readAllBytes(file), before));
        }
    }
}
