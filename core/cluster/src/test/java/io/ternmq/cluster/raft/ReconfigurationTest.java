package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.RaftGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReconfigurationTest {
    private static final long ELECTION_TIMEOUT_MS = 1_000;
    private static final int REPLICAS = 3;

    @Test
    void twoRemovalsFromOneStaleViewKeepTheReplicationFactor(@TempDir Path directory) throws IOException {
        try (var group = new RaftTestGroup(directory, REPLICAS + 1, ELECTION_TIMEOUT_MS)) {
            for (int number = 0; number <= REPLICAS; number++) {
                group.add();
                group.serve(number);
            }
            group.replicate(new byte[] {1});
            RaftGroup stale = group.group();
            List<NodeAddress> nodes = NodeMembership.addresses(stale.getPeers());
            var reconfiguration = new Reconfiguration(null);
            await().atMost(RaftTestGroup.PATIENCE).ignoreExceptions().until(() -> {
                Reconfiguration.Leader leader = reconfiguration.leader(stale);
                return leader.group().getPeers().size() == REPLICAS
                        || reconfiguration.replace(stale, nodes, aFollower(leader), List.of());
            });

            await().atMost(RaftTestGroup.PATIENCE).ignoreExceptions().untilAsserted(() -> {
                List<NodeAddress> second = aFollower(reconfiguration.leader(stale));
                assertThat(reconfiguration.replace(stale, nodes, second, List.of()))
                        .isFalse();
                assertThat(reconfiguration.leader(stale).group().getPeers()).hasSize(REPLICAS);
            });
        }
    }

    private static List<NodeAddress> aFollower(Reconfiguration.Leader leader) {
        return NodeMembership.addresses(
                        Peers.others(leader.group(), leader.peer().getId()))
                .subList(0, 1);
    }
}
