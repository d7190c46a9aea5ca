package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.control.ClusterControl;
import io.ternmq.cluster.membership.ClusterBootstrap;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.peer.StagingRequest;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes in three zones change their replica count and lose a zone, while a client keeps sending. */
@SuppressWarnings("try") // consumers only have to be open
@Tag("soak")
class ZonesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> ZONES = List.of("a", "a", "b", "b", "c");
    private static final int KAFKA_ABOVE = 6;
    private static final int READ_MESSAGES = 8;
    private static final Pattern SERVED =
            Pattern.compile("(?m)^ternmq_follower_read_messages_total\\{.*:(\\d+)\".*} (\\S+)$");

    @TempDir
    private Path folder;

    private final Map<Integer, ClusteredServer> running = new ConcurrentHashMap<>();
    private final List<String> sent = new ArrayList<>();
    private List<Integer> ports = List.of();
    private List<Integer> founders = List.of(0, 1, 2, 3, 4);

    @AfterEach
    void stopAll() {
        stop(running.keySet().stream().mapToInt(node -> node).toArray());
    }

    @Test
    void theReplicaCountChangesAndEveryShardSurvivesAZone() throws Exception {
        found("cluster.replicas=3");
        assertThat(zonesOfReplicas(4)).containsExactly("a", "b", "c");
        assertKafkaSeesRacks();
        assertThat(setReplicas(4)).contains("replicas: 4 (expected: an odd number, 3..31)");
        assertThat(setReplicas(0)).contains("replicas: 0 (expected: an odd number, 3..31)");
        assertThat(setReplicas(7)).contains("replicas: 7 (expected: at most 5, the number of nodes)");
        try (TernMQ mq = open();
                var history = new Configurations()) {
            mq.admin().putTopic("orders", 1);
            assertThat(mq.admin().setReplicas(3)).isFalse();
            assertThat(mq.admin().setReplicas(5)).isTrue();
            sendUntilReplicasAreIn(mq, ZONES);
            assertOnlyZoneBServes(mq);
            assertThat(setReplicas(3)).contains("\"count\"");
            sendUntilReplicasAreIn(mq, List.of("a", "b", "c"));
            patiently().untilAsserted(() -> assertThat(history.zones(0)).containsExactly("abc", "aabbc", "abc"));
        }

        stop(0, 1);

        assertNothingIsLost();
    }

    @Test
    void aLeadersReplicaMovesInOneChangeAndAnInterruptedMoveChangesNothing() throws Exception {
        ports = NodePorts.find(ZONES.size());
        founders = List.of(1, 3, 4);
        start(IntStream.of(1, 3, 4), "cluster.replicas=3", "cluster.shards=2");
        Clusters.awaitLeaders(running.values());
        try (TernMQ mq = open();
                var history = new Configurations()) {
            mq.admin().putTopic("orders", 1);
            for (int shard = 0; shard < 2; shard++) {
                NodeAddress leader = ShardSpec.address(NodeAddress.parse(address(1)), shard);
                patiently().untilAsserted(() -> transferTo(leader));
            }
            start(IntStream.of(0));
            Producer producer = mq.producer().timeout(PATIENCE).open();
            patiently().untilAsserted(() -> {
                send(producer);
                assertThat(shardsWithoutReplica(0)).hasSize(1);
                assertThat(shardsWithoutReplica(1)).hasSize(1);
            });
            int moved = shardsWithoutReplica(1).get(0);

            stage(1, moved);
            stop(1);
            start(IntStream.of(1));

            assertThat(shardsWithoutReplica(1)).containsExactly(moved);
            assertThat(history.zones(moved)).containsExactly("abc", "abc");
            assertThat(history.zones(1 - moved)).containsExactly("abc");
        }

        stop(3);

        assertNothingIsLost();
    }

    @Test
    void aNodeThatMissedItsReplacementFindsTheLeaderThatReplacedIt() throws Exception {
        found("cluster.replicas=3");
        int leaving = shardsWithoutReplica(0).isEmpty() ? 0 : 1;
        NodeAddress coming = NodeAddress.parse(address(1 - leaving));
        RaftGroup group = Objects.requireNonNull(ClusterBootstrap.running(coming, null));
        stage(1 - leaving, 0);
        RaftPeer staged = NodeMembership.peer(Objects.requireNonNull(StagingRequest.SERVE.send(coming, null)), coming);
        List<NodeAddress> members = NodeMembership.addresses(group.getPeers());
        List<NodeAddress> removed = List.of(NodeAddress.parse(address(leaving)));
        stop(leaving);
        patiently().untilAsserted(() -> {
            var _ = new Reconfiguration(null).replace(group, members, removed, List.of(staged));
            transferTo(coming);
        });

        start(IntStream.of(leaving));

        patiently().until(() -> shardsWithoutReplica(leaving).equals(List.of(0)));
    }

    /** It takes a minute, the time for which a node keeps a replica that nobody asks for. */
    @Test
    void aReplicaThatIsNeverAddedIsDeletedAndCanBeCopiedAgain() throws Exception {
        found("cluster.replicas=3");
        int[] spare = IntStream.range(0, ZONES.size())
                .filter(node -> !shardsWithoutReplica(node).isEmpty())
                .toArray();
        try (TernMQ mq = open();
                var history = new Configurations()) {
            mq.admin().putTopic("orders", 1);
            send(mq.producer().timeout(PATIENCE).open());
            patiently().until(() -> StagingRequest.COPY.send(NodeAddress.parse(address(spare[0])), null) != null);
            stage(spare[1], 0);
            List<Path> logs = IntStream.of(spare)
                    .mapToObj(node -> folder.resolve("n" + node).resolve("shard-0"))
                    .toList();
            assertThat(logs).allMatch(Files::exists);

            patiently()
                    .atMost(PATIENCE.multipliedBy(3))
                    .untilAsserted(() -> assertThat(logs).noneMatch(Files::exists));

            patiently().until(() -> setReplicas(5).contains("\"count\""));
            sendUntilReplicasAreIn(mq, ZONES);
            patiently().untilAsserted(() -> assertThat(history.zones(0)).containsExactly("abc", "aabbc"));
        }
        assertNothingIsLost();
    }

    /** Brings a node to the point at which it only has to be added to the shard's Raft group. */
    private void stage(int node, int shard) {
        NodeAddress target = ShardSpec.address(NodeAddress.parse(address(node)), shard);
        patiently().until(() -> StagingRequest.SERVE.send(target, null) != null);
    }

    private static void transferTo(NodeAddress leader) throws IOException {
        try (ClusterControl shard = ClusterControl.connect(leader, null)) {
            shard.transfer(leader);
        }
    }

    private List<Integer> shardsWithoutReplica(int node) {
        ClusteredServer server = running.get(node);
        return IntStream.range(0, server.shard(0).layout().shards())
                .filter(shard -> server.shard(shard).startedNode().isRemote())
                .boxed()
                .toList();
    }

    /** Records the voters of each shard as seen by node 4, which is alone in its zone and so stores every shard. */
    private final class Configurations implements AutoCloseable {
        private final Map<Integer, List<List<NodeAddress>>> byShard = new HashMap<>();
        private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

        Configurations() {
            sample();
            var _ = sampler.scheduleWithFixedDelay(this::sample, 0, 5, TimeUnit.MILLISECONDS);
        }

        private synchronized void sample() {
            ClusteredServer server = running.get(4);
            for (int shard = 0; shard < server.shard(0).layout().shards(); shard++) {
                List<NodeAddress> voters = server.shard(shard).startedNode().members();
                List<List<NodeAddress>> seen = byShard.computeIfAbsent(shard, none -> new ArrayList<>());
                if (!voters.isEmpty()
                        && (seen.isEmpty() || !seen.get(seen.size() - 1).equals(voters))) {
                    seen.add(voters);
                }
            }
        }

        /** Returns the sorted zones of each successive configuration. */
        synchronized List<String> zones(int shard) {
            return byShard.get(shard).stream()
                    .map(voters -> voters.stream()
                            .map(voter -> ZONES.get(ports.indexOf(voter.port())))
                            .sorted()
                            .collect(Collectors.joining()))
                    .toList();
        }

        @Override
        public void close() {
            var _ = sampler.shutdownNow();
        }
    }

    @Test
    void theChangeOutlivesAnAbsentNodeARestartAndARescue() throws Exception {
        found("cluster.shards=2");
        try (TernMQ mq = open()) {
            mq.admin().putTopic("orders", 1);
            assertThat(mq.admin().setReplicas(3)).isTrue();
        }
        stop(0, 1, 2, 3, 4);
        start(IntStream.range(1, 5));
        try (TernMQ mq = open()) {
            sendUntilReplicasAreIn(mq, List.of("a", "b", "c"));
        }
        start(IntStream.of(0));
        patiently().until(() -> running.get(0).shard(0).startedNode().layout().replicas() == 3);
        patiently().untilAsserted(() -> api(0).get("topics"));
        assertThat(running.get(0).failure().toCompletableFuture()).isNotDone();
        assertNothingIsLost();

        stop(0, 1, 2, 3, 4);
        var _ = ClusteredServer.rescueAll(config(4), folder.resolve("n4"));
        founders = List.of(4);
        start(IntStream.of(4));
        assertThat(running.get(4).shard(1).layout().replicas()).isEqualTo(3);
        assertNothingIsLost();
    }

    @Test
    void aRescueKeepsTheReplicaCountOfTheBootstrap() throws Exception {
        found("cluster.replicas=3");
        stop(0, 1, 2, 3, 4);

        var _ = ClusteredServer.rescueAll(config(4), folder.resolve("n4"));
        founders = List.of(4);
        start(IntStream.of(4));

        assertThat(running.get(4).shard(0).layout().replicas()).isEqualTo(3);
    }

    private void sendUntilReplicasAreIn(TernMQ mq, List<String> zones) {
        Producer producer = mq.producer().timeout(PATIENCE).open();
        patiently().untilAsserted(() -> {
            send(producer);
            assertThat(zonesOfReplicas(4)).isEqualTo(zones);
        });
    }

    private void send(Producer producer) {
        String body = UUID.randomUUID().toString();
        var _ = producer.send(Message.to("orders").body(body));
        sent.add(body);
    }

    private void assertNothingIsLost() throws Exception {
        Set<String> received = ConcurrentHashMap.newKeySet();
        patiently().untilAsserted(() -> api(4).get("topics"));
        try (TernMQ mq = open()) {
            send(mq.producer().timeout(PATIENCE).open());
            try (var _ = mq.consumer("group-" + sent.size())
                    .on("orders", message -> received.add(message.text()))
                    .start()) {
                patiently().untilAsserted(() -> assertThat(received).containsAll(sent));
            }
        }
    }

    /** Zone b has two replicas, so at least one is a follower. Another zone may serve until that one is in sync. */
    private void assertOnlyZoneBServes(TernMQ mq) throws Exception {
        Producer producer = mq.producer().timeout(PATIENCE).open();
        IntStream.range(0, READ_MESSAGES).forEach(i -> send(producer));
        var counted = new HashMap<Integer, Double>();
        patiently().untilAsserted(() -> {
            try (Reader reader = mq.reader("orders").startAt(StartAt.EARLIEST).open()) {
                for (int i = 0; i < READ_MESSAGES; i++) {
                    assertThat(reader.read(1, PATIENCE)).hasSize(1);
                }
            }
            Map<Integer, Double> served = servedByFollower();
            List<Integer> serving = served.keySet().stream()
                    .filter(port -> served.get(port) > counted.getOrDefault(port, 0.0))
                    .toList();
            counted.putAll(served);
            assertThat(serving).isNotEmpty().isSubsetOf(ports.get(2), ports.get(3));
        });
    }

    private Map<Integer, Double> servedByFollower() throws Exception {
        return SERVED.matcher(api(4).text("GET", "/metrics", ""))
                .results()
                .collect(Collectors.toMap(
                        series -> Integer.valueOf(series.group(1)), series -> Double.valueOf(series.group(2))));
    }

    private void assertKafkaSeesRacks() {
        try (Admin kafka = Admin.create(
                Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + (ports.get(4) + KAFKA_ABOVE)))) {
            patiently()
                    .untilAsserted(
                            () -> assertThat(kafka.describeCluster().nodes().get())
                                    .extracting(Node::rack)
                                    .containsExactlyInAnyOrderElementsOf(ZONES));
        }
    }

    /** Returns the sorted zones of the first shard's replicas. */
    private List<String> zonesOfReplicas(int node) throws Exception {
        String query = running.get(node).shard(0).layout().shards() == 1 ? "" : "?broker=broker-a";
        List<String> zones = new ArrayList<>();
        for (JsonNode replica : api(node).get("cluster/nodes" + query).path("items")) {
            zones.add(replica.path("zone").asText());
        }
        return zones.stream().sorted().toList();
    }

    private String setReplicas(int count) throws Exception {
        return api(4).send("PUT", "cluster/replicas", "{\"count\": " + count + "}")
                .body();
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .pollInSameThread()
                .ignoreExceptions();
    }

    private HttpApi api(int node) {
        return new HttpApi(ports.get(node) - 3, "");
    }

    private TernMQ open() {
        return PatientClient.at("tern://127.0.0.1:" + ports.get(4))
                .set("zone", "b")
                .open();
    }

    private void found(String layout) throws IOException {
        ports = NodePorts.find(ZONES.size());
        start(IntStream.range(0, ZONES.size()), layout);
        patiently()
                .untilAsserted(() -> assertThat(zonesOfReplicas(4)).isNotEmpty().doesNotContain("", "null"));
        patiently().until(() -> setReplicas(7).contains("at most 5"));
    }

    private ServerConfig config(int node, String... layout) {
        int port = ports.get(node);
        List<String> settings = new ArrayList<>(List.of(layout));
        settings.addAll(List.of(
                "broker.port=" + port,
                "grpc.port=" + (port - 1),
                "http.port=" + (port - 3),
                "kafka.port=" + (port + KAFKA_ABOVE),
                "node.zone=" + ZONES.get(node),
                founders.contains(node)
                        ? "cluster.nodes="
                                + founders.stream().map(this::address).collect(Collectors.joining(","))
                        : "cluster.join=" + address(4),
                "cluster.follower-reads=true",
                "cluster.follower-read-lag=1",
                "cluster.balance-delay=1h",
                "cluster.election-timeout=3s"));
        return ServerFixture.settings(folder.resolve("n" + node), settings.toArray(String[]::new));
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private void start(IntStream nodes, String... layout) {
        together(nodes, node -> {
            try {
                running.put(node, ClusteredServer.start(config(node, layout)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void stop(int... nodes) {
        together(IntStream.of(nodes), node -> running.remove(node).close());
    }

    private static void together(IntStream nodes, IntConsumer action) {
        nodes.mapToObj(node -> CompletableFuture.runAsync(() -> action.accept(node), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
