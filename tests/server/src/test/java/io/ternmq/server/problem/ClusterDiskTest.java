package io.ternmq.server.problem;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TernMQ;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.Programs;
import io.ternmq.server.ServerFixture;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three nodes in one process on a {@link HangingDisk}, which records the calls of their event loops. */
@Tag("soak")
class ClusterDiskTest {
    /** Takes the nodes' directory and addresses, writes a line once there is a leader, and ends with its input. */
    static final class Nodes {
        private Nodes() {}

        public static void main(String[] args) throws IOException {
            try {
                List<CompletableFuture<ClusteredServer>> starting = Stream.of(args[1].split(",", -1))
                        .map(address -> Integer.parseInt(address.substring(address.indexOf(':') + 1)))
                        .map(port -> CompletableFuture.supplyAsync(
                                () -> start(Path.of(args[0], "n" + port), port, args[1]),
                                work -> new Thread(work).start()))
                        .toList();
                Clusters.awaitLeaders(
                        starting.stream().map(CompletableFuture::join).toList());
                System.out.println("started");
                System.in.readAllBytes();
            } catch (RuntimeException failure) {
                System.err.println(failure);
            } finally {
                Runtime.getRuntime().halt(0);
            }
        }

        private static ClusteredServer start(Path data, int port, String nodes) {
            try {
                return ClusteredServer.start(ServerFixture.settings(
                        data,
                        "broker.port=" + port,
                        "grpc.port=" + (port - 1),
                        "http.port=" + (port - 3),
                        "mqtt.port=" + (port - 4),
                        "kafka.port=" + (port - 5),
                        "cluster.election-timeout=8s",
                        "cluster.nodes=" + nodes));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void noEventLoopOfALeaderOrAFollowerTouchesTheDisk(@TempDir Path folder) throws Exception {
        Programs.assumeInstalled("gcc");
        Path data = folder.toRealPath().resolve("data");
        var disk = new HangingDisk(folder.resolve("control"), data);
        List<Integer> ports = NodePorts.find(3);
        String nodes = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        Path log = folder.resolve("nodes.log");
        Process cluster = new ProcessBuilder(disk.around(
                        ChildJvm.command("512m", ChildJvm.CLASS_PATH, Nodes.class.getName(), data.toString(), nodes)))
                .redirectError(log.toFile())
                .start();
        try {
            String line = new BufferedReader(new InputStreamReader(cluster.getInputStream(), US_ASCII)).readLine();
            assertThat(line).as(Files.readString(log)).isNotNull();
            for (int port : ports) {
                try (TernMQ mq = PatientClient.open("tern://127.0.0.1:" + port)) {
                    var http = new HttpApi(port - 3, "");
                    new PacedClients(mq, http, port - 5, port - 4, port - 1).sendAndReceive("through" + port);
                    for (String path : List.of("health", "problems", "server", "/metrics", "/health/ready")) {
                        assertThat(http.text("GET", path, "")).isNotEmpty();
                    }
                    assertThat(mq.admin().health()).isNotNull();
                }
            }
            assertThat(disk.callsOfEventLoops()).isEmpty();
        } finally {
            cluster.destroyForcibly().waitFor();
        }
    }
}
