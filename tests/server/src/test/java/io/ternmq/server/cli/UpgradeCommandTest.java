package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.TernMQ;
import io.ternmq.UnsupportedException;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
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
            assertThat(tern.out()).contains("feature level 7, the newest");
            tern.succeed("upgrade finalize");
            assertThat(tern.out()).contains("nothing to change");
        }
        assertThat(folder.resolve("format")).hasContent("6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"command", "rest", "java"})
    void allShardsKeepTheirLevelUntilTheUpgradeIsFinalized(String way) throws Exception {
        String port = "broker.port=" + NodePorts.find(1).get(0);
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
                    .containsPattern("warn +upgrade +feature level 2 of 7")
                    .contains("tern upgrade finalize");
            tern.fail("upgrade finalize --level 8");
            assertThat(tern.err()).contains("level: 8 (expected: at most 7");
            assertThat(mq.admin().featureLevel()).isEqualTo(2);
            assertThat(folder.resolve("format")).doesNotExist();

            switch (way) {
                case "command" -> tern.succeed("upgrade finalize");
                case "java" -> assertThat(mq.admin().finalizeUpgrade()).isTrue();
                default ->
                    assertThat(new HttpApi(server.server().httpPorts().get(0), "")
                                    .json("PUT", "cluster/upgrade", "{\"level\": 7}")
                                    .path("level")
                                    .asInt())
                            .isEqualTo(7);
            }

            assertThat(mq.admin().featureLevel()).isEqualTo(7);
            tern.fail("upgrade finalize --level 2");
            assertThat(tern.err()).contains("level: 2 (expected: at least 7");
            tern.succeed("audit");
            assertThat(tern.out()).contains("upgrade finalize");
        }
        try (var server = ServerFixture.start(folder, port, "grpc.enabled=false", "feature.level=2")) {
            var tern = new ServerCommands(server.address());
            tern.succeed("upgrade status");
            assertThat(tern.out()).contains("feature level 7");
        }
    }

    @Test
    void aMessageWithAnExpiryIsRejectedUntilTheUpgradeIsFinalized() throws Exception {
        try (var server = ServerFixture.start(folder, "grpc.enabled=false", "feature.level=4");
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var api = new HttpApi(server.server().httpPorts().get(0), "");
            String path = "topics/codes/messages?expire-after=1h";
            Message code = Message.to("codes").expireAfter(Duration.ofHours(1));
            assertThatThrownBy(() -> mq.send(code))
                    .isInstanceOf(UnsupportedException.class)
                    .hasMessageContaining("tern upgrade finalize");
            assertThat(api.send("POST", path, "{}").body()).contains("tern upgrade finalize");

            mq.admin().finalizeUpgrade();
            mq.send(code);
            api.json("POST", path, "{}");
            assertThat(mq.admin().messages("codes").browse(MessageSelection.ALL))
                    .hasSize(2)
                    .allSatisfy(stored -> assertThat(stored.expiresAt().orElseThrow())
                            .isAfter(stored.sentAt().plus(Duration.ofMinutes(50))));
        }
    }

    @Test
    void anEmbeddedQueueTakesLevelThreeUnlessItIsHeldBackOrOnlyCopied() {
        Path data = folder.resolve("data");
        try (var server = ServerFixture.start(data, "feature.level=2")) {
            new ServerCommands(server.address()).succeed("pub orders --body hello");
        }
        new ServerCommands("").succeedAlone("copy", "file:" + data, "file:" + folder.resolve("copy"));
        try (TernMQ mq =
                TernMQ.at("file:" + data).set("upgrade.finalize", "false").open()) {
            assertThat(mq.admin().featureLevel()).isEqualTo(2);
        }
        assertThat(data.resolve("format")).doesNotExist();

        try (TernMQ mq = TernMQ.open("file:" + data)) {
            assertThat(mq.admin().featureLevel()).isEqualTo(3);
            assertThat(data.resolve("format")).hasContent("2");
            assertThat(mq.admin().finalizeUpgrade()).isTrue();
        }
        assertThat(data.resolve("format")).hasContent("6");
    }

    @Test
    @Tag("slow")
    void finalizingNeedsEveryNodeAndThenLocksTheReleasedVersionOut() throws Exception {
        String released = System.getenv("TERN_RELEASED");
        assumeTrue(released != null, "needs TERN_RELEASED; see tests/checker/build-released");
        List<String> releasedTern = ChildJvm.command("256m", released + "/lib/*", Main.class.getName());
        List<Integer> ports = NodePorts.find(3);
        List<String> third = arguments(ports, 2);
        List<TestNode> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < 2; i++) {
                nodes.add(new TestNode.InProcess(arguments(ports, i, "--set", "feature.level=2"), () -> false));
            }
            nodes.add(new TestNode.Forked(releasedTern, third, folder.resolve("released.log")));
            for (TestNode node : nodes) {
                node.awaitReady();
            }
            var tern = new ServerCommands("127.0.0.1:" + ports.get(0));
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> tern.succeed("pub orders --body before"));
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> {
                int unused = tern.alone(
                        "cluster", "transfer", "127.0.0.1:" + ports.get(2), "--node", "127.0.0.1:" + ports.get(0));
                tern.fail("upgrade finalize");
                assertThat(tern.err()).contains("upgrade every node first", ports.get(2) + " runs 0.1");
            });
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> {
                int unused = tern.alone(
                        "cluster", "transfer", "127.0.0.1:" + ports.get(0), "--node", "127.0.0.1:" + ports.get(0));
                tern.fail("upgrade finalize");
                assertThat(tern.err()).contains(ports.get(2) + " runs an earlier version");
            });

            nodes.get(2).stop();
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> {
                tern.fail("upgrade finalize");
                assertThat(tern.err()).contains(ports.get(2) + " does not respond");
            });

            nodes.set(2, new TestNode.InProcess(third, () -> false));
            nodes.get(2).awaitReady();
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> tern.succeed("upgrade finalize"));
            await().atMost(TestNode.TIMEOUT)
                    .untilAsserted(() -> assertThat(folder.resolve("n2/format")).hasContent("6"));
            await().atMost(TestNode.TIMEOUT).untilAsserted(() -> tern.succeed("list orders --json"));
            assertThat(tern.out()).contains("before");

            nodes.get(2).stop();
            nodes.set(2, new TestNode.Forked(releasedTern, third, folder.resolve("locked-out.log")));
            assertThat(nodes.get(2).awaitFailure()).contains("has format 6", "Nothing was changed");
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
