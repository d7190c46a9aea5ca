package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is sent to another shard of the cluster reaches MQTT clients of the first one. The other one has a server of its own here, to send to it. */
class OtherShardsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long DAY_S = 86_400;

    @TempDir
    private Path folder;

    private volatile boolean isElsewhere;
    private MqttFixture other;
    private MqttFixture server;

    @BeforeEach
    void start() {
        other = new MqttFixture(folder.resolve("other"));
        server = new MqttFixture(
                folder.resolve("first"),
                MqttConnectionLimits.DEFAULT,
                SessionLimits.DEFAULT,
                List.of(other.asShard(1, () -> isElsewhere)));
    }

    @AfterEach
    void stop() {
        server.close();
        other.close();
    }

    private static void until(TestClient client, int count) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(client.received).hasSizeGreaterThanOrEqualTo(count));
    }

    @Test
    void subscribersGetTheMessagesOfBothInTheirOrder() throws Exception {
        try (var there = TestClient.connect(other.uri(), "there");
                var here = TestClient.connect(server.uri(), "here");
                var to = TestClient.connect(server.uri(), "to")) {
            there.publish("sensors/1", "too early", 1);
            to.client.subscribe("sensors/#", 2);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                there.publish("sensors/1", "there " + i, i % 3);
                here.publish("sensors/2", "here " + i, 1);
                there.publish("others/1", "not wanted", 1);
                expected.add("sensors/1=there " + i);
            }
            until(to, 40);
            assertThat(to.received).hasSize(40);
            assertThat(to.received.stream().filter(each -> each.contains("there")))
                    .containsExactlyElementsOf(expected);
        }
    }

    @Test
    void aKeptSessionGetsEachMessageOnceWhoeverRestarts() throws Exception {
        try (var away = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            away.client.subscribe("idle/#", 2);
            away.client.subscribe("jobs/#", 2);
        }
        publish("1", "new/2");
        server.restart();
        publish("3");
        other.restart();
        publish("4");
        try (var here = TestClient.connect(server.uri(), "here")) {
            here.publish("idle/here", "here", 1);
        }
        isElsewhere = true;
        server.restart();
        try (var back = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            until(back, 5);
            publish("5");
            until(back, 6);
            assertThat(back.received).containsOnlyOnce("idle/here=here");
            assertThat(back.received.stream().filter(each -> each.startsWith("jobs/")))
                    .containsExactly("jobs/1=1", "jobs/new/2=new/2", "jobs/3=3", "jobs/4=4", "jobs/5=5");
            await().atMost(PATIENCE).until(() -> server.finished("away") == 6);
        }
    }

    @Test
    void thoseWhoShareGetWhatCameToAnotherShardToo() throws Exception {
        try (var first = TestClient.connect(server.uri(), "first")) {
            first.publish("jobs/0", "makes the topic, which the first shard always has", 1);
            first.client.subscribe("$share/workers/jobs/#", 1);
            publish("1");
            until(first, 1);
        }
        publish("2", "3");
        server.restart();
        try (var one = TestClient.connect(server.uri(), "one");
                var two = TestClient.connect(server.uri(), "two")) {
            one.client.subscribe("$share/workers/jobs/#", 1);
            two.client.subscribe("$share/workers/jobs/#", 1);
            publish("4", "5");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(Stream.of(one, two).flatMap(each -> each.received.stream()))
                            .containsExactlyInAnyOrder("jobs/2=2", "jobs/3=3", "jobs/4=4", "jobs/5=5"));
        }
    }

    @Test
    void thoseWhoShareGoOnOnceWhatWaitedForThemIsSkipped() throws Exception {
        String group = "workers|jobs|%23";
        String copies = "%RETRY%" + group;
        try (var hangs = TestClient.connect(server.uri(), "hangs");
                var works = TestClient.connect(server.uri(), "works")) {
            hangs.client.setManualAcks(true);
            hangs.publish("jobs/0", "makes the topic, which the first shard always has", 1);
            hangs.client.subscribe("$share/workers/jobs/#", 1);
            try (var there = TestClient.connect(other.uri(), "there")) {
                for (int i = 0; i < 1_500; i++) {
                    there.publish("jobs/" + i, Integer.toString(i), 1);
                }
            }
            await().atMost(PATIENCE).until(() -> server.stored(copies) >= 1_000);
            server.skip(group, copies);

            works.client.subscribe("$share/workers/jobs/#", 1);
            await().atMost(PATIENCE).until(() -> works.received.contains("jobs/1499=1499"));
        }
    }

    private void publish(String... bodies) throws Exception {
        try (var there = TestClient.connect(other.uri(), "there")) {
            for (String body : bodies) {
                there.publish("jobs/" + body, body, 2);
            }
        }
    }
}
