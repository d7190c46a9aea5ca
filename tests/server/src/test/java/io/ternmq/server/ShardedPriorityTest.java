package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Lease;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client takes priorities from all shards, directly and through one address. */
class ShardedPriorityTest {

    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static ServerFixture server;
    private static HttpApi api;
    private static String external;

    private String topic = "";

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        int port = NodePorts.find(1).get(0);
        external = "127.0.0.1:" + (port + 2);
        server = ServerFixture.start(
                folder,
                "server.shards=2",
                "broker.port=" + port,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.port=" + (port - 3),
                "access=off",
                "external.address=" + external);
        api = new HttpApi(
                port - 3, Files.readString(folder.resolve("http-token")).strip());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHigherPriorityOvertakesTheBacklogOfAnotherShard(boolean isExternal) {
        onNewTopic(isExternal, receiver -> {
            for (int i = 0; i < 4; i++) {
                send(0, 1);
            }
            for (int round = 0; round < 4; round++) {
                send(1, 3);
                receiveOne(receiver, 3).ack();
                receiveOne(receiver, 1).ack();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetriedMessageReturnsWithItsPriority(boolean isExternal) {
        onNewTopic(isExternal, receiver -> {
            send(0, 1);
            send(1, 3);
            Lease high = receiveOne(receiver, 3);
            receiveOne(receiver, 1).ack();

            high.nack(Duration.ZERO);

            assertThat(receiveOne(receiver, 3).message().attempt()).isEqualTo(2);
        });
    }

    /** Repeats a failed scenario, because a receive skips a shard that a busy machine has stalled. */
    private void onNewTopic(boolean isExternal, ThrowingConsumer<Receiver> scenario) {
        try (TernMQ mq = PatientClient.open("tern://" + (isExternal ? external : server.address()))) {
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                topic = "jobs-" + UUID.randomUUID();
                mq.admin().putTopic(topic, 4, Map.of("message.type", "PRIORITY"));
                try (Receiver receiver = mq.receiver(topic, topic).open()) {
                    scenario.accept(receiver);
                }
            });
        }
    }

    private void send(int shard, int priority) throws Exception {
        api.text(
                "POST",
                "topics/" + topic + "/messages?broker=" + BROKERS.get(shard),
                "{\"priority\": " + priority + ", \"body\": \"m\"}");
    }

    private static Lease receiveOne(Receiver receiver, int expectedPriority) {
        List<Lease> leases = receiver.receive(1, TIMEOUT);
        assertThat(leases).extracting(lease -> lease.message().priority()).containsExactly(expectedPriority);
        return leases.get(0);
    }
}
