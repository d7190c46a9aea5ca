package io.ternmq.compatibility;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The same scenarios where requests between shards cross nodes, and routes list a proxy for each shard. */
@Tag("soak")
class SeveralShardsInAClusterTest extends SeveralShardsTest {

    @Override
    List<ServerProcess> startServers() {
        return ServerProcess.startCluster(
                3,
                Map.of(
                        "cluster.shards", "3",
                        "cluster.election-timeout", "10s",
                        "cluster.balance-delay", "1h",
                        "http.port", ServerProcess.OWN_PORT));
    }
}
