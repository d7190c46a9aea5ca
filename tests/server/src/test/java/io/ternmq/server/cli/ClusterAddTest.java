package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class ClusterAddTest {
    private static final Duration LONGEST = Duration.ofMinutes(4);

    private final CommandRun tern = new CommandRun();

    @TempDir
    private Path folder;

    @Test
    void returnsWhenTheNewNodeBelongsToTheCluster() throws Exception {
        var ports = NodePorts.find(2);
        String added = "127.0.0.1:" + ports.get(1);
        try (ClusteredServer first = start("first", ports.get(0), "cluster.nodes=127.0.0.1:" + ports.get(0))) {
            Clusters.awaitLeaders(List.of(first));
            String known = first.config().cluster().own().toString();
            CompletableFuture<Integer> ended = CompletableFuture.supplyAsync(
                    () -> tern.run("cluster", "add", added, "--connect", known), task -> new Thread(task).start());
            await().atMost(LONGEST).until(() -> tern.err().contains("--port " + ports.get(1) + " --join " + known));
            try (ClusteredServer second = start("second", ports.get(1), "cluster.join=" + known)) {
                assertThat(ended.get(LONGEST.toMinutes(), TimeUnit.MINUTES)).isZero();
                assertThat(tern.out())
                        .isEqualTo(
                                second.config().cluster().own() + " belongs to the cluster" + System.lineSeparator());

                for (String option : List.of("--connect", "--node")) {
                    assertThat(tern.run("cluster", "status", option, known)).isZero();
                    assertThat(tern.out()).contains(known, added, "leader");
                    assertThat(tern.err()).isEmpty();
                }
            }

            await().atMost(LONGEST)
                    .untilAsserted(
                            () -> { // without a quorum, the node answers no client
                                assertThat(tern.run("cluster", "status", "--connect", known, "--timeout", "1s"))
                                        .isEqualTo(1);
                                assertThat(tern.err()).contains("; trying the node " + known, "there is no leader");
                                assertThat(tern.out()).contains(known).containsPattern(added + " +silent( +-){4}");
                                assertThat(tern.err()).contains(added + " is unreachable: ");
                            });
        }
    }

    private ClusteredServer start(String name, int port, String cluster) throws Exception {
        return ClusteredServer.start(ServerFixture.settings(
                folder.resolve(name),
                "broker.port=" + port,
                "grpc.enabled=false",
                "http.enabled=false",
                "mqtt.enabled=false",
                "cluster.election-timeout=5s",
                cluster));
    }
}
