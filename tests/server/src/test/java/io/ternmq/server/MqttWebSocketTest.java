package io.ternmq.server;

import static io.ternmq.server.MqttOverWebSocket.BINARY;
import static io.ternmq.server.MqttOverWebSocket.packet;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.node.Node;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.tls.PemFiles;
import io.ternmq.tls.ServerIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** MQTT at /mqtt of the HTTP port: on one server, and on a follower of a cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("try") // clients are dropped early on purpose
@Tag("soak")
final class MqttWebSocketTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int MIB = 1 << 20;

    @TempDir
    private static Path folder;

    private static ServerFixture single;
    private static List<ClusteredServer> nodes = List.of();

    @BeforeAll
    static void start() throws IOException {
        single = ServerFixture.start(folder.resolve("single"), "mqtt.websocket-origins=http://localhost:5173");
        List<Integer> ports = NodePorts.find(3);
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        nodes = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> node(port, members), task -> new Thread(task).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        for (ClusteredServer node : nodes) {
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                // Closed after a rejection too, or the first test waits until the node's timeout closes it.
                try (var client = new MqttOverWebSocket(port(node))) {
                    client.connected("first");
                }
            });
        }
    }

    private static ClusteredServer node(int port, String members) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "mqtt.port=" + (port + 5),
                    "grpc.enabled=false",
                    "cluster.election-timeout=12s", // the nodes share a JVM, whose full GC can take seconds
                    "cluster.balance-delay=1h",
                    "cluster.nodes=" + members));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterAll
    static void stop() {
        single.close();
        nodes.forEach(ClusteredServer::close);
    }

    private static int port(ClusteredServer node) {
        return node.config().settings().get(ServerSetting.HTTP_PORTS).ports().get(0);
    }

    private static int singlePort() {
        return single.server().httpPorts().get(0);
    }

    private static List<ClusteredServer> nodes(boolean leads) {
        return nodes.stream()
                .filter(node -> node.ledShards().isEmpty() != leads)
                .toList();
    }

    static Stream<Named<Integer>> ports() {
        return Stream.of(
                Named.of("one server", singlePort()),
                Named.of("follower", port(nodes(false).get(0))));
    }

    @ParameterizedTest
    @MethodSource("ports")
    void theHandshakeSelectsTheSubprotocolMqtt(int port) throws Exception {
        try (var client = new MqttOverWebSocket(port);
                var other = new MqttOverWebSocket(port, "Sec-WebSocket-Protocol: chat")) {
            assertThat(client.response)
                    .startsWith("HTTP/1.1 101")
                    .containsIgnoringCase("Sec-WebSocket-Protocol: mqtt\r\n")
                    .contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="); // the example of RFC 6455
            assertThat(other.response).startsWith("HTTP/1.1 400");
        }
        assertThat(new HttpApi(port, "").send("GET", "/mqtt", "").body()).contains("426", "no WebSocket handshake");
    }

    @ParameterizedTest
    @MethodSource("ports")
    void packetsNeedNotAlignWithFrames(int port) throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.write(packet(0x10, "MQTT", 4, 2, 0, 0, "aligned"));
        bytes.write(packet(0x82, 0, 1, "align/#", 0));
        bytes.write(packet(0x30, "align/a", "hello".getBytes(UTF_8)));
        try (var client = new MqttOverWebSocket(port)) {
            byte[] all = bytes.toByteArray();
            client.frame(0x02, Arrays.copyOf(all, 1));
            client.frame(0x89, "ping".getBytes(UTF_8));
            client.frame(0x80, Arrays.copyOfRange(all, 1, 9));
            client.frame(BINARY, Arrays.copyOfRange(all, 9, all.length));
            client.expect(0x20);
            client.expect(0x90);
            assertThat(client.message()).endsWith("align/ahello");
            assertThat(client.pong).isEqualTo("ping");
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void aTextFrameClosesTheConnection(int port) throws IOException {
        try (var client = new MqttOverWebSocket(port).connected("text")) {
            client.frame(0x81, packet(0xC0));
            client.awaitEnd();
            assertThat(client.closeStatus).isEqualTo(1003);
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void aWillFollowsALostConnectionButNotADisconnect(int port) throws IOException {
        try (var witness = new MqttOverWebSocket(port).connected("witness").subscribed("wills/#", 0)) {
            for (String name : List.of("polite", "lost")) {
                try (var client = new MqttOverWebSocket(port)) {
                    assertThat(client.connect(name, 0x06, "wills/" + name, "gone"))
                            .isZero();
                    if (name.equals("polite")) {
                        client.send(0x30, "wills/last", new byte[20_000]);
                        client.send(0xE0);
                    }
                }
                assertThat(witness.message()).contains(name.equals("polite") ? "wills/last" : "wills/lost");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void aSubscriberThatReadsLateGetsAllLargeMessagesIntact(int port) {
        // On a busy machine, these messages can make a follower lag, and it then closes its connections.
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            publishThenReadLargeMessages(port);
            return true;
        });
    }

    private static void publishThenReadLargeMessages(int port) throws IOException {
        byte[] payload = new byte[3 * MIB];
        new Random(1).nextBytes(payload);
        try (var late = new MqttOverWebSocket(port).connected("late").subscribed("large/#", 1);
                var publisher = new MqttOverWebSocket(port).connected("large")) {
            for (int i = 0; i < 6; i++) {
                publisher.publish("large/a", payload, false);
            }
            for (int i = 0; i < 6; i++) {
                byte[] body = late.expect(0x30);
                assertThat(Arrays.equals(body, body.length - payload.length, body.length, payload, 0, payload.length))
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void anOversizedPacketIsRejectedAtItsHeader(int port) throws IOException {
        try (var client = new MqttOverWebSocket(port).connected("oversized")) {
            client.frame(BINARY, new byte[] {0x30, -1, -1, -1, 0x7F});
            client.awaitEnd();
            assertThat(client.closeStatus).isEqualTo(1000);
        }
    }

    @Test
    void aFollowerListsAndDeletesSessionsAndRetainedMessages() throws Exception {
        int port = port(nodes(false).get(0));
        var api = new HttpApi(port, "");
        try (var client = new MqttOverWebSocket(port).connected("listed")) {
            client.publish("listed/a", "on".getBytes(UTF_8), true);
            assertThat(api.text("GET", "mqtt/sessions?prefix=listed", "")).contains("\"connected\":true");
            assertThat(api.text("GET", "mqtt/retained", "")).contains("listed/a", "\"on\"");
            assertThat(api.text("GET", "/metrics", "")).containsPattern("ternmq_mqtt_retained_messages\\S* 1");
            assertThat(api.text("DELETE", "mqtt/retained?filter=%23", "")).contains("\"deleted\":1");
            api.text("DELETE", "mqtt/sessions?client=listed", "");
            client.awaitEnd();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:PORT, localhost:PORT, 101",
        "http://localhost:5173, localhost:PORT, 101",
        "http://localhost:5174, localhost:PORT, 403",
        "https://other.example, localhost:PORT, 403",
        "null, localhost:PORT, 403",
        "http://rebound.example:PORT, rebound.example:PORT, 403"
    })
    void withoutUsersOnlyTrustedPagesMayConnect(String origin, String host, int status) throws IOException {
        String port = Integer.toString(singlePort());
        try (var client = new MqttOverWebSocket(
                singlePort(), "Origin: " + origin.replace("PORT", port), "Host: " + host.replace("PORT", port))) {
            assertThat(client.response).startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void anUnlistedHostNameIsRejectedWithTheSettingToChange() throws IOException {
        try (var device = new MqttOverWebSocket(singlePort(), "Origin: http://broker:80", "Host: broker:80")) {
            assertThat(device.response).startsWith("HTTP/1.1 403");
            assertThat(device.problem()).contains("http.host-names");
        }
    }

    @Test
    void aCertificateLogsInUnlessAForeignPageUsesIt() throws Exception {
        PemFiles pem = PemFiles.make(folder, "localhost", SystemEpochClock.INSTANCE.time());
        try (var secured = ServerFixture.start(
                folder.resolve("secured"),
                "tls.certificate=" + pem.certificate(),
                "tls.key=" + pem.key(),
                "tls.client-authorities=" + pem.certificate())) {
            int port = secured.server().httpPorts().get(0);
            new HttpApi(port, "").text("PUT", "users/localhost", "{\"role\":\"admin\",\"secret\":\"the-long-secret\"}");
            String foreign = "Origin: https://other.example";
            try (var device = new MqttOverWebSocket(tls(pem, port));
                    var plain = new MqttOverWebSocket(port);
                    var page = new MqttOverWebSocket(tls(pem, port), foreign);
                    var pageWithPassword = new MqttOverWebSocket(tls(pem, port), foreign)) {
                device.connected("device").subscribed("secret/#", 0);
                assertThat(plain.connect("plain", 0x02)).isEqualTo(4);
                assertThat(page.connect("page", 0x02)).isEqualTo(4);
                assertThat(pageWithPassword.connect("page", 0xC2, "localhost", "the-long-secret"))
                        .isZero();
                pageWithPassword.publish("secret/a", new byte[100_000], false);
                assertThat(device.message()).hasSizeGreaterThan(100_000);
            }
        }
    }

    @Test
    void theCertificateOfAProxyLogsNoClientIn() throws Exception {
        PemFiles pem = PemFiles.make(folder, "localhost", SystemEpochClock.INSTANCE.time());
        try (var proxied = ServerFixture.start(
                folder.resolve("proxied"),
                "tls.certificate=" + pem.certificate(),
                "tls.key=" + pem.key(),
                "tls.client-authorities=" + pem.certificate(),
                "http.trusted-proxies=127.0.0.1")) {
            int port = proxied.server().httpPorts().get(0);
            new HttpApi(
                            port,
                            Files.readString(folder.resolve("proxied/http-token"))
                                    .strip())
                    .text("PUT", "users/localhost", "{\"role\":\"admin\",\"secret\":\"the-long-secret\"}");
            try (var stranger = new MqttOverWebSocket(tls(pem, port))) {
                assertThat(stranger.connect("stranger", 0x02)).isEqualTo(4);
            }
        }
    }

    private static Socket tls(PemFiles pem, int port) throws Exception {
        ServerIdentity identity = pem.tls(false).identity(0);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", identity.key(), new char[0], identity.chain().toArray(new Certificate[0]));
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context.getSocketFactory().createSocket("127.0.0.1", port);
    }

    @Test
    @Order(1)
    void aStalledClientHoldsLittleMemoryAndReleasesIt() throws IOException {
        ClusteredServer follower = nodes(false).get(0);
        Node node = follower.node();
        await().atMost(PATIENCE).until(() -> used(node, MemoryUse.CONNECTIONS) == 0);
        try (var stalled = new MqttOverWebSocket(port(follower))
                        .connected("stalled")
                        .subscribed("stall/#", 0);
                var publisher = new MqttOverWebSocket(port(nodes(true).get(0))).connected("filler")) {
            for (int i = 0; i < 16; i++) { // more than the sockets' buffers hold
                publisher.publish("stall/a", new byte[MIB], false);
            }
            await().atMost(PATIENCE).until(() -> used(node, MemoryUse.DELIVERIES) > 0);
            assertThat(used(node, MemoryUse.DELIVERIES)).isLessThanOrEqualTo(64 * 1024);
        }
        await().atMost(PATIENCE)
                .until(() -> Stream.of(MemoryUse.CONNECTIONS, MemoryUse.DELIVERIES, MemoryUse.REQUESTS)
                        .allMatch(use -> used(node, use) == 0));
    }

    private static long used(Node node, MemoryUse use) {
        return node.memory().budget().usedBytes(use);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void theNextLeaderPublishesOnlyTheWillOfAClientThatDoesNotReturn() throws Exception {
        ClusteredServer leader = nodes(true).get(0);
        int port = port(nodes(false).get(0));
        try (var watcher = new MqttOverWebSocket(port);
                var returns = new MqttOverWebSocket(port(leader));
                var gone = new MqttOverWebSocket(port)) {
            assertThat(watcher.connect("watcher", 0)).isZero();
            watcher.subscribed("wills", 1);
            assertThat(returns.connect("returns", 0x0E, "wills", "returns")).isZero();
            assertThat(gone.connect("stays-away", 0x0E, "wills", "gone")).isZero();
            var api = new HttpApi(port, "");
            await().atMost(PATIENCE).until(() -> {
                var _ = api.send("POST", "cluster/nodes/127.0.0.1:" + (port + 3) + "/lead", "");
                return leader.ledShards().isEmpty();
            });
            gone.awaitEnd();
        }
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(
                        () -> new MqttOverWebSocket(port).connected("returns").close());
        try (var watcher = new MqttOverWebSocket(port)) {
            assertThat(watcher.connect("watcher", 0)).isZero();
            assertThat(watcher.message()).endsWith("gone");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aSessionOutlivesALeaderChangeAndAWillItsNode() throws Exception {
        ClusteredServer leader = nodes(true).get(0);
        int port = port(nodes(false).get(0));
        try (var client = new MqttOverWebSocket(port)) {
            assertThat(client.connect("kept", 0)).isZero();
            client.subscribed("moves/#", 1);
            var api = new HttpApi(port, "");
            await().atMost(PATIENCE).until(() -> {
                var _ = api.send("POST", "cluster/nodes/127.0.0.1:" + (port + 3) + "/lead", "");
                return leader.ledShards().isEmpty();
            });
            client.awaitEnd();
        }
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() ->
                        new MqttOverWebSocket(port(leader)).connected("probe").close());
        try (var device = new MqttOverWebSocket(port(leader));
                var client = new MqttOverWebSocket(port)) {
            assertThat(device.connect("device", 0x0E, "moves/will", "gone")).isZero();
            device.publish("moves/a", "queued".getBytes(UTF_8), false);
            assertThat(client.connect("kept", 0)).isZero();
            assertThat(client.message()).endsWith("queued");
            leader.close();
            assertThat(client.message()).endsWith("gone");
        }
    }
}
