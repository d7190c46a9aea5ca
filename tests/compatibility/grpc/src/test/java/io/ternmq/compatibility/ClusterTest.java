package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.compatibility.NodeNetwork.Cut;
import io.ternmq.compatibility.StayingClient.Answer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Three processes are a cluster, where possible with a network of their own. Something happens to the one that leads while official clients send
 * and consume. What was acknowledged must be there, once and in order, and the consumers get it. {@code -Dternmq.cluster.rounds} says how often,
 * {@code -Dternmq.cluster.faults} what, instead of everything in turn: names of {@link ClusterFault}, with commas.
 */
class ClusterTest {
    private static final int ROUNDS = Integer.getInteger("ternmq.cluster.rounds", 2);
    /** In a build machines are busy, and a leader that is only slow shall stay; a soak has the machine for itself. */
    private static final boolean IS_SOAK = ROUNDS > 2;

    private static final String ELECTION_TIMEOUT =
            System.getProperty("ternmq.cluster.election-timeout", IS_SOAK ? "1s" : "3s");

    private static final int NODES = 3;
    private static final int DISK_MIB = 500;
    private static final int DAMAGED_BYTES = 1_000;
    private static final long FAULT_MS = 5_000;
    private static final Duration WRONG_CLOCK = Duration.ofMinutes(5);

    private List<ServerProcess> nodes = List.of();
    private Optional<NodeNetwork> network = Optional.empty();
    private Optional<ClusterClients> clients = Optional.empty();

    @AfterEach
    void close() throws Exception {
        if (clients.isPresent()) {
            clients.get().close();
        }
        nodes.forEach(ServerProcess::close);
        network.ifPresent(NodeNetwork::close);
    }

    @Test
    void nothingThatWasAcknowledgedIsLostWhateverBecomesOfTheLeader() throws Exception {
        network = NodeNetwork.open(NODES);
        Map<String, String> settings = IS_SOAK
                ? Map.of("cluster.election-timeout", ELECTION_TIMEOUT, "log.segment-size", "64KiB")
                : Map.of("cluster.election-timeout", ELECTION_TIMEOUT);
        nodes = network.isPresent()
                ? ServerProcess.startCluster(NODES, network.get(), IS_SOAK ? DISK_MIB : 0, settings)
                : ServerProcess.startCluster(NODES, settings);
        var users = new ClusterClients(nodes, IS_SOAK ? Duration.ofSeconds(3) : GrpcClients.REQUEST_TIMEOUT);
        clients = Optional.of(users);
        users.start();
        List<ClusterFault> faults = faults();
        for (int round = 0; round < ROUNDS; round++) {
            users.awaitMore();
            endure(faults.get(round % faults.size()), users);
        }
        users.awaitMore();
        users.check().forEach(ClusterTest::say);
    }

    private List<ClusterFault> faults() {
        String wanted = System.getProperty("ternmq.cluster.faults", "");
        return Stream.of(ClusterFault.values())
                .filter(fault -> network.isPresent() || !fault.needsNetwork())
                .filter(fault ->
                        wanted.isEmpty() || Arrays.asList(wanted.split(",")).contains(fault.name()))
                .toList();
    }

    private static void say(String what) {
        if (IS_SOAK) {
            System.out.println(what);
        }
    }

    private void endure(ClusterFault fault, ClusterClients users) throws Exception {
        int leader = users.awaitLeader();
        users.senders().forEach(SteadySender::forgetLongest);
        ServerProcess node = nodes.get(leader);
        ServerProcess follower = nodes.get((leader + 1) % NODES);
        switch (fault) {
            case KILLED -> node.kill();
            case STOPPED -> node.stop();
            case FROZEN -> node.freeze();
            case CUT_FROM_NODES -> cutFromNodes(leader, users);
            case CUT_OFF -> cut(leader, Cut.ALL);
            case CANNOT_SEND_TO_NODES -> cut(leader, Cut.TO_NODES);
            case HEARS_NO_NODES -> cut(leader, Cut.FROM_NODES);
            case LOSES_PACKETS -> cut(leader, Cut.A_THIRD);
            case HAS_A_FULL_DISK -> node.disk().fill();
            case HAS_A_FOLLOWER_WITH_A_FULL_DISK -> follower.disk().fill();
            case HAS_A_DAMAGED_FOLLOWER -> damage(follower);
            case LOSES_POWER_WITH_A_FOLLOWER -> ServerProcess.losePower(List.of(node, follower));
            case HAS_A_SLOW_DISK -> node.disk().slowDown();
            case HAS_A_FOLLOWER_WITH_A_SLOW_DISK -> follower.disk().slowDown();
            case HAS_A_DISK_THAT_HANGS -> node.disk().hang();
            case HAS_A_FOLLOWER_WITH_A_DISK_THAT_HANGS -> follower.disk().hang();
            case HAS_A_FOLLOWER_WITH_A_FAST_CLOCK -> {
                follower.stop();
                follower.startAgain(WRONG_CLOCK);
                awaitRefusalToLead(follower, users);
            }
            case HAS_A_FOLLOWER_WITH_A_SLOW_CLOCK -> {
                follower.stop();
                follower.startAgain(WRONG_CLOCK.negated());
            }
        }
        if (IS_SOAK) {
            Waiting.letPass(Duration.ofMillis(FAULT_MS));
        }
        if (fault.closesConnections() && fault != ClusterFault.LOSES_POWER_WITH_A_FOLLOWER) {
            users.awaitMore();
        }
        switch (fault) {
            case KILLED, STOPPED -> startAgain(node);
            case FROZEN -> node.thaw();
            case HAS_A_FULL_DISK -> node.disk().makeRoom();
            case HAS_A_FOLLOWER_WITH_A_FULL_DISK -> follower.disk().makeRoom();
            case HAS_A_DAMAGED_FOLLOWER ->
                Waiting.within(ClusterClients.LONGEST) // where a topic may have changed it copies the whole log
                        .until(() -> Files.readString(follower.log()).matches("(?s).*(Repaired|Copying the log).*"));
            case LOSES_POWER_WITH_A_FOLLOWER -> {
                startAgain(node);
                startAgain(follower);
            }
            case HAS_A_SLOW_DISK, HAS_A_DISK_THAT_HANGS -> node.disk().goOn();
            case HAS_A_FOLLOWER_WITH_A_SLOW_DISK, HAS_A_FOLLOWER_WITH_A_DISK_THAT_HANGS ->
                follower.disk().goOn();
            case HAS_A_FOLLOWER_WITH_A_FAST_CLOCK, HAS_A_FOLLOWER_WITH_A_SLOW_CLOCK -> {
                follower.stop();
                startAgain(follower);
            }
            default -> network.orElseThrow().heal(leader);
        }
        users.awaitMore();
        node.awaitNobodyBehind(ClusterClients.LONGEST); // or the next fault would leave no majority
        say("Leader " + fault.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + "; longest time without an acknowledgement: " + users.report());
    }

    /** Operators may ask it to, but it knows that the others' clocks agree. */
    private void awaitRefusalToLead(ServerProcess node, ClusterClients users) throws IOException {
        Waiting.within(ClusterClients.LONGEST)
                .until(() -> Files.readString(node.log()).contains("so it avoids leadership"));
        try {
            String unused = node.cluster("transfer", node.address());
        } catch (IOException e) {
            say(String.valueOf(e.getMessage()));
        }
        assertThat(nodes.get(users.awaitLeader())).as("who leads").isNotSameAs(node);
    }

    /** Starts a node and waits until it takes part, or the next fault would leave no majority. */
    private static void startAgain(ServerProcess node) {
        long said = node.log().toFile().length();
        node.startAgain();
        Waiting.within(ClusterClients.LONGEST)
                .until(() -> Files.readString(node.log()).substring((int) said).contains(" is the leader, in term "));
    }

    /** Its oldest messages; it looks through all of its log after a start. */
    private static void damage(ServerProcess node) throws IOException {
        node.stop();
        Path oldest;
        try (Stream<Path> segments = Files.list(node.segments())) {
            oldest = segments.sorted().findFirst().orElseThrow();
        }
        try (FileChannel file = FileChannel.open(oldest, StandardOpenOption.WRITE)) {
            int unused = file.write(ByteBuffer.wrap(new byte[DAMAGED_BYTES]), file.size() / 2);
        }
        node.startAgain();
    }

    /** It goes on to answer clients that reach it, until it knows: it must not confirm what the one that leads by then never hears of. */
    private void cutFromNodes(int leader, ClusterClients users) throws Exception {
        String group = GrpcClients.unique("staying");
        var config = new SubscriptionGroupConfig();
        config.setGroupName(group);
        String unused = users.administer(admin -> {
            admin.createAndUpdateSubscriptionGroupConfig(nodes.get(leader).address(), config);
            return group;
        });
        try (var client = new StayingClient(nodes.get(leader).address(), group, users.topic())) {
            assertThat(client.commits(1)).isEqualTo(Answer.CONFIRMED);
            assertThat(client.locks()).isEqualTo(Answer.CONFIRMED);
            cut(leader, Cut.BETWEEN_NODES);
            Answer last;
            do {
                last = client.commits(2); // as long as no other node can lead
            } while (last == Answer.CONFIRMED);
            assertThat(last).as("what a node says that has lost the others").isEqualTo(Answer.NONE);
            Waiting.within(ClusterClients.LONGEST).until(() -> Leadership.leader(nodes) != leader);
            assertThat(client.locks())
                    .as("what a node says of a lock that was replaced")
                    .isEqualTo(Answer.NONE);
        }
    }

    private void cut(int node, Cut cut) {
        network.orElseThrow().cut(node, cut);
    }
}
