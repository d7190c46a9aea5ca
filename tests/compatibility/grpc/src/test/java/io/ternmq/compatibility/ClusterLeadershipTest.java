package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.compatibility.StayingClient.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that must not act as the leader. The module {@code tests/checker} checks the messages under such faults. */
@Tag("soak")
class ClusterLeadershipTest {
    private static final int NODES = 3;
    /** In a build, machines are busy, and a leader that is only slow shall stay. */
    private static final Map<String, String> SETTINGS = Map.of("cluster.election-timeout", "3s");

    private List<ServerProcess> nodes = List.of();
    private Optional<NodeNetwork> network = Optional.empty();

    @AfterEach
    void close() {
        nodes.forEach(ServerProcess::close);
        network.ifPresent(NodeNetwork::close);
    }

    @Test
    void anIsolatedLeaderStopsConfirmingOffsetsAndLocks() throws Exception {
        network = NodeNetwork.open(NODES);
        Assumptions.assumeTrue(network.isPresent(), "needs root, ip and nft");
        nodes = ServerProcess.startCluster(NODES, network.get(), 0, SETTINGS);
        var clients = new ClusterClients(nodes, GrpcClients.REQUEST_TIMEOUT);
        nodes.get(0).awaitNobodyBehind(ClusterClients.LONGEST); // a node that started late is still joining
        clients.makeTopic();
        int leader = clients.awaitLeader();
        String group = GrpcClients.unique("staying");
        var config = new SubscriptionGroupConfig();
        config.setGroupName(group);
        String _ = clients.administer(admin -> {
            admin.createAndUpdateSubscriptionGroupConfig(nodes.get(leader).address(), config);
            return group;
        });

        try (var client = new StayingClient(nodes.get(leader).address(), group, clients.topic())) {
            assertThat(client.commits(0)).isEqualTo(Answer.CONFIRMED);
            assertThat(client.locks()).isEqualTo(Answer.CONFIRMED);
            network.get().isolate(leader);
            Answer last;
            do {
                last = client.commits(0); // confirmed as long as no other node can lead
            } while (last == Answer.CONFIRMED);
            assertThat(last).as("the response to a commit without a quorum").isEqualTo(Answer.NONE);
            Waiting.within(ClusterClients.LONGEST).until(() -> Leadership.leader(nodes) != leader);
            assertThat(client.locks()).as("the response of a deposed leader").isEqualTo(Answer.NONE);
        }
    }

    @Test
    void aNodeThatStartedWithAWrongClockBeforeItsPeersDeclinesLeadership() throws Exception {
        nodes = ServerProcess.startCluster(NODES, SETTINGS);
        var clients = new ClusterClients(nodes, GrpcClients.REQUEST_TIMEOUT);
        int leader = clients.awaitLeader();
        ServerProcess wrong = nodes.get((leader + 1) % NODES);
        ServerProcess late = nodes.get((leader + 2) % NODES);
        wrong.stop();
        late.stop();
        wrong.startAgain(Duration.ofDays(4));
        late.startAgain(Duration.ZERO);

        try {
            var _ = wrong.cluster("transfer", wrong.address());
        } catch (IOException rejected) {
            // The node may also accept the leadership, and pass it on before it serves clients.
        }

        assertThat(nodes.get(clients.awaitLeader())).isNotSameAs(wrong);
    }

    @Test
    void aNodeWithAWrongClockDeclinesLeadership() throws Exception {
        nodes = ServerProcess.startCluster(NODES, SETTINGS);
        var clients = new ClusterClients(nodes, GrpcClients.REQUEST_TIMEOUT);
        ServerProcess follower = nodes.get((clients.awaitLeader() + 1) % NODES);
        follower.stop();
        follower.startAgain(Duration.ofMinutes(5));
        Waiting.within(ClusterClients.LONGEST)
                .until(() -> Files.readString(follower.log()).contains("so it avoids leadership"));

        try {
            var _ = follower.cluster("transfer", follower.address());
        } catch (IOException rejected) {
            // The node may also accept the leadership, and pass it on before it serves clients.
        }

        assertThat(nodes.get(clients.awaitLeader())).isNotSameAs(follower);
    }
}
