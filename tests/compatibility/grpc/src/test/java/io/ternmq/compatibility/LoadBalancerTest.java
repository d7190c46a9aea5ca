package io.ternmq.compatibility;

import static io.ternmq.compatibility.GrpcClients.PROVIDER;
import static io.ternmq.compatibility.GrpcClients.unique;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Credentials;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Three nodes with two shards, each in a network namespace that drops all packets to this process, and HAProxy in a
 * fourth, with ports of its own. The tests share the cluster. All clients log in. The last test kills a node.
 */
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("soak")
class LoadBalancerTest {

    private static final int NODES = 3;
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
    private static final int REMOTING = 31_000;
    private static final int GRPC = 31_100;
    private static final int HTTP = 31_200;
    private static final int MQTT = 31_300;
    private static final Map<Integer, Integer> NODE_PORTS =
            Map.of(REMOTING, 10_913, GRPC, 10_914, HTTP, 8_080, MQTT, 1_883);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration FAILOVER = Duration.ofMinutes(3);

    private static final String USER = "root";
    private static final String SECRET = "secret-of-root";
    private static final RPCHook SIGNER = new AclClientRPCHook(new SessionCredentials(USER, SECRET));

    private static final List<AutoCloseable> CLUSTER = new ArrayList<>();
    private static List<ServerProcess> nodes;
    private static String balancer;
    private static TernMQ mq;
    private static DefaultMQAdminExt admin;

    private final GrpcClients clients = new GrpcClients(nodes.get(0));

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isExecutable(HAPROXY), "needs haproxy");
        Optional<NodeNetwork> opened = NodeNetwork.open(NODES + 1, false);
        assumeTrue(opened.isPresent(), "needs iproute2, as root");
        NodeNetwork network = opened.get();
        CLUSTER.add(network);
        balancer = network.host(NODES);
        Path credentials = Files.writeString(directory.resolve("admin"), "user=" + USER + "\nsecret=" + SECRET);
        nodes = ServerProcess.startCluster(
                NODES,
                network,
                0,
                Map.of(
                        "cluster.shards", "2",
                        "cluster.election-timeout", "5s",
                        "cluster.balance-delay", "1h",
                        "access", "required",
                        "access.first-admin-file", credentials.toString(),
                        "external.address", address(REMOTING),
                        "transaction.timeout", "1s",
                        "transaction.check-interval", "1s",
                        "http.port", "8080",
                        "mqtt.port", "1883"));
        CLUSTER.addAll(nodes);
        DefaultMQAdminExt inside = admin(nodes.get(0).address());
        Waiting.soon()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(inside.examineBrokerClusterInfo()
                                .getBrokerAddrTable()
                                .values())
                        .hasSize(2)
                        .allSatisfy(
                                broker -> assertThat(broker.selectBrokerAddr()).doesNotContain(balancer)));
        inside.shutdown();

        IntStream.range(0, NODES).forEach(network::hideFromClients);
        startHaproxy(network, directory);
        admin = admin(address(REMOTING));
        CLUSTER.add(admin::shutdown);
        mq = TernMQ.at("tern://" + address(REMOTING))
                .set("request.timeout", "15s")
                .credentials(new Credentials(USER, SECRET))
                .transactions("own", prepared -> TransactionChecker.Decision.COMMIT)
                .open();
        CLUSTER.add(mq);
    }

    private static void startHaproxy(NodeNetwork network, Path directory) throws IOException {
        var config = new StringBuilder("""
                global
                  maxconn 200
                defaults
                  mode tcp
                  balance roundrobin
                  option redispatch 1
                  timeout connect 2s
                  timeout client 5m
                  timeout server 5m
                """);
        NODE_PORTS.forEach((port, nodePort) -> {
            config.append("listen port%d%n  bind :%d%n".formatted(port, port));
            IntStream.range(0, NODES)
                    .forEach(i -> config.append("  server n%d %s:%d%n".formatted(i, network.host(i), nodePort)));
        });
        var command = new ArrayList<>(network.enter(NODES));
        command.addAll(List.of(
                HAPROXY.toString(),
                "-db",
                "-f",
                Files.writeString(directory.resolve("haproxy.cfg"), config).toString()));
        Process haproxy = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "haproxy.log").toFile())
                .start();
        CLUSTER.add(() -> haproxy.destroyForcibly().onExit().join());
    }

    @AfterEach
    void closeClients() {
        clients.close();
    }

    @AfterAll
    static void stop() throws Exception {
        while (!CLUSTER.isEmpty()) {
            CLUSTER.remove(CLUSTER.size() - 1).close();
        }
    }

    @Test
    @Order(1)
    void routesHaveOnlyTheLoadBalancerAndNoNodeCanBeReached() throws Exception {
        assertThat(admin.examineTopicRouteInfo(topic()).getBrokerDatas())
                .allSatisfy(broker -> assertThat(broker.getBrokerAddrs()).isEqualTo(Map.of(0L, address(REMOTING))));
        for (ServerProcess node : nodes) {
            try (var socket = new Socket()) {
                assertThatThrownBy(() -> socket.connect(new InetSocketAddress(node.host(), node.port()), 200))
                        .isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    @Order(2)
    void transactionsAndRequestsWorkInBothShards() throws Exception {
        String topic = topic();
        Set<String> expected = new HashSet<>();
        Set<String> brokers = ConcurrentHashMap.newKeySet();
        Set<String> received = ConcurrentHashMap.newKeySet();
        clients.opened(mq.consumer(unique("own"))
                .startAt(StartAt.EARLIEST)
                .on(topic, message -> {
                    brokers.add(message.text().substring(0, 3) + " "
                            + message.partition().broker());
                    received.add(message.text());
                })
                .start());
        var producer = clients.opened(PROVIDER.newProducerBuilder()
                .setClientConfiguration(grpc())
                .setTopics(topic)
                .setTransactionChecker(
                        message -> UTF_8.decode(message.getBody()).toString().startsWith("chk")
                                ? TransactionResolution.COMMIT
                                : TransactionResolution.UNKNOWN)
                .build());
        for (int i = 0; brokers.size() < 6; i++) {
            assertThat(i)
                    .as("rounds until each kind has reached both shards: %s", brokers)
                    .isLessThan(40);
            mq.prepare(Message.to(topic).body("own" + i)).commit();
            var committed = producer.beginTransaction();
            producer.send(GrpcClients.plain(topic, "rpc" + i), committed);
            committed.commit();
            producer.send(GrpcClients.plain(topic, "chk" + i), producer.beginTransaction());
            expected.addAll(List.of("own" + i, "rpc" + i, "chk" + i));
            Waiting.soon().untilAsserted(() -> assertThat(received).isEqualTo(expected));
        }

        String questions = topic();
        clients.opened(mq.consumer(unique("own"))
                .startAt(StartAt.EARLIEST)
                .answer(questions, message -> message.text() + "!")
                .start());
        for (int i = 0; i < 4; i++) {
            assertThat(mq.request(Message.to(questions).body("q" + i), Duration.ofSeconds(30))
                            .text())
                    .isEqualTo("q" + i + "!");
        }
    }

    @Test
    @Order(3)
    void mqttAndHttpUseTheirUsualPorts() throws Exception {
        String topic = topic();
        Set<String> received = ConcurrentHashMap.newKeySet();
        clients.opened(mq.consumer(unique("own"))
                .startAt(StartAt.EARLIEST)
                .on(topic, message -> received.add(message.text()))
                .start());
        // One connection reaches one node, and each node has its own token.
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        for (ServerProcess node : nodes) {
            http.send(
                    HttpRequest.newBuilder(
                                    URI.create("http://" + address(HTTP) + "/api/v1/topics/" + topic + "/messages"))
                            .header(
                                    "Authorization",
                                    "Bearer " + node.text("http-token").strip())
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString("{\"body\": \"http\"}"))
                            .build(),
                    HttpResponse.BodyHandlers.discarding());
        }
        Waiting.soon().untilAsserted(() -> assertThat(received).containsOnly("http"));

        var options = new MqttConnectionOptions();
        options.setUserName(USER);
        options.setPassword(SECRET.getBytes(UTF_8));
        for (int i = 0; i < NODES; i++) { // once through each node
            var mqtt = new MqttClient("tcp://" + address(MQTT), unique("device"), new MemoryPersistence());
            mqtt.connect(options);
            mqtt.publish(topic, ("mqtt" + i).getBytes(UTF_8), 1, false);
            mqtt.disconnect();
            mqtt.close();
        }
        Waiting.soon().untilAsserted(() -> assertThat(received).containsOnly("mqtt0", "mqtt1", "mqtt2", "http"));
    }

    @Test
    @Order(4)
    void allClientsGoOnWhenTheFirstShardsLeaderIsKilled() throws Exception {
        String topic = topic();
        Map<String, Set<String>> received = Map.of(
                "own",
                ConcurrentHashMap.newKeySet(),
                "remoting",
                ConcurrentHashMap.newKeySet(),
                "grpc",
                ConcurrentHashMap.newKeySet());
        clients.opened(mq.consumer(unique("own"))
                .startAt(StartAt.EARLIEST)
                .on(topic, message -> received.get("own").add(message.text()))
                .start());
        var push = configured(new DefaultMQPushConsumer(unique("push"), SIGNER), address(REMOTING));
        push.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        push.subscribe(topic, "*");
        push.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            received.get("remoting").add(new String(messages.get(0).getBody(), UTF_8));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        push.start();
        clients.opened((AutoCloseable) push::shutdown);
        clients.opened(PROVIDER.newPushConsumerBuilder()
                .setClientConfiguration(grpc())
                .setConsumerGroup(unique("grpc"))
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    received.get("grpc").add(UTF_8.decode(message.getBody()).toString());
                    return ConsumeResult.SUCCESS;
                })
                .build());
        var remoting = configured(new DefaultMQProducer(unique("producers"), SIGNER), address(REMOTING));
        remoting.start();
        clients.opened((AutoCloseable) remoting::shutdown);
        var grpc = clients.opened(PROVIDER.newProducerBuilder()
                .setClientConfiguration(grpc())
                .setTopics(topic)
                .build());
        // A gRPC group starts at the end of each shard when it first asks there.
        Waiting.soon().pollInterval(Duration.ofMillis(200)).until(() -> {
            String round = unique("first");
            for (var queue : remoting.fetchPublishMessageQueues(topic)) {
                remoting.send(
                        new org.apache.rocketmq.common.message.Message(
                                topic, (queue.getBrokerName() + round).getBytes(UTF_8)),
                        queue,
                        TIMEOUT.toMillis());
            }
            return received.get("grpc").stream()
                            .map(body -> body.contains("shard-1"))
                            .distinct()
                            .count()
                    == 2;
        });

        List<SteadySender> senders = List.of(
                clients.opened(new SteadySender(
                        "own", body -> mq.send(Message.to(topic).body(body)).offset())),
                clients.opened(new SteadySender(
                        "remoting",
                        body -> remoting.send(
                                        new org.apache.rocketmq.common.message.Message(topic, body.getBytes(UTF_8)))
                                .getQueueOffset())),
                clients.opened(new SteadySender(
                        "grpc",
                        body -> grpc.send(GrpcClients.plain(topic, body)).hashCode())));
        awaitMore(senders);
        ServerProcess leader = Waiting.within(FAILOVER)
                .until(
                        () -> nodes.stream()
                                .filter(LoadBalancerTest::leadsFirstShard)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        leader.kill();
        Waiting.within(FAILOVER).until(() -> nodes.stream().anyMatch(node -> node != leader && leadsFirstShard(node)));
        awaitMore(senders);
        senders.forEach(SteadySender::close);

        for (SteadySender sender : senders) {
            System.out.println("Longest time without an acknowledgement: " + sender.report());
            received.forEach((consumer, bodies) -> Waiting.within(FAILOVER)
                    .alias(consumer + " gets all that " + sender.name() + " sent")
                    .until(() -> bodies.containsAll(sender.acknowledged().keySet())));
        }
    }

    private static boolean leadsFirstShard(ServerProcess node) {
        try {
            String log = Files.readString(node.log());
            return log.lastIndexOf("This node leads shard 0 and") > log.lastIndexOf("does not lead shard 0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitMore(List<SteadySender> senders) {
        Map<SteadySender, Integer> before = senders.stream()
                .collect(Collectors.toMap(
                        sender -> sender, sender -> sender.acknowledged().size()));
        Waiting.within(FAILOVER)
                .untilAsserted(() -> before.forEach(
                        (sender, count) -> assertThat(sender.acknowledged().size())
                                .as(sender.lastProblem())
                                .isGreaterThan(count + 10)));
    }

    private static String topic() {
        String topic = unique("topic");
        Waiting.soon().pollInterval(Duration.ofMillis(200)).ignoreExceptions().untilAsserted(() -> {
            admin.createAndUpdateTopicConfig(address(REMOTING), new TopicConfig(topic, 1, 1));
            assertThat(admin.examineTopicStats(topic).getOffsetTable()).hasSize(2);
        });
        return topic;
    }

    private static String address(int port) {
        return balancer + ":" + port;
    }

    private static ClientConfiguration grpc() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(address(GRPC))
                .setCredentialProvider(new StaticSessionCredentialsProvider(USER, SECRET))
                .setRequestTimeout(TIMEOUT)
                .build();
    }

    private static DefaultMQAdminExt admin(String address) throws Exception {
        var started = configured(new DefaultMQAdminExt(SIGNER, TIMEOUT.toMillis()), address);
        started.start();
        return started;
    }

    private static <T extends ClientConfig> T configured(T client, String address) {
        client.setNamesrvAddr(address);
        client.setInstanceName(unique("instance"));
        client.setMqClientApiTimeout((int) TIMEOUT.toMillis());
        return client;
    }
}
