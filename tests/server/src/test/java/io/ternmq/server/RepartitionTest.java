package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic with a backlog is extended onto an added shard, so that its keys move between shards. */
@Tag("soak")
class RepartitionTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int KEYS = 16;
    private static final List<Integer> ROUNDS = List.of(0, 1, 2, 3, 4);

    @TempDir
    private Path folder;

    private final Map<Integer, AutoCloseable> running = new ConcurrentHashMap<>();
    private List<Integer> ports = List.of();

    @AfterEach
    void stopAll() {
        inParallel(running.size(), this::stop);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void orderedConsumersGetEachKeyInOrder(int nodes) throws Exception {
        ports = NodePorts.find(nodes);
        inParallel(nodes, this::start);
        Clusters.awaitLeaders(running.values());
        HttpApi api = new HttpApi(ports.get(nodes - 1) - 3, "");
        patiently().untilAsserted(() -> api.get("topics"));
        try (TernMQ operator = open();
                TernMQ stale = open()) {
            Producer behind = stale.producer().timeout(PATIENCE).open();
            operator.admin().putTopic("orders", 2);
            operator.admin().configureGroup("by-rest", group -> group.ordered(true));
            send(behind, 0);
            assertThat(operator.admin().addShard(2)).isTrue();

            operator.admin().putTopic("orders", 3);
            sendByRest(api, 1);
            assertThat(send(behind, 2))
                    .as("the brokers of a producer with an old route")
                    .hasSize(2);
            operator.admin().putTopic("orders", 5);
            sendByRest(api, 3);
            send(behind, 4);
        }

        assertOrderByRest(api);
        inParallel(nodes, this::stop);
        inParallel(nodes, this::start);
        Clusters.awaitLeaders(running.values());
        patiently().untilAsserted(() -> api.get("topics"));
        assertOrderInJava();
    }

    @Test
    void aServerThatBecomesAShardedClusterKeepsEachKeyInOrder() throws Exception {
        ports = NodePorts.find(1);
        start(0);
        HttpApi api = new HttpApi(ports.get(0) - 3, "");
        try (TernMQ mq = open()) {
            mq.admin().putTopic("orders", 2);
            mq.admin().configureGroup("by-rest", group -> group.ordered(true));
        }
        sendByRest(api, 0);
        sendByRest(api, 1);
        stop(0);

        running.put(
                0,
                ClusteredServer.start(config(
                        0,
                        "cluster.nodes=127.0.0.1:" + ports.get(0),
                        "cluster.shards=2",
                        "cluster.election-timeout=5s")));
        Clusters.awaitLeaders(running.values());
        try (TernMQ mq = open()) {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            for (int round : ROUNDS.subList(2, ROUNDS.size())) {
                assertThat(send(producer, round)).hasSize(2);
            }
        }

        assertOrderByRest(new HttpApi(ports.get(0) - 3, ""));
    }

    @Test
    void restRoutesAKeyLikeTheJavaApi() throws Exception {
        ports = NodePorts.find(1);
        running.put(0, TernServer.start(config(0, "server.shards=2")));
        HttpApi api = new HttpApi(ports.get(0) - 3, "");
        try (TernMQ mq = open()) {
            mq.admin().putTopic("orders", 3);
            Producer producer = mq.producer().timeout(PATIENCE).open();
            for (int key = 0; key < KEYS; key++) {
                Partition expected = producer.send(
                                Message.to("orders").key("k" + key).body("m"))
                        .partition();
                JsonNode sent = api.json("POST", "topics/orders/messages?key=k" + key, "{\"body\": \"m\"}");

                assertThat(new Partition(
                                "orders",
                                sent.get("broker").asText(),
                                sent.get("partition").asInt()))
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void noAsynchronousSendFailsWhileThePartitionCountChanges() throws IOException {
        ports = NodePorts.find(1);
        start(0);
        try (TernMQ operator = open();
                TernMQ mq = open()) {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            operator.admin().putTopic("orders", 4);
            CompletableFuture<Void> changes = CompletableFuture.runAsync(
                    () -> IntStream.range(0, 60).forEach(i -> operator.admin().putTopic("orders", 2 + i * 7 % 11)),
                    work -> new Thread(work).start());
            Deque<CompletableFuture<?>> sends = new ArrayDeque<>();
            for (int i = 0; !changes.isDone(); i++) {
                sends.add(producer.sendAsync(
                        Message.to("orders").orderingGroup("k" + i % KEYS).body("m")));
                if (sends.size() > 4 * KEYS) {
                    assertThat(sends.remove()).succeedsWithin(PATIENCE);
                }
            }

            changes.join();
            assertThat(sends).allSatisfy(send -> assertThat(send).succeedsWithin(PATIENCE));
        }
    }

    /** Leaves the first message unacknowledged until all other keys are done. */
    private static void assertOrderByRest(HttpApi api) throws Exception {
        Map<String, List<Integer>> handled = new HashMap<>();
        String first = take(api, handled, 60).get(0);
        String slow = handled.keySet().iterator().next();
        patiently().until(() -> {
            for (String lease : take(api, handled, 1)) {
                api.text("POST", "leases/" + lease + "/acknowledge", "");
            }
            return count(handled) > (KEYS - 1) * ROUNDS.size();
        });
        assertThat(handled.get(slow)).containsExactly(0);

        api.text("POST", "leases/" + first + "/acknowledge", "");
        patiently().until(() -> {
            for (String lease : take(api, handled, 1)) {
                api.text("POST", "leases/" + lease + "/acknowledge", "");
            }
            return count(handled) >= KEYS * ROUNDS.size();
        });
        assertThat(handled.values()).hasSize(KEYS).containsOnly(ROUNDS);
    }

    private static List<String> take(HttpApi api, Map<String, List<Integer>> handled, int seconds) throws Exception {
        List<String> leases = new ArrayList<>();
        String path = "groups/by-rest/take?topic=orders&lease=5m&wait=" + Math.min(seconds, 20) + "s";
        for (JsonNode item : api.json("POST", path, "").get("items")) {
            note(handled, item.get("message").get("body").asText());
            leases.add(item.get("lease").asText());
        }
        return leases;
    }

    private void assertOrderInJava() {
        Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
        try (TernMQ mq = open()) {
            mq.consumer("in-java")
                    .on("orders", message -> note(handled, message.text()))
                    .ordered()
                    .start();
            patiently().until(() -> count(handled) >= KEYS * ROUNDS.size());
        }
        assertThat(handled.values()).hasSize(KEYS).containsOnly(ROUNDS);
    }

    private static void note(Map<String, List<Integer>> handled, String body) {
        String[] parts = body.split(" ", -1);
        handled.computeIfAbsent(parts[0], key -> new CopyOnWriteArrayList<>()).add(Integer.valueOf(parts[1]));
    }

    private static int count(Map<String, List<Integer>> handled) {
        return handled.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the brokers that have stored the messages. */
    private static Set<String> send(Producer producer, int round) {
        return IntStream.range(0, KEYS)
                .mapToObj(key -> producer.send(
                        Message.to("orders").orderingGroup("k" + key).body("k" + key + " " + round)))
                .map(receipt -> receipt.partition().broker())
                .collect(Collectors.toSet());
    }

    private static void sendByRest(HttpApi api, int round) throws Exception {
        for (int key = 0; key < KEYS; key++) {
            api.text(
                    "POST",
                    "topics/orders/messages?ordering-key=k" + key,
                    "{\"body\": \"k" + key + " " + round + "\"}");
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).ignoreExceptions();
    }

    private TernMQ open() {
        return PatientClient.open("tern://127.0.0.1:" + ports.get(0));
    }

    private static void inParallel(int nodes, IntConsumer action) {
        IntStream.range(0, nodes)
                .mapToObj(
                        node -> CompletableFuture.runAsync(() -> action.accept(node), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private ServerConfig config(int node, String... more) {
        int port = ports.get(node);
        List<String> settings =
                new ArrayList<>(List.of("broker.port=" + port, "grpc.port=" + (port - 1), "http.port=" + (port - 3)));
        if (ports.size() > 1) {
            settings.add(ports.stream()
                    .map(each -> "127.0.0.1:" + each)
                    .collect(Collectors.joining(",", "cluster.nodes=", "")));
            settings.addAll(List.of("cluster.election-timeout=5s", "cluster.balance-delay=1h"));
        }
        settings.addAll(List.of(more));
        return ServerFixture.settings(folder.resolve("n" + node), settings.toArray(String[]::new));
    }

    private void start(int node) {
        ServerConfig config = config(node);
        try {
            running.put(node, ports.size() > 1 ? ClusteredServer.start(config) : TernServer.start(config));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void stop(int node) {
        try {
            running.remove(node).close();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
