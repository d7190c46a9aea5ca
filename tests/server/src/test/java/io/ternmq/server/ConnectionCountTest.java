package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.SystemEpochClock;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator sees over HTTP how the connections of each protocol near their limit, reach it, and recover. */
@Tag("slow")
class ConnectionCountTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final AtomicLong AHEAD_MS = new AtomicLong();

    private static ServerFixture fixture;
    private static HttpApi api;

    private final List<AutoCloseable> idle = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        fixture = ServerFixture.start(
                folder,
                () -> SystemEpochClock.INSTANCE.time() + AHEAD_MS.get(),
                "connection.count-max=20",
                "grpc.enabled=false");
        api = new HttpApi(fixture.server().httpPorts().get(0), "");
        api.text("PUT", "topics/orders", "{\"partitions\": 1}");
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void kafka() throws Exception {
        int port = fixture.server().kafkaPort();
        nearAndThenReached("Kafka", () -> socket(port), () -> {
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", "127.0.0.1:" + port), new StringSerializer(), new StringSerializer())) {
                return producer.send(new ProducerRecord<>("orders", "x")).get();
            }
        });
    }

    @Test
    void remoting() throws Exception {
        int port = fixture.server().brokerPort();
        nearAndThenReached("port " + port, () -> socket(port), () -> {
            try (TernMQ mq = PatientClient.open("tern://" + fixture.address())) {
                return mq.send(Message.to("orders").body("x"));
            }
        });
    }

    @Test
    void mqtt() throws Exception {
        int port = fixture.server().mqttPorts().get(0);
        nearAndThenReached("MQTT", () -> device(port, "device-" + idle.size()), () -> {
            Mosquitto.pub(port, "-t", "orders/1", "-m", "x", "-q", "1").success();
            return port;
        });
    }

    private static Socket socket(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static MqttPackets device(int port, String id) throws IOException {
        var device = new MqttPackets(port, (int) PATIENCE.toMillis());
        device.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 0, id));
        assertThat(device.answer().code()).isZero();
        return device;
    }

    private void nearAndThenReached(String place, Callable<AutoCloseable> connect, Callable<?> send) throws Exception {
        var rejected = new FutureTask<>(send);
        String placeAndOwner = "\\(" + place + "\\), mostly by 127.0.0.1";
        try {
            open(18, connect);
            send.call();
            awaitProblem("degraded limit-near: limit nearly reached: .* 18 of 20 in use " + placeAndOwner);
            assertThat(api.text("GET", "/metrics", ""))
                    .containsPattern("ternmq_limit_used\\{\\S*limit=\"connections\"\\S* 18\\b");

            open(2, connect);
            awaitProblem("degraded limit-near: .* 20 of 20 in use .*");
            new Thread(rejected).start();
            awaitProblem("degraded limit-reached: limit reached .* by (127.0.0.1|auto-\\S+): .* " + placeAndOwner);
            assertThat(api.text("GET", "/metrics", ""))
                    .containsPattern("ternmq_limit_hits_total\\{\\S*limit=\"connections\"\\S* [1-9]");
        } finally {
            for (AutoCloseable connection : idle) {
                connection.close();
            }
        }

        await().atMost(PATIENCE).until(rejected::isDone); // some clients give up, and others retry
        AHEAD_MS.addAndGet(Duration.ofMinutes(1).toMillis());
        awaitProblem("");
    }

    private void open(int count, Callable<AutoCloseable> connect) throws Exception {
        for (int i = 0; i < count; i++) {
            idle.add(connect.call());
        }
    }

    private static void awaitProblem(String pattern) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(problem()).matches(pattern));
    }

    /** Returns the server's status and the problem of its connections; empty if there is no such problem. */
    private static String problem() throws Exception {
        JsonNode health = api.get("health");
        for (JsonNode problem : health.get("problems")) {
            if (problem.get("subject").asText().equals("connections")) {
                return health.get("status").asText() + " " + problem.get("kind").asText() + ": "
                        + problem.get("detail").asText();
            }
        }
        return "";
    }
}
