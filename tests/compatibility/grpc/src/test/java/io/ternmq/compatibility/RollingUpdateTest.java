package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Restarts every node in turn while official clients send; no send may fail. With
 * {@code -Dternmq.server.before=DISTRIBUTION} the cluster starts on that version, so the restart is an upgrade.
 */
@Isolated
@Tag("soak")
class RollingUpdateTest {
    private static final int NODES = 3;
    private static final int ROUNDS = Math.min(5, Integer.getInteger("ternmq.cluster.rounds", 1));

    /** A soak uses the clients' default timeout. A build allows more, because other tests compete for the CPU. */
    private static final Duration REQUEST_TIMEOUT = ROUNDS > 2 ? Duration.ofSeconds(3) : GrpcClients.REQUEST_TIMEOUT;

    private List<ServerProcess> nodes = List.of();
    private Optional<ClusterClients> clients = Optional.empty();

    @AfterEach
    void close() throws Exception {
        if (clients.isPresent()) {
            clients.get().close();
        }
        nodes.forEach(ServerProcess::close);
    }

    @Test
    void aRollingRestartFailsNoSend() throws Exception {
        nodes = ServerProcess.startCluster(NODES, Map.of());
        var users = new ClusterClients(nodes, REQUEST_TIMEOUT);
        clients = Optional.of(users);
        nodes.get(0).awaitNobodyBehind(ClusterClients.LONGEST); // a node that started late is still joining
        users.start();
        for (int round = 0; round < ROUNDS; round++) {
            for (ServerProcess node : nodes) {
                users.awaitMore();
                users.senders().forEach(SteadySender::forgetLongest);
                node.stop();
                node.upgrade();
                node.startAgain();
                node.awaitNobodyBehind(ClusterClients.LONGEST);
                users.awaitMore();
                System.out.println("Node restarted; longest time without an acknowledgement: " + users.report());
            }
        }
        users.senders().forEach(SteadySender::close);
        for (SteadySender sender : users.senders()) {
            assertThat(sender.refusedCount())
                    .as(sender.name() + " gave up: " + sender.lastProblem())
                    .isZero();
        }
    }
}
