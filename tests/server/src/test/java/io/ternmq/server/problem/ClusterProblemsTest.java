package io.ternmq.server.problem;

import static io.ternmq.admin.problem.ProblemKind.CLOCK_SKEW;
import static io.ternmq.admin.problem.ProblemKind.DISK_FULL;
import static io.ternmq.admin.problem.ProblemKind.MIXED_VERSIONS;
import static io.ternmq.admin.problem.ProblemKind.NODE_BEHIND;
import static io.ternmq.admin.problem.ProblemKind.NODE_DOWN;
import static io.ternmq.admin.problem.ProblemKind.NO_LEADER;
import static io.ternmq.admin.problem.ProblemKind.OPEN_NODE_PORT;
import static io.ternmq.admin.problem.ProblemKind.PROXY_FAILING;
import static io.ternmq.admin.problem.ProblemKind.ZONE_RISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.LastRelease;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.cli.Main;
import io.ternmq.server.cli.TestNode;
import io.ternmq.server.problem.ProblemViews.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, each a process on the real clock. The last one has a small disk. */
@Tag("soak")
class ClusterProblemsTest {
    private static final int HTTP_PORT_ABOVE = 5;
    private static final List<String> CLOCK_AHEAD = List.of(
            "env",
            "LD_PRELOAD=" + System.getenv().getOrDefault("FAKETIME_LIBRARY", "/usr/$LIB/faketime/libfaketime.so.1"),
            "FAKETIME=+5s",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0");

    private final TestNode.Forked[] nodes = new TestNode.Forked[3];
    private List<Integer> ports;
    private SmallDisk disk;
    private Webhook webhook;

    @TempDir
    private Path folder;

    @BeforeEach
    void prepare() throws IOException {
        ports = NodePorts.find(3);
        webhook = new Webhook();
        disk = new SmallDisk(folder.resolve("disk"));
    }

    @AfterEach
    void stop() throws Exception {
        webhook.close();
        if (disk != null) {
            for (TestNode node : nodes) {
                if (node != null) {
                    node.kill();
                }
            }
            disk.close();
        }
    }

    @Test
    void theProblemsOfOneFollowerShowOnTheOtherNodes() throws Exception {
        start(0, tern(), "node.zone=a");
        start(1, tern(), "node.zone=b");
        start(
                2,
                Stream.concat(CLOCK_AHEAD.stream(), tern().stream()).toList(),
                "node.zone=a",
                "access=off",
                "cluster.secret-file="
                        + Files.writeString(folder.resolve("secret"), "c2VjcmV0IG9mIHRoZSBub2RlcyBvZiB0aGlzIHRlc3Q="),
                "cluster.tls-mode=allowed",
                "server.host=0.0.0.0",
                "server.advertise=127.0.0.1");
        awaitLeader(0);
        ProblemViews ofLeader = views(0).notifying(webhook);
        disk.leaveFree(8);

        for (ProblemViews views : List.of(views(1), ofLeader)) {
            assertThat(views.awaitBegin(DISK_FULL, CLOCK_SKEW, ZONE_RISK, OPEN_NODE_PORT))
                    .map(Entry::of)
                    .map(problem -> problem.kind() + " " + problem.node())
                    .containsExactlyInAnyOrder(
                            "disk-full " + address(2), "clock-skew ", "zone-risk ", "open-node-port " + address(2));
        }

        disk.makeRoom();
        nodes[2].stop();
        start(2, tern(), "node.zone=c");
        for (ProblemViews views : List.of(views(1), ofLeader)) {
            views.awaitEnd(DISK_FULL, CLOCK_SKEW, ZONE_RISK, OPEN_NODE_PORT);
        }
    }

    @Test
    void theLeaderNamesTheFollowerWhoseDiskLimitsTheQuorum() throws Exception {
        startAll(tern());
        nodes[1].kill();
        disk.leaveFree(24);

        patiently()
                .untilAsserted(() -> assertThat(
                                views(0).http().json("GET", "problems", "").path("items"))
                        .filteredOn(problem -> Entry.of(problem).kind().startsWith("disk-"))
                        .allMatch(problem -> Entry.of(problem).node().equals(address(2)))
                        .anyMatch(problem -> problem.toString().contains("on " + address(2) + ", a follower")));
    }

    @Test
    void aFollowerCannotPassItsClientsOnToTheLeader() throws Exception {
        int mqttPort = FreePorts.take();
        start(0, tern());
        start(1, tern(), "mqtt.enabled=true", "mqtt.port=" + mqttPort);
        start(2, tern());
        awaitLeader(0);
        ProblemViews views = views(0);

        patiently().until(() -> {
            try (var device = new Socket(InetAddress.getLoopbackAddress(), mqttPort)) {
                return device.getInputStream().read() < 0
                        && views.http().text("GET", "health", "").contains(PROXY_FAILING.code());
            }
        });
        assertThat(views.awaitBegin(PROXY_FAILING))
                .map(problem -> Entry.of(problem).node())
                .containsExactly(address(1));

        awaitLeader(1);
        views.awaitEnd(PROXY_FAILING);
    }

    @Test
    void aFollowerWithAHungDiskFallsBehind() throws Exception {
        var fsync = new FaultyFsync(folder.resolve("fsync"));
        startAll(fsync.around(tern()));
        ProblemViews views = views(0).notifying(webhook);
        try (TernMQ mq = PatientClient.open("tern://" + address(0))) {
            fsync.hang();
            for (int i = 0; i < 1_100; i++) {
                mq.send(Message.to("orders").body("42"));
            }
        }
        assertThat(views.awaitBegin(NODE_BEHIND))
                .map(problem -> Entry.of(problem).subject())
                .containsExactly(address(2));

        fsync.repair();
        views.awaitEnd(NODE_BEHIND);
    }

    @Test
    void aNodeFailsAndThenTheQuorumIsLost() throws Exception {
        startAll(tern());
        ProblemViews ofLeader = views(0).notifying(webhook);
        ProblemViews survivor = views(1);
        nodes[2].kill();
        for (ProblemViews views : List.of(survivor, ofLeader)) {
            assertThat(views.awaitBegin(NODE_DOWN))
                    .map(problem -> Entry.of(problem).subject())
                    .containsExactly(address(2));
        }

        nodes[0].kill();
        webhook.awaitFiring(List.of(
                new Entry(NO_LEADER.code(), "critical", address(1), "broker-a"),
                new Entry(NODE_DOWN.code(), "critical", "", address(0))));
        HttpResponse<String> health = survivor.http().send("GET", "health", "");
        assertThat(health.statusCode()).isEqualTo(503);
        assertThat(health.body())
                .contains("\"kind\":\"no-leader\"", "\"kind\":\"node-down\"")
                .doesNotContain(address(0));
        await().until(() -> nodes[1].output().contains("Problem no-leader began"));
        assertThat(nodes[1].output())
                .contains(address(0) + " has been unreachable")
                .doesNotContain("rehearsal");
        var tern = new CommandRun();
        for (boolean overHttp : List.of(false, true)) {
            assertThat(survivor.run(tern, "health", overHttp)).isOne();
            assertThat(tern.out()).startsWith("down").contains("no leader");
        }
        assertThat(survivor.run(tern, "doctor", false)).isOne();
        assertThat(tern.out()).contains("without a leader");
        try (TernMQ mq = TernMQ.open("tern://" + address(1))) {
            assertThat(mq.admin().health().status()).isEqualTo(Health.Status.DOWN);
        }

        start(0, tern());
        start(2, tern());
        survivor.notifying(webhook).awaitEnd(NO_LEADER, NODE_DOWN);
    }

    @Test
    void aLeaderOfTheReleasedVersionIsReported() throws Exception {
        start(0, tern(), "feature.level=6");
        start(1, tern(), "feature.level=6");
        start(2, ChildJvm.command("256m", LastRelease.oldestSupportedDirectory() + "/lib/*", Main.class.getName()));
        awaitLeader(2);
        views(0).awaitBeginOverHttp(MIXED_VERSIONS); // the leader itself serves the broker port
        assertThat(views(0).http().text("GET", "problems", "")).doesNotContain("task-failed");
        for (String command : List.of("upgrade status", "upgrade finalize")) {
            assertThat(views(0).tern(command)).contains("level 8 needs a newer version on every node");
        }

        nodes[2].stop();
        start(2, tern());
        views(0).awaitEnd(MIXED_VERSIONS);
    }

    private static List<String> tern() {
        return ChildJvm.command("256m", ChildJvm.CLASS_PATH, Main.class.getName());
    }

    private void startAll(List<String> lastProgram) throws Exception {
        start(0, tern());
        start(1, tern());
        start(2, lastProgram);
        awaitLeader(0);
    }

    private void start(int node, List<String> program, String... settings) throws IOException {
        int port = ports.get(node);
        List<String> arguments = new ArrayList<>(List.of(
                "--data",
                (node == 2 ? disk.data() : folder.resolve("n" + node)).toString(),
                "--port",
                Integer.toString(port),
                "--cluster",
                ports.stream().map(each -> "127.0.0.1:" + each).collect(Collectors.joining(","))));
        Stream<String> common = Stream.of(
                "http.port=" + (port + HTTP_PORT_ABOVE),
                "access.key-file=" + folder.resolve("access.key"),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "kafka.enabled=false",
                "cluster.election-timeout=5s");
        Stream.of(common, Stream.of(SmallDisk.SETTINGS), Stream.of(settings))
                .flatMap(each -> each)
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        nodes[node] = new TestNode.Forked(program, arguments, folder.resolve(node + ".log"));
    }

    private void awaitLeader(int leader) throws Exception {
        for (TestNode node : nodes) {
            node.awaitReady();
        }
        var tern = new CommandRun();
        patiently()
                .untilAsserted(() -> assertThat(tern.run("cluster", "transfer", address(leader), "--node", address(0)))
                        .as(tern::err)
                        .isZero());
    }

    private static ConditionFactory patiently() {
        return await().pollInterval(Duration.ofSeconds(1)).atMost(TestNode.TIMEOUT);
    }

    /** A problem is logged by the node that finds it, so this view reads the logs of all nodes. */
    private ProblemViews views(int node) {
        return new ProblemViews(
                "tern://" + address(node),
                ports.get(node) + HTTP_PORT_ABOVE,
                () -> nodes[0].output() + nodes[1].output() + nodes[2].output());
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(node);
    }
}
