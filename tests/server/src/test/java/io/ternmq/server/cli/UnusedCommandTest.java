package io.ternmq.server.cli;

import static io.ternmq.server.MqttPackets.CONNACK;
import static io.ternmq.server.MqttPackets.CONNECT;
import static io.ternmq.server.MqttPackets.SUBACK;
import static io.ternmq.server.MqttPackets.SUBSCRIBE;
import static io.ternmq.server.MqttPackets.packet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.server.MqttPackets;
import io.ternmq.server.MqttPackets.Answer;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class UnusedCommandTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CommandRun tern = new CommandRun();
    private final AtomicLong aheadMs = new AtomicLong();
    private final EpochClock clock = () -> SystemEpochClock.INSTANCE.time() + aheadMs.get();

    @TempDir
    private Path folder;

    @Test
    void listsAndDeletesWhatHasBeenUnusedAlsoAcrossARestart() throws Exception {
        try (var server = ServerFixture.start(folder, clock)) {
            run(server, "topic create orders --partitions 1");
            try (var device = new MqttPackets(server.server().mqttPorts().getFirst(), 60_000)) {
                device.send(packet(CONNECT, "MQTT", 4, 0, 0, 0, "device"));
                device.send(packet(SUBSCRIBE, 0, 1, "orders/#", 1));
                assertThat(List.of(device.answer(), device.answer()))
                        .containsExactly(new Answer(CONNACK, 0), new Answer(SUBACK, 1));
            }
            run(server, "pub orders --body first");
            for (String group : List.of("shop.reports", "monthly")) {
                run(server, "group create " + group);
                run(server, "group reset " + group + " --topic orders --to earliest");
            }
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .until(() -> run(server, "unused --for 1s").contains("2 unused groups and 1 unused MQTT session"));
            assertThat(run(server, "unused --for 1h")).startsWith("0 unused groups and 0 unused MQTT sessions");
        }
        aheadMs.set(Duration.ofHours(2).toMillis());
        try (var server = ServerFixture.start(folder, clock)) {
            commitWithoutJoining(server, "monthly");
            String summary = "1 unused group and 1 unused MQTT session with 2 unconsumed messages";
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .until(() ->
                            run(server, "unused --for 1h --delete --dry-run").contains(summary + " would be deleted"));
            assertThat(tern.out()).containsPattern("group +shop.reports +20").containsPattern("session +device +20");
            assertThat(run(server, "unused --for 1h --only sessions --json"))
                    .contains("\"name\":\"device\"")
                    .doesNotContain("reports", "bytes");
            assertThat(tern.run("unused", "--for=1h", "--delete", "--connect=" + server.address()))
                    .isEqualTo(ExitStatus.USAGE);

            assertThat(run(server, "unused --for 1h --delete --yes")).contains("deleted " + summary);

            assertThat(run(server, "group list")).contains("monthly").doesNotContain("reports");
            assertThat(run(server, "mqtt sessions")).doesNotContain("device");
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .untilAsserted(
                            () -> assertThat(run(server, "audit")).contains("group delete", "mqtt session delete"));
        }
    }

    private static void commitWithoutJoining(ServerFixture server, String group) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.server().kafkaPort(),
                "group.id",
                group,
                "enable.auto.commit",
                false);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
        }
    }

    private String run(ServerFixture server, String command) {
        assertThat(tern.run((command + " --timeout=60s --connect=" + server.address()).split(" ")))
                .as(tern::err)
                .isZero();
        return tern.out();
    }
}
