package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.cluster.control.ShardsControl;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.settings.ServerConfig;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards are added to servers and clusters whose clients keep running. */
@SuppressWarnings("try") // consumers and sockets only have to be open
@Tag("soak")
class AddShardTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String FIRST = "broker-a";
    private static final String SECOND = "broker-a-shard-1";
    private static final int KEYS = 12;
    private static final int MQTT_ABOVE = 5;
    private static final int KAFKA_ABOVE = 6;

    @TempDir
    private Path folder;

    private final Map<Integer, AutoCloseable> running = new ConcurrentHashMap<>();
    private List<Integer> ports = List.of();
    private int founderCount;
    private boolean isCluster;
    private List<String> moreSettings = List.of();
    private String token = "";
    private int replicas;
    private long longestSendNs;

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).stream()
                .map(node -> CompletableFuture.runAsync(() -> stop(node), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void noKeyMovesIfEveryNodeHasEveryShard() throws Exception {
        noKeyMovesAndClientsFollow(3, 0);
    }

    @ParameterizedTest(name = "{0} nodes, {1} replicas")
    @CsvSource({"1, 0", "4, 3"})
    void noKeyMovesAndClientsFollow(int nodes, int replicaCount) throws Exception {
        found(nodes, replicaCount);
        Map<String, List<Integer>> received = new ConcurrentHashMap<>();
        try (TernMQ mq = open(nodes - 1)) {
            mq.admin().putTopic("sensors", 1);
            mq.admin().putTopic("orders", 2);
            mq.admin().configureGroup("billing", group -> group.ordered(true));
            subscribeByMqtt("watcher", "devices/#", "-E");
            subscribeByMqtt("worker", "$share/workers/sensors/#", "-E");
            try (var _ = consume(mq, received)) {
                List<Integer> sent = sendWhileAddingAShard(mq);
                patiently()
                        .untilAsserted(() -> assertThat(received.values())
                                .hasSize(KEYS)
                                .allSatisfy(numbers ->
                                        assertThat(numbers.stream().distinct()).isEqualTo(sent)));
            }
            mq.admin().putTopic("sensors", 2);
            mq.admin().putTopic("orders", 3);
        }
        awaitTopicOnSecondShard(0, "orders", "extended 0");
        try (TernMQ mq = open(0);
                var _ = consume(mq, received)) {
            patiently().until(() -> received.containsKey("extended"));
        }
        assertMqttAndKafkaUseBothShards();
    }

    /** It takes half a minute, the interval in which the client refreshes its routes. */
    @Test
    void aRunningConsumerFindsThePartitionsOnTheNewShard() throws Exception {
        found(1, 0);
        Map<String, List<Integer>> received = new ConcurrentHashMap<>();
        try (TernMQ mq = open(0)) {
            mq.admin().putTopic("orders", 2);
            try (var _ = consume(mq, received)) {
                var unusedNumbers = sendWhileAddingAShard(mq);
                mq.admin().putTopic("orders", 3);
                awaitTopicOnSecondShard(0, "orders", "extended 0");
                patiently().until(() -> received.containsKey("extended"));
            }
        }
    }

    private static AutoCloseable consume(TernMQ mq, Map<String, List<Integer>> received) {
        return mq.consumer("billing")
                .on("orders", message -> {
                    String[] parts = message.text().split(" ", -1);
                    received.computeIfAbsent(parts[0], key -> new CopyOnWriteArrayList<>())
                            .add(Integer.valueOf(parts[1]));
                })
                .start();
    }

    /** Checks that each key keeps its partition, and returns the numbers that each key was sent. */
    private List<Integer> sendWhileAddingAShard(TernMQ mq) throws Exception {
        Producer producer = mq.producer().timeout(PATIENCE).open();
        Map<String, Partition> before = sendToEachKey(producer, 0);
        var adding = new FutureTask<>(() -> mq.admin().addShard(2));
        new Thread(adding).start();
        int round = 1;
        longestSendNs = 0;
        do {
            assertThat(sendToEachKey(producer, round++)).isEqualTo(before);
        } while (!adding.isDone());
        System.out.println(
                "The longest send took " + Duration.ofNanos(longestSendNs).toMillis() + " ms");
        assertThat(adding.get()).isTrue();
        assertThat(mq.admin().addShard(2)).isFalse();
        try (TernMQ later = open(0)) {
            assertThat(sendToEachKey(later.producer().timeout(PATIENCE).open(), round))
                    .isEqualTo(before);
        }
        return IntStream.rangeClosed(0, round).boxed().toList();
    }

    private void assertMqttAndKafkaUseBothShards() throws Exception {
        for (int i = 0; i < KEYS; i++) {
            Mosquitto.pub(ports.get(0) + MQTT_ABOVE, "-q", "1", "-t", "devices/" + i, "-m", "m" + i)
                    .success();
        }
        assertThat(subscribeByMqtt("watcher", "devices/#", "-C", "" + KEYS)
                        .lines()
                        .distinct())
                .hasSize(KEYS);
        assertThat(api(0).get("topics/devices?broker=" + SECOND).get("messages").asInt())
                .isBetween(1, KEYS - 1);

        // This shared subscription is older than the shard to which its topic was extended.
        awaitTopicOnSecondShard(0, "sensors", "extended");
        assertThat(subscribeByMqtt("worker", "$share/workers/sensors/#", "-C", "1"))
                .contains("extended");

        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + (ports.get(0) + KAFKA_ABOVE));
        try (var kafka = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThat(kafka.partitionsFor("orders")).hasSize(6);
            for (int partition = 0; partition < 6; partition++) {
                var _ = kafka.send(new ProducerRecord<>("orders", partition, "k", "kafka 0"))
                        .get();
            }
        }
    }

    private String subscribeByMqtt(String client, String filter, String... until) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-i", client, "-c", "-q", "1", "-t", filter));
        arguments.addAll(List.of(until));
        return Mosquitto.sub(ports.get(0) + MQTT_ABOVE, arguments.toArray(String[]::new))
                .success();
    }

    @Test
    void aClusterResumesAfterARestartAndAbsentNodesLearnOfTheShard() throws Exception {
        found(3, 0);
        api(0).text("PUT", "topics/old", "{\"partitions\": 1}");
        int leader = IntStream.range(0, 3)
                .filter(node -> cluster(node).ledShards().contains(0))
                .findFirst()
                .orElseThrow();
        int blocked = (leader + 1) % 3;
        int absent = (leader + 2) % 3;
        try (var taken = new ServerSocket(ports.get(absent) + 11, 1, InetAddress.getLoopbackAddress())) {
            assertThat(addShard(leader, 2)).contains("cannot take a new shard: port " + taken.getLocalPort());
        }
        assertThat(cluster(leader).node().router().count()).isEqualTo(1);

        stop(absent);
        Path obstacle = Files.createFile(data(blocked).resolve("shards"));
        new Thread(new FutureTask<>(() -> addShard(leader, 2))).start();
        patiently().until(() -> Files.exists(data(leader).resolve("shards/1/cluster/node")));
        assertThat(cluster(leader).node().router().metadata().catalog().shardCount())
                .as("the count for new topics, while the shard has no quorum")
                .isEqualTo(1);
        stopAll();
        Files.delete(obstacle);
        start(leader, blocked);
        patiently().untilAsserted(() -> assertThat(addShard(leader, 2)).isEqualTo("{\"count\":2}"));
        api(leader).text("PUT", "topics/new", "{\"partitions\": 1}");

        start(absent, 3);
        for (int node : List.of(absent, 3)) {
            awaitTopicOnSecondShard(node, "new", "m");
            assertThat(brokersOf(node, "old")).containsExactly(FIRST);
        }
        patiently().untilAsserted(() -> {
            try (var control =
                    ShardsControl.connect(cluster(3).config().cluster().own(), null)) {
                assertThat(control.shards().get(1).nodes())
                        .hasSize(4)
                        .noneMatch(node -> node.role().equals("silent"));
            }
        });
    }

    @Test
    void aServerRejectsInvalidRequestsAndCompletesAnInterruptedOneAtItsNextStart() throws Exception {
        found(1, 0);
        api(0).text("PUT", "topics/old", "{\"partitions\": 1}");
        assertThat(addShard(0, 3)).contains("shards: 3 (expected: 2, one more than now");
        assertThat(addShard(0, 33)).contains("shards: 33 (expected: at most 32)");
        try (var taken = new ServerSocket(ports.get(0) + 10, 1, InetAddress.getLoopbackAddress())) {
            assertThat(addShard(0, 2)).contains("port " + taken.getLocalPort() + " of the new shard");
        }
        assertThat(data(0).resolve("shards")).doesNotExist();

        Path obstacle = Files.createFile(
                Files.createDirectories(data(0).resolve("shards/1")).resolve("shard-0"));
        assertThat(addShard(0, 2)).contains("shard 1 did not start");
        stop(0);
        Files.delete(obstacle);
        start(0);
        api(0).text("PUT", "topics/new", "{\"partitions\": 1}");
        awaitTopicOnSecondShard(0, "new", "m");
        assertThat(brokersOf(0, "old")).containsExactly(FIRST);

        assertThat(addShard(0, 3)).isEqualTo("{\"count\":3}");
        assertThat(api(0).get("cluster/shards").get("count").asInt()).isEqualTo(3);
        assertThat(addShard(0, 2)).contains("cannot be removed");
        api(0).text("PUT", "topics/newest", "{\"partitions\": 1}");
        patiently().untilAsserted(() -> assertThat(brokersOf(0, "newest")).hasSize(3));
        assertThat(brokersOf(0, "new")).containsExactlyInAnyOrder(FIRST, SECOND);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void aClientOfTheExternalAddressReachesTheNewShardAndItsFollowers(int nodes) throws Exception {
        ports = NodePorts.find(nodes);
        String external = "127.0.0.1:" + (ports.get(0) + 2);
        founderCount = nodes;
        isCluster = nodes > 1;
        moreSettings = List.of(
                "access=off", "external.address=" + external, "cluster.follower-read-lag=1", "mqtt.enabled=false");
        start(IntStream.range(0, nodes).toArray());
        Clusters.awaitLeaders(running.values());
        token = Files.readString(data(0).resolve("http-token")).strip();

        Map<String, List<Integer>> received = new ConcurrentHashMap<>();
        try (TernMQ mq = PatientClient.open("tern://" + external)) {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            patiently().untilAsserted(() -> api(0).text("PUT", "topics/old", "{\"partitions\": 1}"));
            var unusedReceipt = producer.send(Message.to("old").body("m"));
            assertThat(addShard(0, 2)).isEqualTo("{\"count\":2}");
            api(0).text("PUT", "topics/orders", "{\"partitions\": 1}");

            assertThat(Set.copyOf(sendToEachKey(producer, 0).values())).hasSize(2);
            try (var _ = consume(mq, received)) {
                patiently().until(() -> received.size() == KEYS);
            }
            patiently().untilAsserted(() -> assertThat(readOrders(mq, KEYS)).hasSize(KEYS));
            if (isCluster) {
                // The node behind the external address serves reads only from its own replica.
                transferSecondShardTo(1);
                patiently().until(() -> readOrders(mq, KEYS).size() == KEYS && hasFollowerOfSecondShardServed());
            }
        }
    }

    private void transferSecondShardTo(int node) {
        var tern = new CommandRun();
        String target = "127.0.0.1:" + (ports.get(node) + 10);
        patiently()
                .untilAsserted(
                        () -> assertThat(tern.run("cluster", "transfer", target, "--node", "127.0.0.1:" + ports.get(0)))
                                .as(tern::err)
                                .isZero());
    }

    private static Set<String> readOrders(TernMQ mq, int count) {
        try (Reader reader = mq.reader("orders").startAt(StartAt.EARLIEST).open()) {
            return IntStream.range(0, count)
                    .mapToObj(i -> reader.read(1, PATIENCE).get(0).text())
                    .collect(Collectors.toSet());
        }
    }

    private boolean hasFollowerOfSecondShardServed() throws Exception {
        return api(0).text("GET", "/metrics", "")
                .lines()
                .anyMatch(line -> line.startsWith("ternmq_follower_read_messages_total{")
                        && line.contains(SECOND)
                        && Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 0);
    }

    @Test
    void aBackupDuringAnAdditionIsCompleteOrFailsAndTheNextOneRestoresBothShards() throws Exception {
        String backups = folder.resolve("backups").toString();
        moreSettings = List.of("backup.destination=" + backups, "backup.rate=1MiB");
        found(1, 0);
        var tern = new CommandRun();
        try (TernMQ mq = open(0)) {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            mq.admin().putTopic("orders", 2);
            var unusedBefore = sendToEachKey(producer, 0);
            var noise = new byte[2 << 20];
            new Random(1).nextBytes(noise);
            var unusedReceipt = producer.send(Message.to("large").body(noise));

            api(0).text("POST", "backups", "");
            patiently().until(() -> Files.exists(Path.of(backups)));
            assertThat(mq.admin().addShard(2)).isTrue();
            JsonNode status = patiently().until(() -> api(0).get("backups/status"), now -> !now.hasNonNull("running"));
            // A busy machine may finish the backup before the addition.
            if (!status.hasNonNull("last")) {
                assertThat(status.path("failure").asText()).contains("a shard was added during the backup");
            }
            mq.admin().putTopic("orders", 3);
        }
        awaitTopicOnSecondShard(0, "orders", "extended 0");
        assertThat(tern.run("backup", backups, "--rate", "0", "--connect", "127.0.0.1:" + ports.get(0)))
                .as(tern::err)
                .isZero();
        stop(0);

        assertThat(tern.run("restore", backups, "--data", data(1).toString()))
                .as(tern::err)
                .isZero();
        start(1);
        try (TernMQ mq = open(1)) {
            assertThat(readOrders(mq, KEYS + 1)).hasSize(KEYS + 1).contains("extended 0");
        }
    }

    /** The cluster is restored to the moment when its metadata names the shard, whose log is still empty. */
    @ParameterizedTest
    @CsvSource({"1, 1", "3, 2"})
    void backupsContinueAcrossAnAdditionAndRestoreATimeBeforeIt(int nodes, int restoredShards) throws Exception {
        String backups = folder.resolve("backups").toString();
        found(nodes, 0);
        String address = "127.0.0.1:" + ports.get(0);
        var tern = new CommandRun();
        Map<String, Partition> partitions;
        Instant beforeAddition;
        try (TernMQ mq = open(0)) {
            mq.admin().putTopic("orders", 2);
            assertThat(tern.run("backup", backups, "--connect", address))
                    .as(tern::err)
                    .isZero();
            partitions = sendToEachKey(mq.producer().timeout(PATIENCE).open(), 0);
            beforeAddition = Instant.now().plusMillis(1);
            patiently().until(() -> Instant.now().isAfter(beforeAddition));
            assertThat(mq.admin().addShard(2)).isTrue();
            mq.admin().putTopic("spread", 3);
        }
        awaitTopicOnSecondShard(0, "spread", "later");
        assertThat(tern.run("topic", "list", "--connect", address)).isZero();
        assertThat(tern.out()).containsPattern("orders +2 ").containsPattern("spread +6 ");
        assertThat(tern.run("backup", backups, "--keep", "1", "--connect", address))
                .as(tern::err)
                .isZero();
        File[] manifests = new File(backups).listFiles(file -> file.getName().endsWith(".manifest"));
        assertThat(manifests).hasSize(1);
        IntStream.range(0, nodes).forEach(this::stop);

        Instant until = nodes == 1
                ? beforeAddition
                : firstEntryOfLastShard(manifests[0]).minusMillis(1);
        String restored = data(nodes).toString();
        assertThat(tern.run("restore", backups, "--data", restored, "--until", until.toString(), "--json"))
                .as(tern::err)
                .isZero();
        assertThat(tern.out()).contains("\"shards\":" + restoredShards, "\"warnings\":[]");
        isCluster = false;
        start(nodes);
        try (TernMQ mq = open(nodes)) {
            assertThat(readOrders(mq, KEYS)).hasSize(KEYS);
            assertThat(mq.admin().topic("spread")).isEmpty();
            assertThat(sendToEachKey(mq.producer().timeout(PATIENCE).open(), 1)).isEqualTo(partitions);
            assertThat(mq.admin().addShard(restoredShards + 1)).isTrue();
        }
    }

    private static Instant firstEntryOfLastShard(File manifest) throws IOException {
        String base = "base 0 0 ";
        String text = Files.readString(manifest.toPath());
        int at = text.lastIndexOf(base) + base.length();
        return Instant.ofEpochMilli(Long.parseLong(text.substring(at, text.indexOf('\n', at))));
    }

    @Test
    void aRescueCompletesAHalfStartedShardButNeverReplacesOneThatTopicsUse() throws Exception {
        found(3, 0);
        api(0).text("PUT", "topics/orders", "{\"partitions\": 1}");
        api(0).text("POST", "topics/orders/messages", "{\"body\": \"kept\"}");
        for (int node : List.of(1, 2)) {
            Files.createFile(data(node).resolve("shards"));
        }
        new Thread(new FutureTask<>(() -> addShard(0, 2))).start();
        Path membership = data(0).resolve("shards/1/cluster/node");
        patiently().until(() -> Files.exists(membership));
        stopAll();
        Files.delete(membership); // as after a crash just before it is written

        var tern = new CommandRun();
        String data = data(0).toString();
        assertThat(tern.run("cluster", "rescue", "--data", data)).as(tern::err).isZero();
        assertThat(tern.out()).contains("shard 0 goes up to position", "Shard 1 is not on this node");
        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(tern.run("cluster", "rescue", "--data", data, "--yes"))
                    .as(tern::err)
                    .isZero();
            assertThat(tern.out()).contains("Bootstrap the new cluster");
        }
        founderCount = 1;
        start(0);
        patiently().untilAsserted(() -> assertThat(addShard(0, 2)).isEqualTo("{\"count\":2}"));
        api(0).text("PUT", "topics/new", "{\"partitions\": 1}");
        awaitTopicOnSecondShard(0, "new", "m");
        assertThat(brokersOf(0, "orders")).containsExactly(FIRST);
        try (TernMQ mq = open(0)) {
            assertThat(readOrders(mq, 1)).containsExactly("kept");
        }
        stop(0);

        Files.delete(membership);
        assertThat(tern.run("cluster", "rescue", "--data", data, "--yes")).isNotZero();
        assertThat(tern.err()).contains("shard 1 is not on this node");
        Files.move(data(0).resolve("shards"), folder.resolve("elsewhere"));
        assertThat(tern.run("cluster", "rescue", "--data", data, "--yes")).isNotZero();
        assertThat(tern.err()).contains("shard 1 is not on this node");
    }

    @Test
    void emptyNodesOfANewClusterTakeTheShardCountFromTheNodeWithData() throws Exception {
        ports = NodePorts.find(2);
        founderCount = 1;
        start(0);
        assertThat(addShard(0, 2)).isEqualTo("{\"count\":2}");
        api(0).text("PUT", "topics/new", "{\"partitions\": 1}");
        stop(0);
        founderCount = 2;
        isCluster = true;
        start(0, 1);
        awaitTopicOnSecondShard(1, "new", "m");
    }

    /** It takes the 20 s for which the cluster waits for the new shard's leader. */
    @Test
    void theCommandWaitsForTheLeaderBeyondItsRequestTimeout() throws Exception {
        found(3, 0);
        for (int node : List.of(1, 2)) {
            Files.createFile(data(node).resolve("shards"));
        }
        int follower = cluster(0).ledShards().isEmpty() ? 0 : 1;
        var tern = new CommandRun();

        assertThat(tern.run("cluster", "add-shard", "--shards", "2", "--connect", "127.0.0.1:" + ports.get(follower)))
                .isNotZero();
        assertThat(tern.err()).contains("shard 1 has no leader yet");
    }

    @Test
    void aServerOnARandomPortCannotAddAShard() {
        try (var server = ServerFixture.start(folder);
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            assertThatThrownBy(() -> mq.admin().addShard(2))
                    .hasMessageContaining("broker.port: '0' (expected: a fixed port with several shards)");
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE).pollInSameThread().ignoreExceptions();
    }

    private Map<String, Partition> sendToEachKey(Producer producer, int number) {
        Map<String, Partition> partitions = new HashMap<>();
        for (int i = 0; i < KEYS; i++) {
            String key = "order-" + i;
            Message message = Message.to("orders").orderingGroup(key).body(key + " " + number);
            long startNs = System.nanoTime();
            partitions.put(key, producer.send(message).partition());
            longestSendNs = Math.max(longestSendNs, System.nanoTime() - startNs);
        }
        return partitions;
    }

    private void awaitTopicOnSecondShard(int node, String topic, String body) {
        patiently()
                .untilAsserted(() -> api(node)
                        .text(
                                "POST",
                                "topics/" + topic + "/messages?broker=" + SECOND,
                                "{\"body\": \"" + body + "\"}"));
    }

    private Set<String> brokersOf(int node, String topic) throws Exception {
        Set<String> brokers = new HashSet<>();
        for (int i = 0; i < 6; i++) {
            brokers.add(api(node)
                    .json("POST", "topics/" + topic + "/messages", "{\"body\": \"m\"}")
                    .findValue("broker")
                    .asText());
        }
        return brokers;
    }

    private String addShard(int node, int count) throws IOException, InterruptedException {
        return api(node)
                .send("PUT", "cluster/shards", "{\"count\": " + count + "}")
                .body()
                .strip();
    }

    private HttpApi api(int node) {
        return new HttpApi(ports.get(node) - 3, token);
    }

    private TernMQ open(int node) {
        return PatientClient.open("tern://127.0.0.1:" + ports.get(node));
    }

    private ClusteredServer cluster(int node) {
        return (ClusteredServer) running.get(node);
    }

    private Path data(int node) {
        return folder.resolve("n" + node);
    }

    /** Starts a standalone server or a cluster, with one shard. One more node can join it. */
    private void found(int nodes, int replicaCount) throws IOException {
        founderCount = nodes;
        isCluster = nodes > 1;
        replicas = replicaCount;
        ports = NodePorts.find(nodes + 1);
        start(IntStream.range(0, nodes).toArray());
        Clusters.awaitLeaders(running.values());
        patiently().untilAsserted(() -> api(nodes - 1).get("topics"));
    }

    private void start(int... nodes) {
        IntStream.of(nodes)
                .mapToObj(node -> CompletableFuture.runAsync(() -> startNode(node), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void startNode(int node) {
        int port = ports.get(node);
        List<String> settings = new ArrayList<>(List.of(
                "broker.port=" + port,
                "grpc.port=" + (port - 1),
                "http.port=" + (port - 3),
                "mqtt.port=" + (port + MQTT_ABOVE),
                "kafka.port=" + (port + KAFKA_ABOVE)));
        settings.addAll(moreSettings);
        if (isCluster) {
            String founders = ports.stream()
                    .limit(founderCount)
                    .map(each -> "127.0.0.1:" + each)
                    .collect(Collectors.joining(","));
            settings.addAll(List.of(
                    (node < founderCount ? "cluster.nodes=" : "cluster.join=") + founders,
                    "cluster.replicas=" + replicas,
                    "cluster.follower-reads=true",
                    "cluster.balance-delay=1h",
                    "cluster.election-timeout=5s"));
        }
        ServerConfig config = ServerFixture.settings(data(node), settings.toArray(String[]::new));
        try {
            running.put(node, isCluster ? ClusteredServer.start(config) : TernServer.start(config));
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
