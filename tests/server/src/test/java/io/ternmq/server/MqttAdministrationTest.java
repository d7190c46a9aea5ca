package io.ternmq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT's sessions, subscriptions and retained messages through REST and the command line. */
final class MqttAdministrationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @TempDir
    private Path folder;

    private final CommandRun tern = new CommandRun();
    private ServerFixture server;
    private HttpApi api;

    private void start(int shards, String... settings) throws IOException {
        stop();
        int port = NodePorts.find(1).get(0);
        server = ServerFixture.start(
                folder,
                Stream.concat(
                                Stream.of(
                                        "server.shards=" + shards,
                                        "broker.port=" + port,
                                        "http.port=" + (port - 3),
                                        "grpc.enabled=false"),
                                Stream.of(settings))
                        .toArray(String[]::new));
        api = new HttpApi(port - 3, "");
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private MqttOverWebSocket client() throws IOException {
        return new MqttOverWebSocket(api.port());
    }

    private void leaveSession(String clientId, String... filters) throws IOException {
        try (var client = client()) {
            assertThat(client.connect(clientId, 0)).isZero();
            for (String filter : filters) {
                client.subscribed(filter, 1);
            }
            client.send(0xE0);
            client.awaitEnd();
        }
    }

    private void retain(int count) throws IOException {
        try (var client = client().connected("publisher")) {
            for (int i = 0; i < count; i++) {
                client.send(
                        0x33,
                        "lamps/" + i + (i % 2 == 0 ? "/even" : "/odd"),
                        0,
                        1 + i % 200,
                        ("v" + i).getBytes(UTF_8));
                if (i % 200 == 199 || i == count - 1) {
                    for (int acknowledged = 0; acknowledged <= i % 200; acknowledged++) {
                        client.expect(0x40);
                    }
                }
            }
        }
    }

    private List<String> all(String path, String... fields) throws Exception {
        List<String> found = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = api.get("mqtt/" + path + "&cursor=" + encode(cursor));
            page.get("items")
                    .forEach(item -> found.add(String.join(
                            " ",
                            Stream.of(fields)
                                    .map(field -> item.path(field).asText())
                                    .toList())));
            cursor = page.path("next").textValue();
        }
        return found;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private String run(String commandLine) {
        assertThat(tern.run((commandLine + " --timeout 60s --connect " + server.address()).split(" ")))
                .as(tern::err)
                .isZero();
        return tern.out();
    }

    @Test
    void sessionsAndSubscriptionsAreListedAndStayDeleted() throws Exception {
        start(1);
        String odd = "../温度 1:#";
        leaveSession(odd, "a/+");
        leaveSession("away-1", "a/#", "b/1", "c/1", "$share/workers/a/1");
        leaveSession("away-2");
        try (var online = client().connected("online").subscribed("a/1", 0)) {
            online.publish("b/1", "queued".getBytes(UTF_8), false);
            online.subscribed("b/#", 0);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    all("sessions?limit=1", "clientId", "connected", "subscriptions", "queuedMessages"))
                            .containsExactly(
                                    odd + " false 1 0", "away-1 false 4 1", "away-2 false 0 0", "online true 2 0"));
            assertThat(all("sessions?prefix=away", "clientId")).containsExactly("away-1", "away-2");
            assertThat(all("sessions?connected", "address"))
                    .singleElement()
                    .asString()
                    .startsWith("127.0.0.1:");
            assertThat(all("sessions?user=nobody", "clientId")).isEmpty();
            for (int limit : new int[] {1, 2, 3, 50}) {
                assertThat(all("subscriptions?limit=" + limit, "filter"))
                        .containsExactly("a/+", "$share/workers/a/1", "a/#", "b/1", "c/1", "a/1", "b/#");
                assertThat(all("subscriptions?topic=a/1&limit=" + limit, "filter"))
                        .containsExactly("a/+", "$share/workers/a/1", "a/#", "a/1");
                assertThat(all("subscriptions?client=away-1&limit=" + limit, "filter"))
                        .hasSize(4);
            }
            assertThat(api.text("GET", "/metrics", ""))
                    .containsPattern("ternmq_mqtt_connections\\S* 1")
                    .containsPattern("ternmq_mqtt_sessions\\S* 4")
                    .containsPattern("ternmq_mqtt_subscriptions\\S* 7")
                    .containsPattern("ternmq_mqtt_messages_in_total\\S* 1");
            assertThat(run("mqtt sessions --offline --max 2"))
                    .contains("CLIENT-ID", "away-1")
                    .doesNotContain("away-2");
            assertThat(run("mqtt subscriptions online --json").lines()).hasSize(2);

            run("mqtt delete-subscription online b/#");
            online.publish("b/2", "unwanted".getBytes(UTF_8), false);
            online.send(0x30, "a/1", "wanted".getBytes(UTF_8));
            assertThat(online.message()).endsWith("a/1wanted");
            run("mqtt delete-session online");
            online.awaitEnd();
        }
        api.text("DELETE", "mqtt/sessions?client=" + encode(odd), "");
        api.text("DELETE", "mqtt/subscriptions?client=away-1&filter=a/%23", "");
        assertThat(api.send("DELETE", "mqtt/sessions?client=online", "").statusCode())
                .isEqualTo(404);
        assertThat(api.send("DELETE", "mqtt/subscriptions?client=away-1&filter=x", "")
                        .statusCode())
                .isEqualTo(404);
        assertThat(api.send("GET", "mqtt/subscriptions?cursor=9:a", "").statusCode())
                .isEqualTo(400);
        assertThat(api.text("GET", "audit", "")).contains("mqtt session delete", "mqtt subscription delete", "a/#");

        start(1);
        assertThat(all("sessions?", "clientId", "subscriptions")).containsExactly("away-1 3", "away-2 0");
    }

    @Test
    void deletingASessionPublishesItsDelayedWill() throws Exception {
        start(1);
        try (var device = client();
                var witness = client().connected("witness").subscribed("wills/#", 0)) {
            // MQTT 5, with a session expiry and a will delay of 2^24 seconds
            device.send(
                    0x10, "MQTT", 5, 0x04, 0, 0, 5, 0x11, 1, 0, 0, 0, "device", 5, 0x18, 1, 0, 0, 0, "wills/a", "gone");
            assertThat(device.expect(0x20)[1]).isZero();
            run("mqtt delete-session device");
            assertThat(device.expect(0xE0)[0]).isEqualTo((byte) 0x98);
            assertThat(witness.message()).endsWith("gone");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void retainedMessagesAreListedAndStayDeleted(int shards) throws Exception {
        start(shards);
        retain(2_400);
        List<String> even = IntStream.range(0, 1_200)
                .mapToObj(i -> "lamps/" + 2 * i + "/even v" + 2 * i)
                .sorted()
                .toList();
        assertThat(all("retained?limit=500&filter=lamps/%2B/even", "topic", "body"))
                .isEqualTo(even);
        assertThat(all("retained?filter=lamps/11/%23&body-max=1", "body", "bodyBytes", "truncated"))
                .containsExactly("v 3 true");
        assertThat(api.send("GET", "mqtt/retained?filter=a%2B", "").body()).contains("400", "+ alone in a level");
        assertThat(api.send("DELETE", "mqtt/retained", "").statusCode()).isEqualTo(400);

        assertThat(run("mqtt delete-retained lamps/+/odd")).contains("deleted: 1200");
        assertThat(api.get("mqtt").path("retainedMessages").asInt()).isEqualTo(1_200);
        assertThat(api.text("GET", "audit", "")).contains("mqtt retained delete", "lamps/+/odd");

        start(shards);
        assertThat(run("mqtt retained --max 0 --json").lines()).hasSize(1_200).allMatch(line -> line.contains("/even"));
        assertThat(run("mqtt retained lamps/8/even")).contains("v8");
    }

    @Test
    @Tag("soak")
    void aMillionRetainedMessagesAreListedAndDeleted() throws Exception {
        start(1);
        retain(1_000_000);
        assertThat(all("retained?filter=%2B/999999/odd", "body")).containsExactly("v999999");
        int count = 0;
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = api.get("mqtt/retained?limit=1000&cursor=" + encode(cursor));
            count += page.get("items").size();
            cursor = page.path("next").textValue();
        }
        assertThat(count).isEqualTo(1_000_000);
        assertThat(run("mqtt delete-retained lamps/#")).contains("deleted: 1000000");
    }

    @Test
    void aServerWithoutMqttReportsItAsUnsupported() throws Exception {
        start(1, "mqtt.enabled=false");
        assertThat(api.send("GET", "mqtt/sessions", "").body()).contains("mqtt.enabled");
        assertThat(api.send("GET", "/mqtt", "").statusCode()).isEqualTo(404);
        assertThat(api.get("login").path("capabilities").toString()).doesNotContain("mqtt");
    }
}
