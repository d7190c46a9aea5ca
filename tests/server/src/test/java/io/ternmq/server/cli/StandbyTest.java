package io.ternmq.server.cli;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.ternmq.JobResult;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.backup.standby.StandbyDirectory;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import io.ternmq.shard.SiteFence;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StandbyTest {
    /** More than a server accepts, and than the sockets buffer. */
    private static final int LARGE_BYTES = 16 << 20;

    @TempDir
    private Path folder;

    private String[] continuous(String... more) {
        return Stream.concat(
                        Stream.of(
                                "backup.destination=" + folder.resolve("store"),
                                "backup.continuous=true",
                                "log.segment-size=2MiB"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private InProcessStandby standby(String name) throws IOException {
        return new InProcessStandby(folder.resolve(name), folder.resolve("store"), continuous());
    }

    /** Returns a time that is not after the message's entry. */
    private static Instant send(ServerFixture server, String body) {
        Instant before = Instant.now().minusMillis(1);
        new ServerCommands(server.address()).succeed("pub orders --body " + body);
        return before;
    }

    private static void awaitBody(InProcessStandby standby, ServerFixture server, String body) {
        var _ = send(server, body);
        Instant after = Instant.now().plusMillis(1);
        DocumentedCluster.patiently().until(() -> Instant.now().isAfter(after));
        new ServerCommands(server.address()).succeed("pub marks --body mark");
        standby.awaitDataOf(after);
    }

    private static List<String> bodies(ServerFixture server) {
        var tern = new ServerCommands(server.address());
        tern.succeed("list orders --json");
        return tern.bodies();
    }

    private static void assertFenced(ServerFixture server) throws IOException {
        var tern = new ServerCommands(server.address());
        DocumentedCluster.patiently()
                .atMost(Duration.ofSeconds(30))
                .until(() -> server.state().contains(SiteFence.KEY));
        assertThat(tern.alone("pub", "orders", "--body", "rejected", "--timeout", "1s", "--connect", server.address()))
                .isOne();
        assertThat(tern.err()).contains("fenced");
        assertThat(server.server().isReady()).isFalse();
        assertThat(exchange(server.server().httpPorts().get(0), "GET /health/ready HTTP/1.0\r\n\r\n"))
                .contains(" 503 ");
        DocumentedCluster.patiently()
                .untilAsserted(() -> assertThat(problems(server)).contains("site-fenced"));
    }

    private static String problems(ServerFixture server) throws IOException, InterruptedException {
        return new HttpApi(server.server().httpPorts().get(0), "").text("GET", "problems", "");
    }

    @Test
    void anOutageOfTheDestinationIsAProblemThatStopsNoSendAndEndsByItself() throws Exception {
        Path store = folder.resolve("store");
        try (var second = standby("b");
                var first = ServerFixture.start(folder.resolve("a"), continuous())) {
            awaitBody(second, first, "before");
            try (var unfit = new InProcessStandby(
                    folder.resolve("c"),
                    store,
                    continuous(
                            "server.shards=2",
                            "broker.port=" + NodePorts.find(1).get(0),
                            "grpc.enabled=false"))) {
                assertThatThrownBy(unfit::server).hasMessageContaining("server.shards: 2 (expected: 1");
            }
            Path away = Files.move(store, folder.resolve("away"));
            Files.createFile(store);

            DocumentedCluster.patiently()
                    .untilAsserted(() -> assertThat(problems(first)).contains("backup-behind"));
            var _ = send(first, "during");

            Files.delete(store);
            Files.move(away, store, REPLACE_EXISTING);
            awaitBody(second, first, "after");
            DocumentedCluster.patiently()
                    .untilAsserted(() -> assertThat(problems(first)).doesNotContain("backup-behind"));
            assertThat(second.promote(" --planned")).isTrue();
            assertThat(bodies(second.server())).containsExactlyInAnyOrder("before", "during", "after");
        }
    }

    @Test
    void aPlannedSwitchAndItsReturnLoseNothingAndCopyNoLog() throws Exception {
        try (var second = standby("b");
                var third = standby("c")) {
            try (var first = ServerFixture.start(folder.resolve("a"), continuous())) {
                awaitBody(second, first, "one");
                awaitBody(third, first, "two");
                new ServerCommands(first.address()).succeed("sub orders --group billing --from earliest --count 2");
                var _ = send(first, "three");
                try (TernMQ mq = TernMQ.at("tern://" + first.address()).open();
                        var audit = mq.receiver("audit", "orders")
                                .startAt(StartAt.EARLIEST)
                                .open()) {
                    Lease lease = audit.receive(1, Duration.ofMinutes(1)).get(0);

                    assertThat(second.promote(" --planned")).isTrue();
                    assertFenced(first);
                    assertThatThrownBy(lease::ack).hasMessageContaining("fenced");
                }
            }
            var tern = new ServerCommands(second.server().address());
            tern.succeed("sub orders --group billing --from earliest --count 1 --json");
            assertThat(tern.bodies()).containsExactly("three");
            awaitBody(third, second.server(), "four");

            Path segment = StandbyDirectory.list(folder.resolve("a/shard-0/log"), "0+\\..*|0+")
                    .get(0);
            Path link = Files.createLink(folder.resolve("link"), segment);
            try (var back = standby("a")) {
                awaitBody(back, second.server(), "five");
                assertThat(back.promote("")).isTrue();
                assertThat(Files.isSameFile(link, segment)).isTrue();
                assertFenced(second.server());
            }
            try (var restarted = standby("a")) {
                assertThat(bodies(restarted.server())).containsExactlyInAnyOrder("one", "two", "three", "four", "five");
            }
        }
    }

    @Test
    void aStopUploadsEverythingAndADiskThatWasRolledBackBeginsANewHistory() throws Exception {
        Path snapshot = folder.resolve("snapshot");
        try (var second = standby("b")) {
            try (var first = ServerFixture.start(folder.resolve("a"), continuous())) {
                awaitBody(second, first, "early");
            }
            try (Stream<Path> files = Files.walk(folder.resolve("a"))) {
                for (Path file : files.toList()) {
                    Files.copy(file, snapshot.resolve(folder.resolve("a").relativize(file)), COPY_ATTRIBUTES);
                }
            }
            try (var first = ServerFixture.start(folder.resolve("a"), continuous())) {
                var _ = send(first, "late"); // the server is still claiming its rounds when it is stopped
            }

            try (var rolledBack = ServerFixture.start(snapshot, continuous())) {
                var tern = new ServerCommands(rolledBack.address());
                DocumentedCluster.patiently().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                    assertThat(tern.alone(
                                    "backup", "list", folder.resolve("store").toString()))
                            .isZero();
                    assertThat(tern.out()).containsPattern("[0-9a-f]{16}-2-");
                });
            }
            assertThat(second.promote(" --force")).isFalse();
            assertThat(bodies(second.server())).containsExactlyInAnyOrder("early", "late");
        }
    }

    @Test
    void afterAFailoverTheOldSiteFencesItselfAndItsTailIsAppendedOnce() throws Exception {
        try (var second = standby("b")) {
            try (var first = ServerFixture.start(folder.resolve("a"), continuous())) {
                awaitBody(second, first, "kept");
            }
            try (var cutOff = ServerFixture.start(folder.resolve("a"));
                    TernMQ mq = TernMQ.open("tern://" + cutOff.address())) {
                var _ = send(cutOff, "lost");
                mq.send(Message.to("orders")
                        .body("later")
                        .delay(Duration.ofHours(1))
                        .replacing("job-1"));
            }
            assertThat(second.promote("")).isFalse();
            var _ = send(second.server(), "new");

            try (var returned = ServerFixture.start(folder.resolve("a"), continuous())) {
                assertThat(returned.state().contains(SiteFence.KEY)).isTrue();
            }
            try (var old = standby("a");
                    TernMQ mq = TernMQ.open("tern://" + second.server().address())) {
                awaitBody(old, second.server(), "newer");
                String tail = "tail --timeout 30s --connect " + second.server().address();
                assertThat(old.run(tail)).as(old.output()).isZero();
                assertThat(old.output()).contains("only the old site has: 2");
                assertThat(old.run(tail + " --append")).as(old.output()).isZero();
                assertThat(old.run(tail + " --append")).as(old.output()).isZero();
                assertThat(old.output()).contains("only the old site has: 0", "skipped 'orders'");
                assertThat(bodies(second.server())).containsExactlyInAnyOrder("kept", "new", "newer", "lost");
                assertThat(mq.cancel("orders", "job-1")).isEqualTo(JobResult.CANCELLED);

                // Retention deletes appended messages in the same way, for example once they are consumed.
                assertThat(mq.admin().purgeTopic("orders")).isEqualTo(4);
                assertThat(old.run(tail + " --append")).as(old.output()).isZero();
                assertThat(bodies(second.server())).isEmpty();
                assertThat(mq.cancel("orders", "job-1")).isNotEqualTo(JobResult.CANCELLED);
            }
        }
    }

    @Test
    void withoutAStoreAStandbyReadsTheSiteAndFencesItWhenItReturns() throws Exception {
        int port = NodePorts.find(1).get(0);
        String source = "tern://127.0.0.1:" + port;
        try (var second = new InProcessStandby(folder.resolve("b"), source)) {
            try (var first = ServerFixture.start(folder.resolve("a"), "broker.port=" + port)) {
                awaitBody(second, first, "one");
            }
            assertThat(second.run("promote --planned")).isOne();
            assertThat(second.promote("")).isFalse();
        }
        try (var restarted = new InProcessStandby(folder.resolve("b"), source);
                var returned = ServerFixture.start(folder.resolve("a"), "broker.port=" + port)) {
            assertFenced(returned);
            assertThat(bodies(restarted.server())).containsExactly("one");
        }
    }

    @Test
    void aClusterWithTwoShardsIsFencedAfterALeaderChangeAndLosesNothing() throws Exception {
        int port = NodePorts.find(1).get(0);
        try (var cluster = new DocumentedCluster(folder.resolve("cluster"), 2)) {
            for (String command :
                    DocumentedCluster.documented("## Start a cluster").subList(0, 3)) {
                cluster.start(
                        command + " --set backup.continuous=true --set backup.destination=" + folder.resolve("store"));
            }
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).awaitReady();
            }
            Instant begin = Instant.now();
            cluster.send(1);
            try (var second = new InProcessStandby(
                    folder.resolve("b"),
                    folder.resolve("store"),
                    continuous("broker.port=" + port, "grpc.enabled=false"))) {
                second.awaitDataOf(begin);
                cluster.transferTo(2);
                cluster.transferTo(3);
                cluster.send(1);

                assertThat(second.promote(" --planned")).isTrue();
                assertThat(bodies(second.server()))
                        .contains("order-0-end", "order-1-end", "order-2-end", "order-3-end");
                cluster.transferTo(1);
                for (String broker : List.of("broker-a", "broker-a-shard-1")) {
                    DocumentedCluster.patiently()
                            .untilAsserted(() -> assertThat(cluster.request(
                                                    1,
                                                    "POST",
                                                    "/api/v1/topics/orders/messages?broker=" + broker,
                                                    "late")
                                            .body())
                                    .contains("fenced"));
                }
                for (int node = 1; node <= 3; node++) {
                    cluster.stop(node);
                }
                try (var back = new InProcessStandby(
                        cluster.data(1),
                        "tern://127.0.0.1:" + port,
                        "broker.port=" + NodePorts.find(1).get(0),
                        "grpc.enabled=false")) {
                    awaitBody(back, second.server(), "way-back");
                    assertThat(StandbyDirectory.list(cluster.data(1), "diverged.*"))
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void aStandbyWithoutDataSaysWhatItIsAndCannotBePromoted() throws Exception {
        int port = NodePorts.find(1).get(0);
        Path data = folder.resolve("b");
        try (var standby = new InProcessStandby(
                data,
                folder.resolve("store"),
                "broker.port=" + port,
                "http.port=" + (port - 3),
                "grpc.port=" + (port - 1),
                "kafka.port=" + (port - 5),
                "mqtt.port=" + (port - 4))) {
            DocumentedCluster.patiently()
                    .until(() -> standby.run("status") == 1 && standby.output().contains("standby-behind"));
            assertThat(standby.run("promote --force")).isOne();
            assertThat(standby.output()).contains("no data yet");

            assertThat(exchange(port - 3, "GET /metrics HTTP/1.1\r\n\r\n"))
                    .contains("200", "ternmq_standby_problems 1");
            assertThat(exchange(port - 3, "GET /health/ready HTTP/1.1\r\n\r\n"))
                    .contains("503", "\"status\":\"down\"", "\"severity\":\"critical\"");
            assertThat(exchange(port - 3, "GET /api/v1/topics HTTP/1.1\r\n\r\n"))
                    .contains("503", "is a standby");
            assertThat(exchange(port - 4, "\u0010\r\0\4MQTT\5\2\0\0\0\0\0")).contains("is a standby");
            String large = "x".repeat(LARGE_BYTES);
            String post = "POST /api/v1/topics/orders/messages HTTP/1.1\r\n";
            for (String rest : List.of(
                    "Content-Length: " + LARGE_BYTES + "\r\n\r\n" + large,
                    "Content-Length: " + LARGE_BYTES + "\r\nExpect: 100-continue\r\n\r\n" + large,
                    "Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n".formatted(LARGE_BYTES, large),
                    "Tern-Key: " + large + "\r\n\r\n")) {
                assertThat(exchange(port - 3, post + rest))
                        .startsWith("HTTP/1.1 503")
                        .contains("is a standby");
            }
            assertThat(exchange(port - 4, "\u0010\r\0\4MQTT\5\2\0\0\0\0\0" + large))
                    .contains("is a standby");
            for (int bodyBytes : new int[] {100_000, LARGE_BYTES}) {
                assertThat(exchange(port, remotingSend(large.substring(0, bodyBytes))))
                        .contains("is a standby");
            }
            // ApiVersions 0 with the correlation id 9 gets BROKER_NOT_AVAILABLE.
            assertThat(exchange(port - 5, "\0\0\0\n\0\22\0\0\0\0\0\t\0\0")).isEqualTo("\0\0\0\n\0\0\0\t\0\b\0\0\0\0");
            ManagedChannel grpc = NettyChannelBuilder.forAddress(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port - 1))
                    .usePlaintext()
                    .build();
            try {
                assertThatThrownBy(() -> MessagingServiceGrpc.newBlockingStub(grpc)
                                .queryRoute(QueryRouteRequest.getDefaultInstance()))
                        .hasMessageContaining("UNAVAILABLE");
            } finally {
                grpc.shutdownNow();
            }
            var tern = new ServerCommands("");
            assertThat(tern.alone("pub", "orders", "--body", "x", "--timeout", "1s", "--connect", "127.0.0.1:" + port))
                    .isOne();
            assertThat(tern.err()).contains("is a standby");
            assertThatThrownBy(() -> ServerFixture.start(data)).hasMessageContaining("belongs to a standby");
        }
    }

    private static String remotingSend(String body) {
        String header = "{\"code\":310,\"opaque\":1,\"flag\":0}";
        byte[] lengths = ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(Integer.BYTES + header.length() + body.length())
                .putInt(header.length())
                .array();
        return new String(lengths, StandardCharsets.ISO_8859_1) + header + body;
    }

    @Test
    void aStandbyWithoutRoomForASendIsStalledAndFencesNothingUnlessItIsForced() throws Exception {
        long diskMib = Files.getFileStore(folder).getTotalSpace() >> 20;
        try (var second = new InProcessStandby(
                        folder.resolve("b"),
                        folder.resolve("store"),
                        continuous("log.reserve-size=" + diskMib + "MiB"));
                var first = ServerFixture.start(folder.resolve("a"), continuous())) {
            DocumentedCluster.patiently().untilAsserted(() -> {
                assertThat(second.run("status")).isOne();
                assertThat(second.output()).contains("stalled", "disk-full").doesNotContain("standby-behind");
            });
            for (String options : List.of(" --planned", "")) {
                assertThat(second.run("promote" + options)).isOne();
                assertThat(second.output()).contains("nothing has changed", "could accept no send");
            }
            var _ = send(first, "accepted");

            var _ = second.promote(" --force");
        }
    }

    private static String exchange(int port, String request) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
