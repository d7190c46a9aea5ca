package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.node.ShardHandle;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that wait for an offline MQTT session outlive the retention time, whatever happens to the server. */
@SuppressWarnings("try") // the restarted servers are only held
class RetentionHoldsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1");
    private static final int COMMANDS = 3;

    @TempDir
    private Path folder;

    private final AtomicLong aheadMs = new AtomicLong();
    private int round;

    @Test
    @Tag("slow")
    void everyShardKeepsThemThroughARestartEvenWithoutMqtt() throws Exception {
        int port = NodePorts.find(1).get(0);
        var api = new HttpApi(port - 3, "");
        try (TernServer server = startHurried(settings("data", port, "server.shards=2"))) {
            queueCommands(api, port, server.node().router().metadata());
            expireTheRest(api);
        }
        try (var _ = startHurried(settings("data", port, "mqtt.enabled=false"))) {
            expireTheRest(api);
        }
    }

    @Test
    @Tag("soak")
    void aRestoredServerKeepsThemAfterTheHoldOfTheRestore() throws Exception {
        int port = NodePorts.find(1).get(0);
        var api = new HttpApi(port - 3, "");
        var tern = new CommandRun();
        String backups = folder.resolve("backups").toString();
        try (TernServer server = startHurried(settings("data", port, "server.shards=2"))) {
            queueCommands(api, port, server.node().router().metadata());
            expireTheRest(api);
            assertThat(tern.run("backup", backups, "--connect=127.0.0.1:" + port, "--timeout=120s"))
                    .as(tern::err)
                    .isZero();
        }
        assertThat(tern.run("restore", backups, "--without-key", "--hold=0s", "--data=" + folder.resolve("restored")))
                .as(tern::err)
                .isZero();
        try (var _ = startHurried(settings("restored", port))) {
            expireTheRest(api);
        }
    }

    @Test
    @Tag("soak")
    void newLeadersKeepThem() throws Exception {
        List<Integer> ports = NodePorts.find(3);
        List<ClusteredServer> nodes = new ArrayList<>();
        try {
            start(ports, nodes);
            var api = new HttpApi(ports.get(0) - 3, "");
            queueCommands(api, ports.get(0), nodes.get(0).node().router().metadata());
            expireTheRest(api);

            nodes.forEach(ClusteredServer::close);
            nodes.clear();
            start(ports, nodes);
            expireTheRest(api);

            int leader = nodes.get(0).ledShards().contains(1)
                    ? 0
                    : nodes.get(1).ledShards().contains(1) ? 1 : 2;
            nodes.get(leader).close();
            expireTheRest(new HttpApi(ports.get((leader + 1) % 3) - 3, ""));
        } finally {
            nodes.forEach(ClusteredServer::close);
        }
    }

    private TernServer startHurried(ServerConfig config) throws IOException {
        return TernServer.start(
                config,
                () -> SystemEpochClock.INSTANCE.time() + aheadMs.get(),
                () -> SystemNanoClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(aheadMs.get()));
    }

    private void start(List<Integer> ports, List<ClusteredServer> nodes) {
        String all = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        ports.stream()
                .map(port -> settings(
                        "n" + port, port, "cluster.nodes=" + all, "cluster.shards=2", "cluster.election-timeout=3s"))
                .map(config -> CompletableFuture.supplyAsync(() -> startNode(config), task -> new Thread(task).start()))
                .toList()
                .forEach(starting -> nodes.add(starting.join()));
        Clusters.awaitLeaders(nodes);
    }

    private static ClusteredServer startNode(ServerConfig config) {
        try {
            return ClusteredServer.start(config);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ServerConfig settings(String directory, int port, String... more) {
        return ServerFixture.settings(
                folder.resolve(directory),
                Stream.concat(
                                Stream.of(
                                        "broker.port=" + port,
                                        "http.port=" + (port - 3),
                                        "mqtt.port=" + (port - 4),
                                        "grpc.enabled=false",
                                        "kafka.enabled=false",
                                        "log.segment-size=64KiB"),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    /** Leaves a persistent session whose queue has commands in both shards, and then shortens the retention time. */
    private static void queueCommands(HttpApi api, int port, ShardHandle metadata) throws Exception {
        patiently(() -> api.text("PUT", "topics/commands", "{\"partitions\": 1}"));
        patiently(() -> api.text("PUT", "topics/ticks", "{\"partitions\": 1}"));
        try (var device = new MqttPackets(port - 4, 60_000)) {
            device.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 0, 0, 0, "device"));
            assertThat(device.answer()).isEqualTo(new MqttPackets.Answer(MqttPackets.CONNACK, 0));
            device.send(MqttPackets.packet(MqttPackets.SUBSCRIBE, 0, 1, "commands/#", 1));
            assertThat(device.answer()).isEqualTo(new MqttPackets.Answer(MqttPackets.SUBACK, 1));
        }
        for (String broker : BROKERS) {
            for (int i = 0; i < COMMANDS; i++) {
                patiently(() -> send(api, "commands", broker, 1));
            }
        }
        await().atMost(PATIENCE)
                .until(() -> !HomeRows.queuedTopics(metadata.catalog().table()).equals(QueuedTopics.NONE));
        patiently(() -> api.text("PUT", "settings/log.retention-time", "{\"value\": \"1s\"}"));
    }

    /** Waits until retention has deleted newer messages than the commands in each shard, and checks the commands. */
    private void expireTheRest(HttpApi api) throws Exception {
        String topic = "telemetry-" + round++;
        patiently(() -> api.text("PUT", "topics/" + topic, "{\"partitions\": 1}"));
        int count = 8;
        for (String broker : BROKERS) {
            for (int i = 0; i < count; i++) {
                patiently(() -> send(api, topic, broker, 30_000));
            }
        }
        for (String broker : BROKERS) {
            patiently(() -> {
                aheadMs.addAndGet(2_000);
                send(api, "ticks", broker, 1); // wakes the shard, which then sees the time
                assertThat(messages(api, topic, broker)).isLessThan(count);
            });
            assertThat(messages(api, "commands", broker)).as(broker).isGreaterThanOrEqualTo(COMMANDS);
        }
    }

    private static void send(HttpApi api, String topic, String broker, int bytes) throws Exception {
        api.text("POST", "topics/" + topic + "/messages?broker=" + broker, "{\"body\": \"" + "x".repeat(bytes) + "\"}");
    }

    private static int messages(HttpApi api, String topic, String broker) throws Exception {
        return api.get("topics/" + topic + "?broker=" + broker).get("messages").intValue();
    }

    private static void patiently(ThrowingRunnable step) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(step);
    }
}
