package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.control.NodeView;
import io.ternmq.cluster.control.ShardsControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code cluster.replicas} a node that joins has nothing at first: it hands clients on, and is given its share. */
@Tag("soak")
class ClusterGrowthTest {
    private static final Duration LONGEST = Duration.ofMinutes(4);

    @TempDir
    private Path folder;

    @Test
    void joiningNodeReceivesUnderReplicatedShards() throws Exception {
        List<Integer> ports = NodePorts.find(2);
        try (ClusteredServer first = start("first", ports.get(0), "cluster.nodes=127.0.0.1:" + ports.get(0));
                ClusteredServer second = start(
                        "second",
                        ports.get(1),
                        "cluster.join=" + first.config().cluster().own())) {
            assertThat(folder.resolve("second").resolve("cluster").resolve("node"))
                    .content()
                    .contains("replica=none");
            await().atMost(LONGEST).ignoreExceptions().until(() -> roles(second).equals(List.of("follower", "leader")));
            assertThat(Files.exists(folder.resolve("second").resolve("shard-0").resolve("log")))
                    .isTrue();
        }
    }

    /** @return what the nodes are that have the shard, as any node says */
    private static List<String> roles(ClusteredServer asked) throws IOException {
        try (ShardsControl cluster =
                ShardsControl.connect(asked.config().cluster().own(), null)) {
            return cluster.shards().get(0).nodes().stream()
                    .map(NodeView::role)
                    .sorted()
                    .toList();
        }
    }

    private ClusteredServer start(String name, int port, String cluster) throws IOException {
        return ClusteredServer.start(ServerFixture.settings(
                folder.resolve(name),
                "broker.port=" + port,
                "grpc.enabled=false",
                "http.enabled=false",
                "mqtt.enabled=false",
                "cluster.replicas=3",
                "cluster.election-timeout=10s", // a busy machine shall not lose the lead
                cluster));
    }
}
