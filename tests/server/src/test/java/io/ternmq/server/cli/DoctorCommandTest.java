package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class DoctorCommandTest {
    @TempDir
    private Path folder;

    @Test
    void checksAServerAndWritesABundleWithoutSecretsOrBodies() throws Exception {
        PemFiles pem = PemFiles.make(folder, "localhost", System.currentTimeMillis());
        Path admin = folder.resolve("admin.credentials");
        Path operator = folder.resolve("operator.credentials");
        Path bundle = folder.resolve("support.zip");
        try (var server = ServerFixture.start(
                folder.resolve("data"), "tls.certificate=" + pem.certificate(), "tls.key=" + pem.key())) {
            var tern = new ServerCommands(server.address());
            tern.succeed("pub orders --body confidential-body");
            tern.succeed("pub reminders --delay 1h --body later");
            tern.succeed("user create admin --role admin --save " + admin);
            tern.succeed("user create otto --role operator --save " + operator + " --credentials " + admin);
            LoggerFactory.getLogger("driver").warn("Cannot reach jdbc:postgresql://db/shop?password=hunter2");

            tern.fail("doctor");
            assertThat(tern.out()).contains("no login");
            tern.succeed("doctor --credentials " + operator);
            assertThat(tern.out())
                    .containsPattern("ok +health +up")
                    .containsPattern("disk +.* free in " + folder.resolve("data"))
                    .containsPattern("fsync .*median")
                    .containsPattern("files +\\d+ of \\d+ open")
                    .containsPattern("heap +[1-9]\\d* MiB of")
                    .containsPattern("certificate +tls.certificate .* expires on")
                    .containsPattern("ok +address +the advertised address 127.0.0.1:\\d+ is reachable")
                    .containsPattern("ok +clock")
                    .containsPattern("ok +storage +0 MiB can be freed; messages take")
                    .containsPattern("ok +storage +the largest topics: .*orders")
                    .containsPattern("ok +storage +the topics with the most timers: reminders 1")
                    .containsPattern("ok +groups")
                    .containsPattern("warn +backup +no backup has been taken yet");
            tern.succeed("backup " + folder.resolve("backups") + " --credentials " + admin);
            tern.succeed("doctor --credentials " + operator);
            assertThat(tern.out()).containsPattern("ok +backup +the last is from");
            tern.fail("doctor --bundle " + folder.resolve("denied.zip") + " --credentials " + operator);
            assertThat(read(folder.resolve("denied.zip"))).doesNotContainKey("server/server.log");

            tern.succeed("settings set logging.level debug --credentials " + admin);
            LoggerFactory.getLogger("io.grpc.netty.NettyServerHandler").debug("INBOUND DATA: confidential-body");
            LoggerFactory.getLogger("io.ternmq.server").debug("a detail");
            tern.succeed("doctor --bundle " + bundle + " --credentials " + admin);
            tern.succeed("settings reset logging.level --credentials " + admin);
            tern.misuse("doctor --bundle " + bundle + " --credentials " + admin);
            tern.succeed("audit --credentials " + admin);
            assertThat(tern.out()).contains("server bundle");
        }
        Map<String, String> files = read(bundle);
        assertThat(files.get("doctor.txt")).contains("fsync");
        assertThat(files.get("metrics/broker-a.txt")).contains("rocketmq_messages_in_total{");
        assertThat(files.get("server/server.log")).contains("jdbc:postgresql://db/shop?password=***", "a detail");
        assertThat(files.get("server/settings.properties"))
                .contains("tls.key=" + pem.key(), "flush.mode=sync", "# live\nlogging.level=debug");
        assertThat(files.get("server/threads.txt")).contains("\"tern-io");
        String secret = Files.readString(admin).replaceAll("(?s).*secret=(\\S+).*", "$1");
        assertThat(String.join("\n", files.values())).doesNotContain("confidential-body", "hunter2", secret, "PRIVATE");
        try (Stream<Path> left = Files.list(folder.resolve("data"))) {
            assertThat(left).noneMatch(file -> file.toString().endsWith(".tmp"));
        }
    }

    @Test
    void namesAnAdvertisedAddressThatClientsCannotReach() {
        try (var server = ServerFixture.start(folder, "server.advertise=127.0.0.2")) {
            var tern = new ServerCommands(server.address());
            tern.fail("doctor");
            assertThat(tern.out()).contains("127.0.0.2", "is unreachable from this machine", "set server.advertise");
        }
    }

    @Test
    @Tag("soak")
    void checksEveryNodeOfAClusterAndNamesTheOneThatIsDown() throws Exception {
        List<Integer> ports = NodePorts.find(3);
        List<ClusteredServer> nodes = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> start(port, ports), work -> new Thread(work).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        try {
            Clusters.awaitLeaders(nodes);
            var tern = new ServerCommands("127.0.0.1:" + ports.get(0));
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> tern.succeed("doctor"));
            Path bundle = folder.resolve("support.zip");
            tern.succeed("doctor --bundle " + bundle);
            for (int port : ports) {
                assertThat(tern.out()).containsPattern("127.0.0.1:" + port + ": .* free in .*n" + port);
                assertThat(read(bundle).get("127.0.0.1_" + port + "/settings.properties"))
                        .contains("broker.port=" + port);
            }
            assertThat(tern.out()).contains("loses its quorum with zone zone-0, which has 2 of its 3 replicas");
            tern.succeed("cluster status");
            assertThat(tern.out()).contains("ZONE").containsPattern(ports.get(1) + " .* zone-1");
            tern.succeed("cluster set-replicas 3");
            assertThat(tern.out()).contains("each shard gets 3 replicas");

            nodes.get(2).close();
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                tern.fail("doctor");
                assertThat(tern.out())
                        .containsPattern("fail +node .*127.0.0.1:" + ports.get(2) + " .*\\s+-> restart")
                        .containsPattern("fsync +127.0.0.1:" + ports.get(1));
            });
        } finally {
            nodes.forEach(ClusteredServer::close);
        }
    }

    @Test
    void nothingTouchesTheDirectoryOfANewerVersion() throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.writeString(data.resolve("format"), "8\n");
        String reason = "has feature level 9 (expected: at most 8; it was written by a newer TernMQ)";
        var tern = new CommandRun();

        assertThat(tern.run("server", "--data", data.toString())).isEqualTo(ExitStatus.FAILED);
        assertThat(tern.err()).contains(reason);
        assertThat(tern.run("server", "--data", data.toString(), "--cluster", "127.0.0.1:10911"))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(tern.err()).contains(reason);
        assertThatThrownBy(() -> TernMQ.open("file:" + data)).hasMessageContaining(reason);
        assertThat(tern.run("doctor", "--data", data.toString())).isEqualTo(ExitStatus.FAILED);
        assertThat(tern.out()).contains(reason);
        try (Stream<Path> files = Files.list(data)) {
            assertThat(files).containsExactly(data.resolve("format"));
        }

        Files.writeString(data.resolve("format"), "1\n");
        assertThat(tern.run("doctor", "--data", data.toString(), "--json")).isEqualTo(ExitStatus.OK);
        assertThat(tern.out()).startsWith("[{\"level\":").contains("\"check\":\"fsync\"");
    }

    private ClusteredServer start(int port, List<Integer> ports) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "node.zone=zone-" + ports.indexOf(port) % 2,
                    "broker.port=" + port,
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "http.enabled=false",
                    "cluster.election-timeout=5s",
                    "cluster.nodes="
                            + ports.stream().map(one -> "127.0.0.1:" + one).collect(Collectors.joining(","))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> read(Path bundle) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (var zip = new ZipFile(bundle.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                files.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
