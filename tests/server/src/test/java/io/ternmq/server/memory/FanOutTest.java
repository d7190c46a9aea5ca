package io.ternmq.server.memory;

import static io.ternmq.server.memory.FanOutConsumer.GRPC;
import static io.ternmq.server.memory.FanOutConsumer.GRPC_GATEWAY;
import static io.ternmq.server.memory.FanOutConsumer.KAFKA;
import static io.ternmq.server.memory.FanOutConsumer.KAFKA_GATEWAY;
import static io.ternmq.server.memory.FanOutConsumer.MQTT;
import static io.ternmq.server.memory.FanOutConsumer.REMOTING;
import static io.ternmq.server.memory.FanOutConsumer.REMOTING_GATEWAY;
import static io.ternmq.server.memory.FanOutConsumer.REST;
import static io.ternmq.server.memory.SmallServer.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

import io.ternmq.server.ChildJvm;
import io.ternmq.server.NodePorts;
import io.ternmq.server.cli.Main;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Consumers that together request more bytes than a node has direct memory, from a leader, a follower and a gateway. */
@Tag("soak")
class FanOutTest {
    /** The index of a server with an external address. The two before it are a cluster. */
    private static final int EXTERNAL = 2;

    private static final List<Process> PROCESSES = new ArrayList<>();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;

    private static List<Integer> ports;
    private static int consumerCount;

    @BeforeAll
    static void start() throws Exception {
        ports = NodePorts.find(3);
        for (int port : ports) {
            // With this heap, the memory budget alone would allow more deliveries than direct memory holds.
            List<String> command = ChildJvm.command(
                    "1g",
                    ChildJvm.CLASS_PATH,
                    Main.class.getName(),
                    "server",
                    "--data=" + directory.resolve("data" + port),
                    "--port=" + port,
                    port == ports.get(EXTERNAL)
                            ? "--set=external.address=127.0.0.1:" + (port + 2)
                            : "--cluster=127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1),
                    "--set=cluster.election-timeout=8s",
                    "--set=access=off",
                    "--set=mqtt.port=" + MQTT.port(port));
            PROCESSES.add(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log(port).toFile())
                    .start());
        }
        for (int port : ports) {
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> http(port, "GET", "/health/ready", ""));
        }
        String topic = "/api/v1/topics/" + FanOutConsumer.TOPIC;
        for (int port : List.of(ports.get(0), ports.get(EXTERNAL))) {
            http(port, "PUT", topic, "{\"partitions\":1}");
            http(port, "POST", topic + "/messages", "x".repeat(FanOutConsumer.BODY_BYTES));
        }
        try (var publisher = MqttSocket.connected(MQTT.port(ports.get(0)), "publisher", MqttSocket.NONE)) {
            publisher.publish(FanOutConsumer.RETAINED_TOPIC, new byte[FanOutConsumer.RETAINED_BYTES], 1, true);
            assertThat(publisher.read().rejection()).isNull();
        }
    }

    @AfterAll
    static void stop() {
        PROCESSES.forEach(process -> process.destroyForcibly().onExit().join());
    }

    static Stream<Arguments> setups() throws IOException {
        // Kafka's clients fetch only from the leader.
        int leader = FanOutConsumer.fetch(KAFKA.port(ports.get(0))) > FanOutConsumer.BODY_BYTES ? 0 : 1;
        return Stream.of(
                Arguments.of(List.of(MQTT, REMOTING, GRPC, KAFKA, REST), named("leader", leader)),
                Arguments.of(List.of(MQTT, REMOTING, GRPC, REST), named("follower", 1 - leader)),
                Arguments.of(List.of(REMOTING_GATEWAY, GRPC_GATEWAY, KAFKA_GATEWAY), named("gateway", EXTERNAL)));
    }

    @ParameterizedTest(name = "{1}: {0}")
    @MethodSource("setups")
    void everyConsumerGetsTheMessage(List<FanOutConsumer> protocols, int node) throws Exception {
        var start = new CyclicBarrier(
                protocols.stream().mapToInt(FanOutConsumer::count).sum());
        List<Callable<String>> consumers = new ArrayList<>();
        for (FanOutConsumer protocol : protocols) {
            for (int i = 0; i < protocol.count(); i++) {
                String name = "consumer" + consumerCount++;
                consumers.add(() -> {
                    protocol.receive(protocol.port(ports.get(node)), name, start);
                    return name;
                });
            }
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<String>> results = threads.invokeAll(consumers, 3 * PATIENCE.toSeconds(), TimeUnit.SECONDS);

            for (int port : ports) {
                assertThat(Files.readAllLines(log(port))).noneMatch(line -> line.contains("OutOf"));
            }
            for (Future<String> result : results) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static Path log(int port) {
        return directory.resolve(port + ".log");
    }

    private static void http(int brokerPort, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + REST.port(brokerPort) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (brokerPort == ports.get(EXTERNAL)) {
            Path token = directory.resolve("data" + brokerPort).resolve("http-token");
            request.header("Authorization", "Bearer " + Files.readString(token).strip());
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    }
}
