package io.ternmq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each client needs several stall timeouts for what the kernel's buffers hold, but never pauses. */
@Tag("soak")
class SlowPeersTest {
    private static final int BODY_BYTES = 3_000_000;
    private static final int COUNT = 3;

    @TempDir
    private Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    private interface Peer {
        void run(int port) throws Exception;
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void aPeerThatMakesProgressStaysConnected() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"), "connection.stall-timeout=5s")) {
            TernServer server = fixture.server();
            int mqtt = server.mqttPorts().get(0);
            int http = server.httpPorts().get(0);
            var api = new HttpApi(http, "");
            api.text("PUT", "topics/large", "{\"partitions\":1}");
            api.text("PUT", "groups/slow", "{}");
            api.text("POST", "groups/slow/take?topic=large", ""); // so that the group starts here
            publishRetained(mqtt);

            Map<String, Future<?>> peers = Map.of(
                    "MQTT subscriber", slowly(mqtt, false, SlowPeersTest::subscribe),
                    "MQTT publisher", slowly(mqtt, true, SlowPeersTest::publish),
                    "WebSocket", slowly(http, false, SlowPeersTest::subscribeOverWebSocket),
                    "remoting", slowly(server.brokerPort(), false, SlowPeersTest::pull),
                    "gRPC", slowly(server.grpcPort(), false, SlowPeersTest::receive));

            assertAllFinish(peers);
        }
    }

    /** Two of the three nodes are followers, whose own buffers must not hide the progress from the leader. */
    @Test
    void aPeerThatMakesProgressStaysConnectedThroughEveryNode() throws Exception {
        List<Integer> ports = NodePorts.find(3);
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<Future<ClusteredServer>> nodes = ports.stream()
                .map(port -> threads.submit(() -> ClusteredServer.start(ServerFixture.settings(
                        folder.resolve("n" + port),
                        "broker.port=" + port,
                        "http.port=" + (port - 3),
                        "mqtt.port=" + (port + 5),
                        "grpc.enabled=false",
                        "connection.stall-timeout=5s",
                        "cluster.election-timeout=10s",
                        "cluster.balance-delay=1h",
                        "cluster.nodes=" + members))))
                .toList();
        try {
            for (int port : ports) {
                Awaitility.await()
                        .atMost(3, TimeUnit.MINUTES)
                        .ignoreExceptions()
                        .untilAsserted(() -> {
                            try (var page = new MqttOverWebSocket(port - 3)) {
                                page.connected("probe");
                            }
                            Mosquitto.pub(port + 5, "-t", "large/probe", "-n", "-q", "1")
                                    .success();
                        });
            }
            publishRetained(ports.get(0) + 5);

            Map<String, Future<?>> peers = new HashMap<>();
            for (int port : ports) {
                peers.put("MQTT subscriber at " + port, slowly(port + 5, false, SlowPeersTest::subscribe));
                peers.put("MQTT publisher at " + port, slowly(port + 5, true, SlowPeersTest::publish));
                peers.put("WebSocket at " + port, slowly(port - 3, false, SlowPeersTest::subscribeOverWebSocket));
            }

            assertAllFinish(peers);
        } finally {
            for (Future<ClusteredServer> node : nodes) {
                node.get().close();
            }
        }
    }

    private void publishRetained(int mqttPort) throws Exception {
        String body = Files.write(folder.resolve("body"), new byte[BODY_BYTES]).toString();
        for (int i = 0; i < COUNT; i++) {
            Mosquitto.pub(mqttPort, "-t", "large/" + i, "-f", body, "-q", "1", "-r")
                    .success();
        }
    }

    private static void assertAllFinish(Map<String, Future<?>> peers) {
        assertThat(peers)
                .allSatisfy((name, peer) -> assertThatCode(() -> peer.get(3, TimeUnit.MINUTES))
                        .as(name)
                        .doesNotThrowAnyException());
    }

    private Future<?> slowly(int serverPort, boolean isUploadSlow, Peer peer) {
        return threads.submit(() -> {
            try (var line = new SlowLine(serverPort, isUploadSlow)) {
                peer.run(line.port());
                return true;
            }
        });
    }

    private static void subscribe(int port) throws Exception {
        assertThat(Mosquitto.sub(port, "-t", "large/#", "-F", "%l", "-C", Integer.toString(COUNT))
                        .success())
                .isEqualTo((BODY_BYTES + "\n").repeat(COUNT));
    }

    /** One packet takes longer than the Keep Alive of four seconds allows between two. */
    private static void publish(int port) throws IOException {
        try (var client = new MqttPackets(port, 120_000)) {
            client.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 4, "uploader" + port));
            assertThat(client.answer().type()).isEqualTo(MqttPackets.CONNACK);
            client.send(MqttOverWebSocket.packet(MqttPackets.PUBLISH | 2, "upload", 0, 1, new byte[1_000_000]));
            assertThat(client.answer().type()).isEqualTo(MqttPackets.PUBACK);
        }
    }

    private static void subscribeOverWebSocket(int port) throws IOException {
        try (var client = new MqttOverWebSocket(port).connected("page" + port).subscribed("large/#", 0)) {
            for (int i = 0; i < COUNT; i++) {
                assertThat(client.expect(MqttPackets.PUBLISH).length).isGreaterThan(BODY_BYTES);
            }
        }
    }

    /** Pulls without waiting for the responses, as a consumer of several queues does. */
    private static void pull(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var out = new DataOutputStream(socket.getOutputStream());
            var in = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < COUNT; i++) {
                byte[] header = """
                    {"code":11,"flag":0,"opaque":%d,"extFields":{"consumerGroup":"puller","topic":"large","queueId":"0",
                    "queueOffset":"%d","maxMsgNums":"1","sysFlag":"4","commitOffset":"0","suspendTimeoutMillis":"0",
                    "subscription":"*","subVersion":"0","expressionType":"TAG"}}""".formatted(i, i).getBytes(UTF_8);
                out.writeInt(Integer.BYTES + header.length);
                out.writeInt(header.length);
                out.write(header);
            }
            long bytes = 0;
            for (int i = 0; i < COUNT; i++) {
                int length = in.readInt();
                in.skipNBytes(length);
                bytes += length;
            }
            assertThat(bytes).isGreaterThan(BODY_BYTES);
        }
    }

    private static void receive(int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "slow");
        var seconds = com.google.protobuf.Duration.newBuilder().setSeconds(20);
        try {
            List<Integer> sizes = new ArrayList<>();
            MessagingServiceGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .receiveMessage(ReceiveMessageRequest.newBuilder()
                            .setGroup(Resource.newBuilder().setName("slow"))
                            .setMessageQueue(MessageQueue.newBuilder()
                                    .setTopic(Resource.newBuilder().setName("large")))
                            .setFilterExpression(FilterExpression.newBuilder()
                                    .setType(FilterType.TAG)
                                    .setExpression("*"))
                            .setBatchSize(1)
                            .setInvisibleDuration(seconds)
                            .setLongPollingTimeout(seconds)
                            .build())
                    .forEachRemaining(response ->
                            sizes.add(response.getMessage().getBody().size()));
            assertThat(sizes).contains(BODY_BYTES);
        } finally {
            channel.shutdownNow();
        }
    }
}
