package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import io.ternmq.fixtures.LastRelease;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.remoting.AdminCallRequest;
import io.ternmq.protocol.remoting.AdminCallResponse;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gate. The checker's {@code upgrade} takes the same steps under load, with crashes. */
class UpgradeCommandTest {
    @TempDir
    private Path folder;

    @Test
    void newDataStartsAtTheNewestLevel() {
        try (var server = ServerFixture.start(folder)) {
            var tern = new ServerCommands(server.address());
            tern.succeed("upgrade status");
            assertThat(tern.out()).contains("feature level 8, the newest");
            tern.succeed("upgrade finalize");
            assertThat(tern.out()).contains("nothing to change");
        }
        assertThat(folder.resolve("format")).hasContent("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"command", "rest", "java"})
    void allShardsKeepTheirLevelUntilTheUpgradeIsFinalized(String way) throws Exception {
        String port = "broker.port=" + NodePorts.find(1).get(0);
        // A level below 6 counts as 6.
        ServerFixture.start(folder, port, "grpc.enabled=false", "feature.level=2")
                .close();
        try (var server = ServerFixture.start(folder, port, "grpc.enabled=false");
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(server.address());
            tern.succeed("cluster add-shard --shards 2");
            tern.succeed("group create stopped");
            tern.succeed("topic create waiting");
            tern.succeed("group reset stopped --topic waiting --to earliest");
            tern.succeed("doctor");
            assertThat(tern.out())
                    .containsPattern("warn +retention .* stopped \\(lag 0")
                    .containsPattern("warn +upgrade +feature level 6 of 8")
                    .contains("tern upgrade finalize");
            tern.fail("upgrade finalize --level 9");
            assertThat(tern.err()).contains("level: 9 (expected: at most 8");
            assertThat(mq.admin().featureLevel()).isEqualTo(6);
            assertThat(folder.resolve("format")).hasContent("5");

            switch (way) {
                case "command" -> tern.succeed("upgrade finalize");
                case "java" -> assertThat(mq.admin().finalizeUpgrade()).isTrue();
                default ->
                    assertThat(new HttpApi(server.server().httpPorts().get(0), "")
                                    .json("PUT", "cluster/upgrade", "{\"level\": 8}")
                                    .path("level")
                                    .asInt())
                            .isEqualTo(8);
            }

            assertThat(mq.admin().featureLevel()).isEqualTo(8);
            tern.fail("upgrade finalize --level 2");
            assertThat(tern.err()).contains("level: 2 (expected: at least 8");
            tern.succeed("audit");
            assertThat(tern.out()).contains("upgrade finalize");
        }
        try (var server = ServerFixture.start(folder, port, "grpc.enabled=false", "feature.level=2")) {
            var tern = new ServerCommands(server.address());
            tern.succeed("upgrade status");
            assertThat(tern.out()).contains("feature level 8");
        }
    }

    @Test
    @Tag("slow")
    void theDoctorNamesWhoCeasesToHoldUntilTheUpgradeIsFinalized() {
        try (var server = ServerFixture.start(folder, "grpc.enabled=false", "feature.level=7")) {
            var tern = new ServerCommands(server.address());
            tern.succeed("group create console-consumer-1");
            tern.succeed("group create console-consumer-2 --retries 3");
            tern.succeed("group create workers|jobs|#");
            tern.succeed("pub orders --body first");
            readByKafka(server, "looking", false);
            readByKafka(server, "committing", true);
            tern.fail("group create billing --topics orders");
            assertThat(tern.err()).contains("tern upgrade finalize");

            tern.succeed("doctor");
            assertThat(tern.out())
                    .containsPattern("generated name .*: console-consumer-1 \\(lag 0")
                    .containsPattern("shared subscriptions.*: workers\\|jobs\\|# ")
                    .containsPattern("never committed: looking\\R")
                    .containsPattern("begin to hold their backlog.*: committing \\(lag 0\\)\\R")
                    .doesNotContain("console-consumer-2");

            tern.succeed("upgrade finalize");
            tern.succeed("doctor");
            assertThat(tern.out()).doesNotContain("cease to hold");
        }
    }

    private static void readByKafka(ServerFixture server, String group, boolean commits) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.server().kafkaPort(),
                "group.id",
                group,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("orders"));
            assertThat(member.poll(TestNode.TIMEOUT)).hasSize(1);
            if (commits) {
                member.commitSync();
            }
        }
    }

    @Test
    void aClientBeforeTheLastReleaseIsToldToUpgrade() throws Exception {
        try (var server = ServerFixture.start(folder, "grpc.enabled=false")) {
            var api = new HttpApi(server.server().httpPorts().get(0), "");
            byte[] call = RecordCodec.encode(new AdminCallRequest("alerts.rules", "", "test", List.of(), 5));
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + "/api/v1/admin/calls"))
                    .header("Content-Type", "application/octet-stream")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(call));

            byte[] response = api.client()
                    .send(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                    .body();

            assertThat(RecordCodec.decode(response, AdminCallResponse.class)
                            .rejection()
                            .detail())
                    .contains("0.5 or later", "upgrade the TernMQ dependency");
        }
    }

    @Test
    @Tag("soak")
    void aClusterBelowLevelSixMustStopAndFinalizingNeedsEveryNode() throws Exception {
        List<String> released =
                ChildJvm.command("256m", LastRelease.oldestSupportedDirectory() + "/lib/*", Main.class.getName());
        List<Integer> ports = NodePorts.find(3);
        List<TestNode> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                List<String> arguments = arguments(ports, i, "--set", "feature.level=5");
                nodes.add(new TestNode.Forked(released, arguments, folder.resolve(i + ".log")));
            }
            var tern = new ServerCommands("127.0.0.1:" + ports.get(0));
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> tern.succeed("pub orders --body before"));
            await().atMost(TestNode.TIMEOUT)
                    .untilAsserted(() -> assertThat(folder.resolve("n2/format")).hasContent("4"));

            nodes.get(2).stop();
            nodes.set(2, new TestNode.InProcess(arguments(ports, 2), () -> false));
            assertThat(nodes.get(2).awaitFailure()).contains("feature level 5", "Stop all nodes", "upgrade finalize");
            assertThat(folder.resolve("n2/format")).hasContent("4");

            nodes.get(0).stop();
            nodes.get(1).stop();
            for (int i = 0; i < 2; i++) {
                nodes.set(i, new TestNode.InProcess(arguments(ports, i), () -> false));
            }
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> {
                tern.fail("upgrade finalize");
                assertThat(tern.err()).contains(ports.get(2) + " does not respond");
            });
            tern.succeed("upgrade status");
            assertThat(tern.out()).contains("feature level 6");

            nodes.set(2, new TestNode.Forked(released, arguments(ports, 2), folder.resolve("back.log")));
            nodes.get(2).awaitReady();
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> {
                tern.fail("upgrade finalize");
                assertThat(tern.err()).contains(ports.get(2) + " runs an earlier version");
            });

            nodes.get(2).stop();
            nodes.set(2, new TestNode.InProcess(arguments(ports, 2), () -> false));
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> tern.succeed("upgrade finalize"));
            await().atMost(TestNode.TIMEOUT)
                    .untilAsserted(() -> assertThat(folder.resolve("n2/format")).hasContent("7"));
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> tern.succeed("list orders --json"));
            assertThat(tern.out()).contains("before");

            nodes.get(2).stop();
            nodes.set(2, new TestNode.Forked(released, arguments(ports, 2), folder.resolve("locked-out.log")));
            assertThat(nodes.get(2).awaitFailure()).contains("has feature level 8", "Nothing was changed");
        } finally {
            for (TestNode node : nodes) {
                node.kill();
            }
        }
    }

    private List<String> arguments(List<Integer> ports, int node, String... more) {
        String cluster = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<String> words = new ArrayList<>(List.of(
                "--data",
                folder.resolve("n" + node).toString(),
                "--port",
                ports.get(node).toString(),
                "--cluster",
                cluster));
        for (String protocol : List.of("grpc", "mqtt", "http", "kafka")) {
            words.addAll(List.of("--set", protocol + ".enabled=false"));
        }
        words.addAll(List.of("--set", "cluster.election-timeout=3s"));
        words.addAll(List.of(more));
        return words;
    }
}
