package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonObject;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program as a process of its own: what it prints, and how it ends when it is told to. */
@Tag("soak")
class ProgramTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final List<Process> processes = new ArrayList<>();
    private final CommandRun tern = new CommandRun();

    @AfterEach
    void end() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void theServerSaysWhereItListensAndStopsCleanlyWhenTerminated() throws Exception {
        int port = NodePorts.find(1).get(0);
        String data = folder.resolve("data").toString();
        Process server = start("server", "--port", Integer.toString(port), "--data", data);
        await().atMost(PATIENCE).until(() -> out().contains("recovery"));
        assertThat(out())
                .contains("is ready", "clients   127.0.0.1:" + port)
                .contains("broker    127.0.0.1:" + port + " and " + (port - 2))
                .contains(data + ", flush.mode=sync", "recovery  0 bytes of the log read");
        String address = "127.0.0.1:" + port;
        assertThat(tern.run("pub", "T", "--body", "x", "--timeout", "30s", "--connect", address))
                .isEqualTo(ExitStatus.OK);
        server.destroy();
        assertThat(server.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).isEqualTo(ExitStatus.OK);
        // The server logs its advice, such as to take a backup, a moment after its start.
        assertThat(err().lines().filter(line -> !line.contains(" INFO problems: ")))
                .containsExactly("tern server: stopping");
        assertThat(tern.run("log", "dump", data)).isEqualTo(ExitStatus.OK);
        assertThat(tern.out()).contains("topic=T");
    }

    @Test
    void theServerReportsItsListenAddressesToPrograms() throws Exception {
        int port = NodePorts.find(1).get(0);
        String data = folder.resolve("data").toString();
        start("server", "--port", Integer.toString(port), "--data", data, "--json");
        await().atMost(PATIENCE).until(() -> out().endsWith("\n"));
        assertThat(out().lines()).hasSize(1);
        JsonObject said = JsonObject.read(out());
        assertThat(said.text("clients", "")).isEqualTo("127.0.0.1:" + port);
        assertThat(said.text("broker", "")).isEqualTo("127.0.0.1:" + port);
        assertThat(said.text("grpc", "")).isEqualTo("127.0.0.1:" + (port - 1));
        assertThat(said.text("data", "")).isEqualTo(data);
        assertThat(said.text("flushMode", "")).isEqualTo("sync");
        assertThat(said.object("recovery").number("damagedRecords", -1)).isZero();
    }

    @Test
    void aServerOverADatabaseSaysWhatIsOffAndHidesTheUrl() throws Exception {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("program");
        Process server = start(
                "server",
                "--store",
                url,
                "--port",
                "0",
                "--data",
                folder.resolve("data").toString());
        await().atMost(PATIENCE).until(() -> out().contains("retention"));
        assertThat(out())
                .contains(
                        "is ready",
                        "http://127.0.0.1:",
                        "off       RocketMQ (remoting and gRPC), Kafka and MQTT",
                        "jdbc:postgresql:...")
                .doesNotContain("user=");
        server.destroy();
        assertThat(server.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).isEqualTo(ExitStatus.OK);

        for (String unusable : List.of("jdbc:oracle:thin:shop/secret", "postgres://shop:secret@127.0.0.1")) {
            assertThat(tern.run("server", "--store", unusable)).isEqualTo(ExitStatus.USAGE);
            assertThat(tern.err()).contains("(expected: ").doesNotContain("secret");
        }
    }

    @Test
    void aServerOverADatabaseDeliversMoreThanItsHeapFromManyPartitions() throws Exception {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("large");
        int count = 48;
        try (TernMQ application = TernMQ.open(url)) {
            application.admin().putTopic("scans", count);
            String body = "x".repeat(3 << 20);
            for (int i = 0; i < count; i++) {
                application.send(Message.to("scans").body(body));
            }
        }
        List<String> command = new ArrayList<>(ChildJvm.tern(
                "server",
                "--store",
                url,
                "--port",
                "0",
                "--data",
                folder.resolve("data").toString()));
        command.add(1, "-XX:+ExitOnOutOfMemoryError");
        Process server = start(command);
        await().atMost(PATIENCE).until(() -> out().contains("retention"));
        String api = Pattern.compile("http://127\\.0\\.0\\.1:\\d+")
                        .matcher(out())
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group()
                + "/api/v1/";

        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Set<String> ids = new HashSet<>();
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(PATIENCE.multipliedBy(3))
                .until(() -> {
                    for (JsonNode message : post(client, api + "groups/archive/take?topic=scans&lease=1h&wait=1s")
                            .path("items")) {
                        ids.add(message.findValue("id").asText());
                        var _ = post(
                                client, api + "leases/" + message.get("lease").asText() + "/acknowledge");
                    }
                    return ids.size() == count;
                });

        assertThat(server.isAlive()).isTrue();
    }

    private static JsonNode post(HttpClient client, String url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return new ObjectMapper()
                .readTree(client.send(request, HttpResponse.BodyHandlers.ofString())
                        .body());
    }

    @Test
    void theServerNamesAPortThatIsTaken() throws Exception {
        try (var taken = new ServerSocket(NodePorts.find(1).get(0), 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            Process server = start("server", "--port", port, "--data", folder.toString());
            assertThat(server.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(server.exitValue()).isEqualTo(ExitStatus.FAILED);
            assertThat(err())
                    .startsWith("tern server: cannot listen on 127.0.0.1:" + port)
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void aConsumerThatIsInterruptedCommitsAndLeaves() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            String connect = fixture.address();
            tern.run("pub", "T", "--size", "10", "--count", "5", "--connect", connect);
            Process sub = start("sub", "T", "--group", "G", "--from", "earliest", "--connect", connect);
            await().atMost(PATIENCE).until(() -> out().lines().count() == 5);
            sub.destroy();
            assertThat(sub.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(sub.exitValue()).isEqualTo(ExitStatus.OK);
            assertThat(tern.run("group", "describe", "G", "--connect", connect)).isEqualTo(ExitStatus.OK);
            assertThat(tern.out()).contains("group G: 0 members, lag 0");
        }
    }

    @Test
    void aPipeTakesFromTheGroupWhatTheNextProgramReads() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            String connect = fixture.address();
            tern.run("topic", "create", "T", "--queues", "1", "--connect", connect);
            tern.run("pub", "T", "--size", "10", "--count", "200", "--connect", connect);
            Process pipe = shell(
                    "set -o pipefail; \"$@\" | head -3",
                    "sub",
                    "T",
                    "--group",
                    "G",
                    "--from",
                    "earliest",
                    "--connect",
                    connect);
            assertThat(pipe.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(out().lines()).hasSize(3);
            assertThat(pipe.exitValue()).isEqualTo(ExitStatus.OK);
            tern.run("group", "describe", "G", "--connect", connect);
            assertThat(tern.out()).contains("group G: 0 members, lag 197");
        }
    }

    @Test
    void aResultThatCannotBeWrittenFailsItsCommand() throws Exception {
        for (String command : List.of("version", "--help", "server --check")) {
            Process full = shell("\"$@\" >/dev/full", command.split(" ", -1));

            assertThat(full.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(full.exitValue()).as(command).isEqualTo(ExitStatus.FAILED);
            assertThat(err()).contains("cannot write to standard output");
        }
        Process closed = shell("exec 3> >(:); wait $!; \"$@\" >&3", "version");

        assertThat(closed.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(closed.exitValue()).isEqualTo(ExitStatus.FAILED);
    }

    /** The same happens when the reader of a pipe exits just before a write. */
    @Test
    void aMessageThatCannotBeWrittenIsNotConsumed() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            String connect = fixture.address();
            tern.run("pub", "T", "--size", "10", "--count", "5", "--connect", connect);

            Process sub = shell(
                    "\"$@\" >/dev/full",
                    "sub",
                    "T",
                    "--group",
                    "G",
                    "--from",
                    "earliest",
                    "--wait",
                    "50s",
                    "--connect",
                    connect);

            assertThat(sub.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            tern.run("group", "describe", "G", "--connect", connect);
            assertThat(tern.out()).contains("group G: 0 members, lag 5");
            assertThat(sub.exitValue()).isEqualTo(ExitStatus.FAILED);
            assertThat(err())
                    .startsWith("tern: cannot write to standard output")
                    .hasLineCount(1);
        }
    }

    @Test
    void aConsumerThatIsInterruptedBeforeItsCountFails() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            String connect = fixture.address();
            tern.run("pub", "T", "--body", "x", "--connect", connect);
            Process sub = start("sub", "T", "--group", "G", "--from", "earliest", "--count", "5", "--connect", connect);
            await().atMost(PATIENCE).until(() -> out().lines().count() == 1);
            sub.destroy();
            assertThat(sub.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(sub.exitValue()).isEqualTo(ExitStatus.FAILED);
            assertThat(err()).isEqualTo("tern sub: 1 messages until it was stopped (expected: 5)\n");
        }
    }

    @Test
    void aShellWithoutALocaleSendsWhatWasTyped() throws Exception {
        try (var fixture = ServerFixture.start(folder.resolve("data"))) {
            String connect = fixture.address();
            String typed =
                    "export LC_ALL=C; \"$@\" --key \"$(printf 'schl\\303\\274ssel')\" --body \"$(printf 'caf\\351')\"";
            Process pub = shell(typed, "pub", "T", "--connect", connect);
            assertThat(pub.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(pub.exitValue()).as(err()).isEqualTo(ExitStatus.OK);
            tern.run("list", "T", "--json", "--connect", connect);
            assertThat(tern.json().text("keys", "")).isEqualTo("schlüssel");
            assertThat(tern.json().text("bodyBase64", "")).isEqualTo("Y2Fm6Q==");
        }
    }

    /** @param script runs the program as {@code "$@"} */
    private Process shell(String script, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", "-c", script, "bash"));
        command.addAll(ChildJvm.tern(arguments));
        return start(command);
    }

    private Process start(String... arguments) throws IOException {
        return start(ChildJvm.tern(arguments));
    }

    private Process start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private String out() throws IOException {
        return Files.readString(folder.resolve("out"));
    }

    /** Without what newer JVMs say about the libraries. */
    private String err() throws IOException {
        return Files.readString(folder.resolve("err"))
                .lines()
                .filter(line -> !line.startsWith("WARNING: ") && !line.isEmpty()) // of newer JVMs
                .map(line -> line + "\n")
                .reduce("", String::concat);
    }
}
