package io.ternmq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.agrona.concurrent.SystemEpochClock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fleet of Mosquitto's clients: behind one address, behind proxies, with certificates, and away for long. */
@SuppressWarnings("try") // servers only have to be open
class DevicesTest {
    private static final String SECRET = "the-long-secret";
    private static final String ADMIN = "{\"role\":\"admin\",\"secret\":\"" + SECRET + "\"}";
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private TernServer start(String... settings) {
        var fixture = ServerFixture.start(folder.resolve("data"), settings);
        open.add(fixture);
        return fixture.server();
    }

    private static HttpApi api(TernServer server) {
        return new HttpApi(server.httpPorts().get(0), "");
    }

    @Test
    void retiredDevicesDoNotLockOutOthers() throws Exception {
        TernServer server = start();
        int port = server.mqttPorts().get(0);
        api(server).text("PUT", "users/fleet", ADMIN);

        for (int i = 0; i < 150; i++) {
            assertRejected(port, "retired" + i, "an-old-secret");
        }
        for (int i = 0; i < 20; i++) {
            assertRejected(port, "fleet", "an-old-secret");
        }
        Mosquitto.pub(port, "-u", "fleet", "-P", SECRET, "-t", "a", "-n").success();
    }

    @Test
    void aGuessedSecretIsNotCheckedDuringTheBackoff() throws Exception {
        TernServer server = start();
        int port = server.mqttPorts().get(0);
        api(server).text("PUT", "users/fleet", ADMIN);

        for (int i = 0; i < 150; i++) {
            assertRejected(port, i < 148 ? "other" + i : "fleet", "guess" + i);
        }

        assertRejected(port, "fleet", SECRET);
    }

    private static void assertRejected(int port, String user, String password) throws IOException {
        try (var client = new MqttPackets(port, 60_000)) {
            client.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 0xC2, 0, 0, "device", user, password));
            assertThat(client.answer()).isEqualTo(new MqttPackets.Answer(MqttPackets.CONNACK, 4));
        }
    }

    @Test
    void aProxyHeaderFromAnUnlistedAddressIsRejected() throws Exception {
        TernServer server = start("connection.proxy-protocol-from=127.0.0.9");

        try (var client = new MqttPackets(server.mqttPorts().get(0), 60_000)) {
            client.send("PROXY TCP4 192.0.2.1 127.0.0.1 1 2\r\n".getBytes(UTF_8));
            assertThat(client.answer().type()).isZero();
        }
    }

    @Test
    void theLeaderSeesAClientsAddressThroughEveryNodeAndThroughHaproxy() throws Exception {
        String haproxy = Programs.assumeInstalled("haproxy");
        List<Integer> ports = NodePorts.find(3);
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        ports.stream()
                .map(port ->
                        CompletableFuture.runAsync(() -> startNode(port, members), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        var config =
                new StringBuilder("defaults\n mode tcp\n timeout connect 1m\n timeout client 5m\n timeout server 5m\n");
        for (int port : ports) {
            config.append("listen v1-%d\n bind 127.0.0.1:%d\n server node 127.0.0.1:%d source 127.0.0.9 send-proxy\n"
                    .formatted(port, port + 6, port + 5));
            config.append("listen v2-%d\n bind 127.0.0.1:%d\n server node 127.0.0.1:%d source 127.0.0.9 send-proxy-v2\n"
                    .formatted(port, port + 7, port - 3));
        }
        Process proxy = new ProcessBuilder(
                        haproxy,
                        "-db",
                        "-f",
                        Files.writeString(folder.resolve("haproxy.cfg"), config).toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start();
        open.add(proxy::destroyForcibly);
        var api = new HttpApi(ports.get(0) - 3, "");

        for (int port : ports) {
            for (int entry : List.of(port + 5, port + 6)) {
                Awaitility.await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                    try (Socket device = fromOtherAddress(entry)) {
                        device.getOutputStream()
                                .write(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 0, "device"));
                        assertThat(device.getInputStream().readNBytes(4)).containsExactly(MqttPackets.CONNACK, 2, 0, 0);
                        assertThat(api.get("mqtt/sessions").findValuesAsText("address"))
                                .containsExactly("127.0.0.7:" + device.getLocalPort());
                    }
                });
            }
            Awaitility.await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                Socket socket = fromOtherAddress(port + 7);
                try (var page = new MqttOverWebSocket(socket).connected("device")) {
                    assertThat(api.get("mqtt/sessions").findValuesAsText("address"))
                            .containsExactly("127.0.0.7:" + socket.getLocalPort());
                }
            });
        }
    }

    private static Socket fromOtherAddress(int port) throws IOException {
        var socket = new Socket(
                InetAddress.getLoopbackAddress(), port, InetAddress.getByAddress(new byte[] {127, 0, 0, 7}), 0);
        socket.setSoTimeout(30_000);
        return socket;
    }

    private void startNode(int port, String members) {
        try {
            open.add(ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "mqtt.port=" + (port + 5),
                    "grpc.enabled=false",
                    "access=off",
                    "connection.proxy-protocol-from=127.0.0.9",
                    "cluster.election-timeout=5s",
                    "cluster.balance-delay=1h",
                    "cluster.nodes=" + members)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void devicesUseCertificatesWithAnyCommonNameWhileTheConsoleNeedsNone() throws Exception {
        PemFiles own = PemFiles.make(folder, "server", SystemEpochClock.INSTANCE.time());
        String certificate = folder.resolve("device.pem").toString();
        String key = folder.resolve("device.key").toString();
        Path request = Files.writeString(
                folder.resolve("device.cnf"), "[req]\nprompt=no\nutf8=yes\ndistinguished_name=dn\n[dn]\nCN=温度计 7\n");
        assertThat(new ProcessBuilder(
                                Programs.assumeInstalled("openssl"),
                                "req",
                                "-x509",
                                "-nodes",
                                "-newkey",
                                "ec",
                                "-pkeyopt",
                                "ec_paramgen_curve:P-256",
                                "-config",
                                request.toString(),
                                "-keyout",
                                key,
                                "-out",
                                certificate)
                        .start()
                        .waitFor())
                .isZero();
        TernServer server = start(
                "tls.certificate=" + own.certificate(),
                "tls.key=" + own.key(),
                "tls.required=false",
                "tls.client-authorities=" + certificate,
                "tls.http-client-auth=none");
        int port = server.mqttPorts().get(0);
        String trusted = own.certificate().toString();

        Process console = new ProcessBuilder(
                        Programs.assumeInstalled("curl"),
                        "-sSf",
                        "--noproxy",
                        "*",
                        "--cacert",
                        trusted,
                        "-XPUT",
                        "--json",
                        ADMIN,
                        "https://127.0.0.1:" + server.httpPorts().get(0) + "/api/v1/users/"
                                + URLEncoder.encode("温度计 7", UTF_8).replace("+", "%20"))
                .redirectErrorStream(true)
                .start();

        assertThat(new String(console.getInputStream().readAllBytes(), UTF_8)).contains("温度计 7");
        assertThat(console.waitFor()).isZero();
        Mosquitto.pub(
                        port,
                        "--cafile",
                        trusted,
                        "--insecure",
                        "--cert",
                        certificate,
                        "--key",
                        key,
                        "-t",
                        "a",
                        "-n",
                        "-q",
                        "1")
                .success();
        assertThat(Mosquitto.pub(port, "--cafile", trusted, "--insecure", "-t", "a", "-n", "-q", "1")
                        .status())
                .isNotZero();
    }

    @Test
    void queuedMessagesOutliveTheRetentionTimeAndOnlyTheLimitDropsThem() throws Exception {
        int base = NodePorts.find(1).get(0);
        String[] settings = {
            "log.retention-time=10s",
            "log.segment-size=64KiB",
            "mqtt.session-messages-max=3",
            "server.shards=2",
            "broker.port=" + base,
            "grpc.enabled=false",
            "http.port=" + (base - 3)
        };
        try (var first = ServerFixture.start(folder.resolve("data"), settings)) {
            int port = first.server().mqttPorts().get(0);
            Mosquitto.sub(port, "-i", "away", "-c", "-q", "2", "-t", "commands/#", "-E")
                    .success();
            for (int i = 0; i < 5; i++) {
                Mosquitto.pub(port, "-t", "commands/" + i, "-m", "command", "-q", "1")
                        .success();
                int queued = Math.min(3, i + 1);
                Awaitility.await()
                        .atMost(PATIENCE)
                        .until(() -> api(first.server())
                                        .get("mqtt/sessions")
                                        .findValue("queuedMessages")
                                        .asInt()
                                == queued);
            }
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> api(first.server())
                                    .get("mqtt/sessions")
                                    .findValue("droppedMessages")
                                    .asInt()
                            == 2);
            assertThat(api(first.server()).text("GET", "/metrics", ""))
                    .containsPattern("ternmq_mqtt_dropped_messages_total\\S* 2")
                    .containsPattern("ternmq_discarded_messages_total\\S*\"mqtt-queue-full\"\\S* 2")
                    .containsPattern("ternmq_limit_hits_total\\S*\"mqtt-session-messages\"\\S* [12]");
        }
        TernServer server = start(settings);
        HttpApi api = api(server);
        int port = server.mqttPorts().get(0);
        String filler = "x".repeat(20_000);

        // Once the later messages of another topic have expired, the commands would have, too.
        Mosquitto.pub(port, "-t", "later", "-m", "later", "-q", "1").success();
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(() -> {
            api.text("POST", "topics/filler/messages", "{\"body\":\"" + filler + "\"}");
            return api.get("topics/later").get("messages").asInt() == 0;
        });

        assertThat(api.get("mqtt/sessions").findValue("droppedMessages").asInt())
                .isEqualTo(2);
        assertThat(Mosquitto.sub(port, "-i", "away", "-c", "-q", "2", "-t", "commands/#", "-C", "3")
                        .success())
                .isEqualTo("command\n".repeat(3));
    }

    @Test
    void theGoExampleSendsAndConsumes() throws Exception {
        var go = new ProcessBuilder(
                        Programs.assumeInstalled("go"),
                        "run",
                        "../../examples/go/orders.go",
                        "tcp://127.0.0.1:" + start().mqttPorts().get(0))
                .redirectErrorStream(true);
        go.environment()
                .putAll(Map.of(
                        "GO111MODULE",
                        "off",
                        "GOPATH",
                        "/usr/share/gocode",
                        "GOTMPDIR",
                        Path.of("target").toAbsolutePath().toString()));

        Process example = go.start();

        assertThat(new String(example.getInputStream().readAllBytes(), UTF_8).lines())
                .containsExactlyInAnyOrder("orders/new: order 1", "orders/new: order 2", "orders/new: order 3");
        assertThat(example.waitFor()).isZero();
    }
}
