package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Settings that change while a server runs. */
@Tag("soak")
class LiveSettingsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1");
    private static final String RETENTION = "log.retention-time";

    private final AtomicLong aheadMs = new AtomicLong();

    @TempDir
    private Path folder;

    @Test
    void retentionFollowsTheStoredValueOnEveryShardAndAfterARestart() throws Exception {
        ServerConfig config = ServerFixture.settings(
                folder,
                "server.shards=2",
                "broker.port=" + NodePorts.find(1).get(0),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "log.segment-size=64KiB",
                "log.checkpoint-size=64KiB",
                RETENTION + "=1h");
        try (TernServer server = startHurried(config)) {
            HttpApi api = api(server);
            api.text("PUT", "topics/orders", "{\"partitions\": 1}");
            set(api, RETENTION, "30d");
            for (int i = 0; i < 60; i++) {
                api.text("POST", "topics/orders/messages", "{\"body\": \"" + "x".repeat(16_000) + "\"}");
            }
        }
        try (TernServer server = startHurried(config)) {
            HttpApi api = api(server);
            assertThat(setting(api, RETENTION)).isEqualTo("30d live");
            for (int i = 0; i < 6; i++) {
                passAnHour(api);
            }
            assertThat(counts(api)).containsExactly(30, 30);

            assertThat(api.json("DELETE", "settings/" + RETENTION, "")
                            .get("value")
                            .asText())
                    .isEqualTo("1h");
            await().atMost(PATIENCE).untilAsserted(() -> {
                passAnHour(api);
                assertThat(counts(api)).allMatch(count -> count < 30);
            });
        }
    }

    private TernServer startHurried(ServerConfig config) throws IOException {
        return TernServer.start(
                config,
                () -> SystemEpochClock.INSTANCE.time() + aheadMs.get(),
                () -> SystemNanoClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(aheadMs.get()));
    }

    /** A write wakes each shard, which then sees the time. */
    private void passAnHour(HttpApi api) throws Exception {
        aheadMs.addAndGet(TimeUnit.HOURS.toMillis(1));
        api.text("PUT", "topics/tick-" + aheadMs.get(), "{\"partitions\": 1}");
    }

    private static List<Integer> counts(HttpApi api) throws Exception {
        List<Integer> counts = new ArrayList<>();
        for (String broker : BROKERS) {
            counts.add(api.get("topics/orders?broker=" + broker).get("messages").intValue());
        }
        return counts;
    }

    @Test
    void limitsAndRatesApplyToEveryPortAndToOpenConnections() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder);
                TernMQ mq = PatientClient.open("tern://" + fixture.address())) {
            TernServer server = fixture.server();
            HttpApi api = api(server);
            mq.send(Message.to("orders").body("opens the connection"));

            set(api, "connection.send-rate", "5");
            long startNs = System.nanoTime();
            for (int i = 0; i < 14; i++) {
                mq.send(Message.to("orders").body("throttled"));
            }
            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(Duration.ofSeconds(1));
            api.text("DELETE", "settings/connection.send-rate", "");

            set(api, "connection.count-max", "1");
            try (Socket remoting = connect(server.brokerPort());
                    Socket grpc = connect(server.grpcPort());
                    Socket moreGrpc = connect(server.grpcPort());
                    var mqtt = new MqttPackets(server.mqttPorts().get(0), 60_000);
                    var moreMqtt = new MqttPackets(server.mqttPorts().get(0), 60_000)) {
                await().atMost(Duration.ofMinutes(1)) // less than the idle timeout
                        .until(() -> isClosed(remoting) && isClosed(grpc) != isClosed(moreGrpc));
                mqtt.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 0, "first"));
                assertThat(mqtt.answer().code()).isZero();
                moreMqtt.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 0, "second"));
                assertThat(moreMqtt.answer().code()).isPositive();
            }
            mq.send(Message.to("orders").body("its connection stays open"));
        }
    }

    @Test
    void theLimitsOfPendingAndUnacknowledgedMessagesChange() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder, "grpc.enabled=false", "mqtt.enabled=false");
                TernMQ mq = PatientClient.at("tern://" + fixture.address())
                        .transactions("shop", prepared -> TransactionChecker.Decision.UNKNOWN)
                        .open()) {
            HttpApi api = api(fixture.server());
            api.text("PUT", "topics/orders", "{\"partitions\": 1}");
            api.text("PUT", "groups/billing", "{}");
            assertThat(takeAll(api)).isZero();
            String batch = String.join(",", Collections.nCopies(700, "{\"body\": \"x\"}"));
            api.text("POST", "topics/orders/messages/batch", "{\"messages\": [" + batch + "]}");

            set(api, "group.open-messages-max", "1024");
            assertThat(takeAll(api)).as("one group gets half").isEqualTo(512);
            assertThat(api.get("problems").toString())
                    .contains("group-open-messages", "512 of 512 in use, mostly by billing");
            set(api, "group.open-messages-max", "2048");
            assertThat(takeAll(api)).isEqualTo(188);

            set(api, "transaction.undecided-max", "1");
            try (Transaction first = mq.prepare(Message.to("orders").body("first"))) {
                assertThatThrownBy(() -> mq.prepare(Message.to("orders").body("second")))
                        .isInstanceOf(TernMQException.class);
                set(api, "transaction.undecided-max", "2");
                mq.prepare(Message.to("orders").body("second")).commit();
                first.commit();
            }
        }
    }

    private static int takeAll(HttpApi api) throws Exception {
        int total = 0;
        while (true) {
            int taken = api.json("POST", "groups/billing/take?topic=orders&count=32&wait=1s&lease=1h", "")
                    .findValues("lease")
                    .size();
            if (taken == 0) {
                return total;
            }
            total += taken;
        }
    }

    private static Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(50);
        return socket;
    }

    private static boolean isClosed(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    @Test
    void aChangeIsCheckedAuditedAndOnlyForAdministrators() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder, "grpc.enabled=false", "mqtt.enabled=false")) {
            HttpApi api = api(fixture.server());
            set(api, "logging.level", "error");
            assertThat(LoggerFactory.getLogger(TernServer.class).isWarnEnabled())
                    .isFalse();
            api.text("DELETE", "settings/logging.level", "");
            assertThat(LoggerFactory.getLogger(TernServer.class).isWarnEnabled())
                    .isTrue();
            assertThat(setting(api, "logging.level")).isEqualTo("info default");
            JsonNode audit = api.get("audit").get("items");
            assertThat(audit.findValuesAsText("action")).containsExactlyInAnyOrder("setting set", "setting reset");
            assertThat(audit.findValuesAsText("subject")).containsOnly("logging.level");
            assertThat(audit.findValuesAsText("value")).containsExactly("error");

            assertRejected(api, RETENTION, "soon", 400, "'soon' (expected:");
            assertRejected(api, RETENTION, "1".repeat(100), 400, "100 characters");
            assertRejected(api, "broker.port", "1234", 400, "needs a restart");
            assertRejected(api, "log.retention-tim", "1h", 404, "did you mean 'log.retention-time'");
            assertThat(api.send("PUT", "key-values/TERN_SERVER/" + RETENTION, body("1s"))
                            .statusCode())
                    .isEqualTo(403);

            api.text("PUT", "users/ada", "{\"role\": \"admin\", \"password\": \"a good one\"}");
            String cookie = api.send("POST", "login", "{\"user\": \"ada\", \"password\": \"a good one\"}")
                    .headers()
                    .firstValue("Set-Cookie")
                    .orElseThrow()
                    .split(";", 2)[0];
            asUser(api, cookie, "PUT", "users/otto", "{\"role\": \"operator\"}");
            String token = asUser(api, cookie, "POST", "tokens", "{\"user\": \"otto\", \"label\": \"test\"}")
                    .replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
            HttpApi operator = new HttpApi(api.port(), token);
            assertRejected(operator, RETENTION, "1s", 403, "admin");
            assertThat(setting(operator, RETENTION)).isEqualTo("7d default");
        }
    }

    private static String asUser(HttpApi api, String cookie, String method, String path, String json) throws Exception {
        return api.client()
                .send(
                        api.request(method, path, json).header("Cookie", cookie).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static void assertRejected(HttpApi api, String key, String value, int status, String detail)
            throws Exception {
        HttpResponse<String> response = api.send("PUT", "settings/" + key, body(value));
        assertThat(response.body()).contains(detail);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    /** With three replicas, one of the four nodes has no copy of the metadata shard's log. */
    @Test
    void everyNodeOfAClusterFollowsAChangeMadeOnAnyOther() throws Exception {
        List<Integer> ports = NodePorts.find(4);
        String nodes = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<CompletableFuture<ClusteredServer>> servers = ports.stream()
                .map(port ->
                        CompletableFuture.supplyAsync(() -> startNode(port, nodes), work -> new Thread(work).start()))
                .toList();
        try {
            servers.forEach(CompletableFuture::join);
            List<HttpApi> apis =
                    ports.stream().map(port -> new HttpApi(port - 3, "")).toList();
            for (int i = 0; i < apis.size(); i++) {
                HttpApi changed = apis.get(i);
                String days = (10 + i) + "d";
                await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> set(changed, RETENTION, days));
                for (HttpApi api : apis) {
                    await().atMost(PATIENCE)
                            .ignoreExceptions()
                            .untilAsserted(
                                    () -> assertThat(setting(api, RETENTION)).isEqualTo(days + " live"));
                }
            }
        } finally {
            servers.forEach(server -> server.thenAccept(ClusteredServer::close)
                    .exceptionally(notStarted -> null)
                    .join());
        }
    }

    private ClusteredServer startNode(int port, String nodes) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("node-" + port),
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "cluster.nodes=" + nodes,
                    "cluster.election-timeout=3s",
                    "cluster.shards=2",
                    "cluster.replicas=3"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpApi api(TernServer server) {
        return new HttpApi(server.httpPorts().get(0), "");
    }

    private static String body(String value) {
        return "{\"value\": \"" + value + "\"}";
    }

    private static void set(HttpApi api, String key, String value) throws Exception {
        assertThat(api.json("PUT", "settings/" + key, body(value)).get("value").asText())
                .isEqualTo(value);
    }

    /** Returns the value and its source. */
    private static String setting(HttpApi api, String key) throws Exception {
        for (JsonNode setting : api.get("settings").get("items")) {
            if (setting.get("key").asText().equals(key)) {
                return setting.get("value").asText() + " "
                        + setting.get("source").asText();
            }
        }
        throw new AssertionError("not listed: " + key);
    }
}
