package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT with mosquitto's clients, on a server that is a process of its own, and on one with users. */
@SuppressWarnings("try") // servers only have to be open
class MqttTest {
    private static final int NAMES = 12;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    private Path folder;

    private final List<Process> processes = new ArrayList<>();
    private int files;

    @BeforeAll
    static void needsMosquitto() {
        Programs.assumeInstalled("mosquitto_pub");
    }

    @AfterEach
    void end() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void aSessionAndRetainedMessagesOutliveAKilledServer() throws Exception {
        String port = Integer.toString(NodePorts.find(1).get(0));
        Process server = server(port);
        run("mosquitto_sub", "-p", port, "-i", "away", "-c", "-q", "2", "-t", "jobs/+", "-E");
        for (int i = 0; i < 3; i++) {
            run("mosquitto_pub", "-p", port, "-t", "jobs/" + i, "-m", "job " + i, "-q", Integer.toString(i));
        }
        run("mosquitto_pub", "-p", port, "-t", "home/light", "-m", "on", "-q", "1", "-r");
        server.destroyForcibly();
        assertThat(server.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        server(port);
        assertThat(run("mosquitto_sub", "-p", port, "-i", "away", "-c", "-q", "2", "-t", "jobs/+", "-v", "-C", "2"))
                .contains("jobs/1 job 1\n", "jobs/2 job 2\n");
        assertThat(run("mosquitto_sub", "-p", port, "-V", "5", "-t", "home/+", "-F", "%t %r %p", "-C", "1"))
                .isEqualTo("home/light 1 on\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void sessionsRetainedMessagesAndGroupsSpanAllShards(int shards) throws Exception {
        int base = NodePorts.find(1).get(0);
        var api = new HttpApi(base - 3, "");
        String port = Integer.toString(NodePorts.find(1).get(0));
        List<String> sent =
                IntStream.range(0, NAMES).mapToObj(i -> "jobs/" + i + " job").toList();
        String count = Integer.toString(NAMES);
        try (var _ = sharded(shards, base, port)) {
            run("mosquitto_sub", "-p", port, "-i", "away", "-c", "-q", "2", "-t", "jobs/+", "-E");
            run("mosquitto_pub", "-p", port, "-q", "1", "-t", "jobs", "-m", "creates the topic");
            run("mosquitto_sub", "-p", port, "-q", "1", "-t", "$share/workers/jobs/+", "-E");
            publishToEachName(port, "job");
            assertThat(api.get("topics/jobs/messages?limit=100").findValuesAsText("broker").stream()
                            .distinct())
                    .as("named only if there are several")
                    .hasSize(shards == 1 ? 0 : shards);
        }
        try (var _ = sharded(shards, base, port)) {
            assertThat(lines(
                            "mosquitto_sub",
                            "-p",
                            port,
                            "-i",
                            "away",
                            "-c",
                            "-q",
                            "2",
                            "-t",
                            "none",
                            "-v",
                            "-C",
                            count))
                    .as("queued for the session")
                    .containsExactlyInAnyOrderElementsOf(sent);
            assertThat(lines("mosquitto_sub", "-p", port, "-t", "jobs/+", "-v", "-C", count))
                    .as("retained")
                    .containsExactlyInAnyOrderElementsOf(sent);
            String[] member = {"mosquitto_sub", "-p", port, "-q", "1", "-t", "$share/workers/jobs/+", "-v"};
            Path shared = folder.resolve("shared");
            Process sharing = start(shared, member);
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(Files.readAllLines(shared)).containsExactlyInAnyOrderElementsOf(sent));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(api.get("groups/workers%7Cjobs%7C%252B")
                                    .path("lagMessages")
                                    .asLong(-1))
                            .isZero());
            await().atMost(PATIENCE)
                    .until(() -> !api.get("groups/TERN_MQTT").get("topics").isEmpty());
            assertThat(api.get("groups/TERN_MQTT").findValuesAsText("broker"))
                    .as("the other shards are read by log position, not by offset")
                    .doesNotContain("broker-a-shard-1");
            sharing.destroyForcibly();
        }
    }

    @Test
    void delayedMessagesOfAllShardsReachAnMqtt31Client() throws Exception {
        String port = Integer.toString(NodePorts.find(1).get(0));
        try (var _ = sharded(3, NodePorts.find(1).get(0), port)) {
            List<String> subscriber =
                    List.of("mosquitto_sub", "-p", port, "-V", "mqttv31", "-i", "old", "-c", "-q", "2", "-t", "jobs/+");
            run(Stream.concat(subscriber.stream(), Stream.of("-E")).toArray(String[]::new));
            for (int i = 0; i < NAMES; i++) {
                run(
                        "mosquitto_pub",
                        "-p",
                        port,
                        "-i",
                        "from",
                        "-c",
                        "-q",
                        "2",
                        "-t",
                        "$delayed/1/jobs/" + i,
                        "-m",
                        "late");
            }
            assertThat(lines(Stream.concat(subscriber.stream(), Stream.of("-v", "-C", Integer.toString(NAMES)))
                            .toArray(String[]::new)))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, NAMES)
                            .mapToObj(i -> "jobs/" + i + " late")
                            .toList());
        }
    }

    /** Other shards copy a deletion later, and must not delete what was published after it. */
    @Test
    void aDeletedTopicKeepsWhatIsPublishedAfterwards() throws Exception {
        int base = NodePorts.find(1).get(0);
        String port = Integer.toString(NodePorts.find(1).get(0));
        try (var fixture = sharded(3, base, port)) {
            publishToEachName(port, "old");
            new HttpApi(base - 3, "").text("DELETE", "topics/jobs", "");
            publishToEachName(port, "new");
            assertThat(lines("mosquitto_sub", "-p", port, "-t", "jobs/+", "-C", Integer.toString(NAMES)))
                    .hasSize(NAMES)
                    .containsOnly("new");
        }
    }

    private ServerFixture sharded(int shards, int brokerPort, String mqttPort) {
        return ServerFixture.start(
                folder.resolve("data"),
                "server.shards=" + shards,
                "broker.port=" + brokerPort,
                "grpc.enabled=false",
                "http.port=" + (brokerPort - 3),
                "mqtt.port=" + mqttPort);
    }

    private void publishToEachName(String port, String body) throws Exception {
        for (int i = 0; i < NAMES; i++) {
            assertThat(run(
                            "mosquitto_pub",
                            "-p",
                            port,
                            "-i",
                            "from",
                            "-c",
                            "-q",
                            "2",
                            "-r",
                            "-t",
                            "jobs/" + i,
                            "-m",
                            body))
                    .isEmpty();
        }
    }

    private List<String> lines(String... command) throws Exception {
        return run(command).lines().toList();
    }

    @Test
    void rejectsMissingAndWrongCredentials() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"), "access=required")) {
            String port = fixture.server().mqttPorts().get(0).toString();
            assertThat(run("mosquitto_pub", "-p", port, "-t", "a/b", "-m", "x", "-q", "1"))
                    .containsIgnoringCase("connection refused: bad user name or password");
            assertThat(run("mosquitto_pub", "-p", port, "-u", "admin", "-P", "wrong", "-t", "a/b", "-m", "x"))
                    .containsIgnoringCase("connection refused: bad user name or password");
        }
    }

    private Process server(String port) throws IOException {
        Path out = folder.resolve("out" + files++);
        Process server = start(
                out,
                ChildJvm.tern(
                                "server",
                                "--data",
                                folder.resolve("data").toString(),
                                "--set",
                                "nameserver.port=0",
                                "--set",
                                "broker.port=0",
                                "--set",
                                "grpc.enabled=false",
                                "--set",
                                "http.enabled=false",
                                "--set",
                                "kafka.port=0",
                                "--set",
                                "mqtt.port=" + port)
                        .toArray(String[]::new));
        await().atMost(PATIENCE).until(() -> Files.readString(out).contains("recovery"));
        return server;
    }

    /** @return what it said */
    private String run(String... command) throws Exception {
        Path out = folder.resolve("out" + files++);
        assertThat(start(out, command).waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return Files.readString(out);
    }

    private Process start(Path out, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        processes.add(process);
        return process;
    }
}
