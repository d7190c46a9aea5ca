package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.address;
import static io.ternmq.server.cli.DocumentedCluster.documented;
import static io.ternmq.server.cli.DocumentedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.server.Programs;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients, users and probes see when the leader changes or is missing. */
@Tag("soak")
class ClusterFailoverTest {
    private static final String START = "## Start a cluster";
    private static final int KEYS = 24;
    private static final int GRPC_BELOW = 1;
    private static final int MQTT_ABOVE = 4;
    private static final byte[] MQTT_CONNECT = {0x10, 12, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 0};

    @TempDir
    private Path directory;

    private final Connections connections = new Connections(
            new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty()), System::nanoTime);

    @AfterEach
    void close() {
        connections.close();
    }

    @Test
    void routesAndKeysDependOnTheTopicAloneAndProbesAreAnsweredWithoutALeader() throws Exception {
        try (var cluster = DocumentedCluster.forkedInSoak(directory, 3)) {
            cluster.follow(START);
            cluster.check();
            Map<String, Long> expected = new TreeMap<>();
            for (String shard : List.of("broker-a", "broker-a-shard-1", "broker-a-shard-2")) {
                expected.put(shard, 4L);
                expected.put(shard + "-2", 4L);
            }
            patiently().until(() -> createAtFirstShard(cluster));
            for (int node = 1; node <= 3; node++) {
                assertThat(writeQueues(cluster, node))
                        .as("right after creation")
                        .isEqualTo(expected);
            }

            String nodes = cluster.nodes();

            Set<String> received = ConcurrentHashMap.newKeySet();
            try (TernMQ consumer = TernMQ.open("tern://" + nodes);
                    var subscription = consumer.consumer("billing")
                            .ordered()
                            .startAt(StartAt.EARLIEST)
                            .on("keyed", message -> received.add(message.text()))
                            .start()) {
                assertThat(subscription).isNotNull();
                List<Partition> before = sendKeys(nodes, "before");
                assertThat(before.stream().map(Partition::broker).distinct())
                        .containsExactlyInAnyOrder("broker-a", "broker-a-shard-1", "broker-a-shard-2");

                cluster.transferTo(1);
                List<SendReceipt> batched = sendBatch(nodes);
                cluster.kill(1);
                Map<String, Long> during = patiently().until(() -> writeQueues(cluster, 2), route -> true);
                assertThat(during).isEqualTo(expected);
                assertThat(sendKeys(nodes, "after")).isEqualTo(before);
                patiently().until(() -> received.size() == 2 * KEYS);
                assertFoundById(cluster, batched);
            }

            cluster.kill(2);
            patiently().untilAsserted(() -> {
                HttpResponse<String> ready = cluster.request(3, "GET", "/health/ready", "");
                assertThat(ready.statusCode()).isEqualTo(503);
                assertThat(ready.body()).contains("no leader", "tern cluster status");
            });
            assertThat(cluster.request(3, "GET", "/health/live", "").statusCode())
                    .isEqualTo(200);
            assertThat(cluster.request(3, "HEAD", "/health/live", "").statusCode())
                    .isEqualTo(200);
            assertThat(cluster.request(3, "POST", "/api/v1/topics/keyed/messages", "x")
                            .statusCode())
                    .isEqualTo(503);
        }
    }

    /** The ids of a batch are consecutive, so they share entries of the key index. */
    private static List<SendReceipt> sendBatch(String nodes) {
        List<Message> messages = Collections.nCopies(600, Message.to("batched").body(new byte[300]));
        try (TernMQ mq = TernMQ.open("tern://" + nodes)) {
            return patiently().until(() -> mq.producer().open().send(messages), receipts -> true);
        }
    }

    private static void assertFoundById(DocumentedCluster cluster, List<SendReceipt> receipts) {
        for (int i = 0; i < receipts.size(); i += 97) {
            SendReceipt receipt = receipts.get(i);
            String path = "/api/v1/topics/batched/messages/" + receipt.id();
            patiently()
                    .untilAsserted(
                            () -> assertThat(cluster.request(2, "GET", path, "").body())
                                    .contains(receipt.id())
                                    .containsPattern("\"offset\": ?" + receipt.offset() + "\\b"));
        }
    }

    /** As RocketMQ's clients do: the route of the cluster's name has the first shard only. */
    private boolean createAtFirstShard(DocumentedCluster cluster) {
        return new Call(RequestCode.UPDATE_AND_CREATE_TOPIC, "create", 60_000)
                .field("topic", "keyed")
                .field("readQueueNums", 4)
                .field("writeQueueNums", 4)
                .field("perm", 6)
                .to(connections.to(new HostPort("127.0.0.1", cluster.port(1))), response -> response.code() == 0)
                .join();
    }

    private Map<String, Long> writeQueues(DocumentedCluster cluster, int node) {
        return new Call(RequestCode.GET_ROUTEINFO_BY_TOPIC, "route", 60_000)
                .field("topic", "keyed")
                .expect(
                        connections.to(new HostPort("127.0.0.1", cluster.port(node))),
                        response -> JsonObject.read(response.body()).objects("queueDatas").stream()
                                .collect(Collectors.toMap(
                                        queues -> queues.text("brokerName", ""),
                                        queues -> queues.number("writeQueueNums", 0))))
                .join();
    }

    /** With a new client, which looks the route up now. */
    private static List<Partition> sendKeys(String nodes, String body) {
        try (TernMQ producer = TernMQ.open("tern://" + nodes)) {
            return IntStream.range(0, KEYS)
                    .mapToObj(key -> patiently()
                            .until(
                                    () -> producer.send(Message.to("keyed")
                                                    .orderingGroup("key-" + key)
                                                    .body(body + key))
                                            .partition(),
                                    partition -> true))
                    .toList();
        }
    }

    @Test
    void noPortRefusesAClientDuringALeadershipTransfer() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            for (int node = 1; node <= 3; node++) {
                var _ = cluster.start(
                        documented(START).get(node - 1) + " --set mqtt.port=" + (cluster.port(node) + MQTT_ABOVE));
            }
            cluster.check();
            cluster.transferTo(1);

            // Repeated if necessary, because a busy machine may cause an election, in which ports do refuse.
            var transfers = new AtomicInteger();
            patiently()
                    .untilAsserted(() -> assertThat(refusingPorts(cluster, transfers.incrementAndGet() % 3 + 1))
                            .isEmpty());

            for (int node = 1; node <= 3; node++) {
                int port = cluster.port(node);
                patiently()
                        .until(() -> !new GrpcRoutes(port - GRPC_BELOW)
                                .takenBy("orders")
                                .isEmpty());
                patiently().until(() -> acceptsMqtt(port + MQTT_ABOVE));
            }
        }
    }

    /** Connects to all nodes again and again, until the successor serves clients. */
    private Set<Integer> refusingPorts(DocumentedCluster cluster, int successor) throws Exception {
        var transfer = new FutureTask<>(() -> {
            cluster.transferTo(successor);
            cluster.send(successor);
            return true;
        });
        new Thread(transfer).start();
        Set<Integer> refusing = new HashSet<>();
        await().atMost(TestNode.TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    for (int node = 1; node <= 3; node++) {
                        int broker = cluster.port(node);
                        for (int port : List.of(broker, broker - GRPC_BELOW, broker + MQTT_ABOVE)) {
                            try {
                                new Socket(InetAddress.getLoopbackAddress(), port).close();
                            } catch (ConnectException refused) {
                                refusing.add(port);
                            }
                        }
                    }
                    return transfer.isDone();
                });
        assertThat(transfer.get()).isTrue();
        return refusing;
    }

    private static boolean acceptsMqtt(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(MQTT_CONNECT);
            return Arrays.equals(socket.getInputStream().readNBytes(4), new byte[] {0x20, 2, 0, 0});
        }
    }

    @Test
    void withoutTlsTheFirstUserIsRejectedUntilTheKeyIsCopied() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            // The rejections name the followers, so node 1 has to stay the leader.
            for (String command : documented(START).subList(0, 3)) {
                var _ = cluster.start(command + " --set cluster.election-timeout=5s");
            }
            cluster.transferTo(1);
            cluster.check();
            String create = "tern user create admin --role admin --save admin --connect " + address(1);
            assertThat(cluster.run(create)).isNotZero();
            assertThat(cluster.output())
                    .contains("access.key", cluster.port(2) + " has none", cluster.port(3) + " has none");
            String channel = "{\"kind\": \"webhook\", \"url\": \"http://127.0.0.1:1/key\"}";
            assertThat(cluster.request(1, "PUT", "/api/v1/alerts/channels/ops", channel)
                            .body())
                    .as("alert channels need the key too")
                    .contains(cluster.port(2) + " has none");
            assertThat(cluster.run("tern pub orders --body open --connect " + address(1)))
                    .as("no user exists")
                    .isZero();

            Path key = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> cluster.data(node).resolve("access.key"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow();
            for (int node = 1; node <= 3; node++) {
                Files.copy(key, cluster.data(node).resolve("access.key"), StandardCopyOption.REPLACE_EXISTING);
            }
            cluster.succeed(create);
            cluster.kill(1);
            cluster.succeed("tern pub orders --body signed --credentials admin --connect " + address(2));

            DocumentedCluster.erase(cluster.data(1));
            cluster.restart(1).awaitReady();
            cluster.succeed("tern token create admin --credentials admin --connect " + address(2));
            cluster.logIn(cluster.output().strip().split("\\s", 2)[0]);

            patiently()
                    .untilAsserted(() -> assertThat(cluster.request(2, "GET", "/api/v1/health", "")
                                    .body())
                            .contains("degraded", cluster.port(1) + " has none"));
        }
    }

    @Test
    void withTheDocumentedCertificatesNodesShareTheKeyAlsoWithOneThatJoins() throws Exception {
        String script = String.join("\n", documented("## Your own certificates"))
                .replace("10.0.0.1 10.0.0.2 10.0.0.3", "127.0.0.1");
        Programs.assumeInstalled("openssl");
        Process openssl = new ProcessBuilder("bash", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(openssl.waitFor()).as(said).isZero();
        Files.write(
                directory.resolve("tls"),
                List.of(
                        "cluster.tls-certificate=" + directory.resolve("127.0.0.1.pem"),
                        "cluster.tls-key=" + directory.resolve("127.0.0.1.key"),
                        "cluster.tls-authorities=" + directory.resolve("authority.pem"),
                        "access=required"));
        try (var cluster = new DocumentedCluster(directory, 1)) {
            String first = " --config tls --cluster " + address(1) + "," + address(2);
            TestNode one = cluster.start("tern server --data n1 --port 10911" + first);
            cluster.start("tern server --data n2 --port 11911" + first).awaitReady();
            one.awaitReady();
            String credentials = patiently()
                    .until(
                            () -> Stream.of("n1/admin.credentials", "n2/admin.credentials")
                                    .filter(file -> cluster.run(
                                                    "tern user list --credentials " + file + " --connect " + address(1))
                                            == 0)
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            assertThat(cluster.data(1).resolve("access.key"))
                    .hasSameBinaryContentAs(cluster.data(2).resolve("access.key"));

            cluster.start("tern server --data n3 --port 12911 --config tls --join " + address(1))
                    .awaitReady();
            cluster.succeed("tern cluster transfer " + address(3) + " --config tls --node " + address(3));
            patiently().until(() -> Files.exists(cluster.data(3).resolve("access.key")));
            cluster.succeed("tern pub orders --body signed --credentials " + credentials + " --connect " + address(3));
        }
    }
}
