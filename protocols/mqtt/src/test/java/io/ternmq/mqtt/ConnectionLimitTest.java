package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.CLOSED;
import static io.ternmq.mqtt.WireClient.CONNACK;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.PUBLISH;
import static io.ternmq.mqtt.WireClient.PUBREC;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.QOS_2;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireClient.TOPIC_ALIAS;
import static io.ternmq.mqtt.WireClient.WILL;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.WireClient.Packet;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.protocol.limit.MemoryUse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each limit of a connection has its reason code, and a log line that names its setting. */
class ConnectionLimitTest {
    private static final MqttConnectionLimits LIMITS =
            new MqttConnectionLimits(3, 1 << 20, 1_024, 30, 3, 2, 600, 20_000, 5_000, 2, 1, 0, 0, 200, 1_024, 1_024);

    private static WireScene scene;
    private final String topic = scene.name() + "/topic";

    @BeforeAll
    static void start(@TempDir Path folder) {
        scene = new WireScene(folder, LIMITS);
    }

    @AfterEach
    void closeClients() throws IOException {
        scene.closeClients();
        until(() -> scene.server.broker().memory().budget().usedBytes(MemoryUse.CONNECTIONS) == 0);
        scene.advance(11); // Warnings are rate-limited.
    }

    @AfterAll
    static void stop() throws IOException {
        scene.close();
    }

    private static void assertNamed(String setting, String reason) {
        assertThat(reason).contains(setting);
        assertLogged(setting);
    }

    private static void assertCounted(LimitKind limit) {
        assertThat(scene.server.broker().memory().limits().get(limit).hits()).isPositive();
    }

    private static void assertLogged(String setting) {
        until(() -> scene.warnings.stream().anyMatch(line -> line.contains(setting)));
    }

    @Test
    void aClientBeyondTheConnectionLimitGetsAConnack() throws IOException {
        WireClient first = scene.client(5);
        scene.client(5);
        scene.client(5);
        Packet rejection = scene.socket(5).connect(CLEAN, 60, NONE, "fourth").expect(CONNACK);
        assertThat(rejection.code()).isEqualTo(0x97);
        assertNamed("connection.count-max", rejection.reason());
        assertCounted(LimitKind.CONNECTIONS);
        assertThat(scene.socket(4)
                        .connect(CLEAN, 60, NONE, "fourth")
                        .expect(CONNACK)
                        .code())
                .isEqualTo(3);
        first.disconnect();
        scene.client(5).ping();
    }

    @Test
    void packetSize() throws IOException {
        WireClient client = scene.socket(5).connect(CLEAN, 0, NONE, "size");
        assertThat(client.expect(CONNACK).property(0x27)).isEqualTo(LIMITS.packetBytesMax());
        assertNamed("mqtt.packet-size-max", client.raw(0x30, 0x80, 0x80, 0x40).expectEnd(0x95));
        assertCounted(LimitKind.MQTT_PACKET_SIZE);
    }

    @Test
    void headerSize() throws IOException {
        WireClient client = scene.client(5).store(QOS_1, topic, "x".repeat(5_000));
        client.publish(0, topic, 0, props(0x03, "x".repeat(1_024)), "");
        assertNamed("mqtt.header-size-max", client.expectEnd(0x95));
        assertCounted(LimitKind.MQTT_HEADER_SIZE);
    }

    @Test
    void topicLevels() throws IOException {
        String deepest = "a/".repeat(199) + "a";
        WireClient client = scene.client(5).subscribed("$share/g/" + deepest.replace('a', 'b'), 0);
        assertThat(scene.client(5)
                        .subscribed(deepest, 0)
                        .store(0, deepest, "")
                        .take()
                        .topic())
                .isEqualTo(deepest);
        for (String name : List.of(deepest + "/a", "a/".repeat(300))) {
            Packet rejection = client.publish(QOS_1, name, 1, NONE, "").expect(PUBACK);
            assertThat(rejection.code()).isEqualTo(0x90);
            assertNamed("mqtt.topic-levels-max", rejection.reason());
            rejection = client.subscribe(NONE, name, 0);
            assertThat(rejection.code()).isEqualTo(0x8F);
            assertNamed("mqtt.topic-levels-max", rejection.reason());
        }
    }

    @Test
    void propertiesSize() throws IOException {
        String name = topic + "x".repeat(400);
        WireClient client = scene.client(5).store(QOS_1, name, "");
        Packet rejection = client.publish(QOS_1 | RETAIN, name, 2, NONE, "stores the name again")
                .expect(PUBACK);
        assertThat(rejection.code()).isEqualTo(0x83);
        assertNamed("mqtt.properties-size-max", rejection.reason());
        assertCounted(LimitKind.MQTT_PROPERTIES_SIZE);
    }

    @Test
    void aSmallWillBeyondTheLimitIsKeptInMemory() throws IOException {
        WireClient watcher = scene.client(5).subscribed(topic, 0);
        scene.socket(5)
                .connect(CLEAN | WILL, 0, NONE, "first", NONE, topic, "x".repeat(600))
                .accepted();
        WireClient second = scene.socket(5)
                .connect(CLEAN | WILL, 0, NONE, "second", NONE, topic, "gone")
                .accepted();
        assertThat(scene.server.row("will/first")).isNotEmpty();
        assertThat(scene.server.row("will/second")).isEmpty();
        assertLogged("mqtt.wills-size-max");
        assertCounted(LimitKind.MQTT_WILLS);
        second.drop();
        assertThat(watcher.take().payload()).isEqualTo("gone");
    }

    @Test
    void clientIdLength() throws IOException {
        scene.socket(5).connect(CLEAN, 0, NONE, "x".repeat(30)).accepted();
        scene.socket(5).connect(CLEAN, 0, NONE, "").accepted();
        Packet rejection =
                scene.socket(5).connect(CLEAN, 0, NONE, "x".repeat(31)).expect(CONNACK);
        assertThat(rejection.code()).isEqualTo(0x85);
        assertNamed("mqtt.client-id-length-max", rejection.reason());
    }

    @Test
    void theReceiveMaximumIsEnforced() throws IOException {
        WireClient client = scene.socket(5).connect(CLEAN, 0, NONE, "eager");
        assertThat(client.expect(CONNACK).property(0x21)).isEqualTo(3);
        for (int i = 0; i < 5; i++) {
            client.store(QOS_1, topic, "").store(QOS_2, topic, "");
            client.publish(QOS_2, "$SYS/x", 50 + i, NONE, "").expect(PUBREC);
        }
        for (int packetId : List.of(101, 102, 103, 103)) {
            client.publish(QOS_2, topic, packetId, NONE, "").expectSuccess(PUBREC, packetId);
        }
        client.store(0, topic, "").ping();
        assertNamed(
                "mqtt.receive-max", client.publish(QOS_1, topic, 104, NONE, "").expectEnd(0x93));
        assertCounted(LimitKind.MQTT_RECEIVE);

        WireClient unaware = scene.socket(4).connect(CLEAN, 60, NONE, "unaware").accepted();
        for (int packetId = 1; packetId <= 5; packetId++) {
            unaware.publish(QOS_2, topic, packetId, NONE, "").expectSuccess(PUBREC, packetId);
        }
    }

    @Test
    void messagesBeyondTheInFlightLimitWait() throws IOException {
        WireClient client = scene.client(5).subscribed(topic, 1);
        scene.client(5).store(QOS_1, topic, "a").store(QOS_1, topic, "b").store(QOS_1, topic, "c");
        int first = client.expect(PUBLISH).packetId();
        client.expect(PUBLISH);
        assertThat(client.ping().reply(PUBACK, first).take().payload()).isEqualTo("c");
        assertCounted(LimitKind.MQTT_IN_FLIGHT);
    }

    @Test
    void theServerKeepAliveReplacesALongerOne() throws IOException {
        assertThat(scene.socket(5)
                        .connect(CLEAN, 600, NONE, "same")
                        .expect(CONNACK)
                        .property(0x13))
                .isNull();
        assertThat(scene.socket(4)
                        .connect(CLEAN, 601, NONE, "v3")
                        .expect(CONNACK)
                        .code())
                .isEqualTo(2);
        assertLogged("mqtt.keep-alive-max");
        List<WireClient> clients = List.of(
                scene.socket(5).connect(CLEAN, 0, NONE, "none"), scene.socket(5).connect(CLEAN, 5_000, NONE, "long"));
        for (WireClient client : clients) {
            assertThat(client.expect(CONNACK).property(0x13)).isEqualTo(600);
        }
        scene.advance(901);
        for (WireClient client : clients) {
            assertThat(client.expectEnd(0x8D)).contains("mqtt.keep-alive-max");
        }
    }

    @Test
    void aClientsAliasesLastAsLongAsItsConnection() throws IOException {
        WireClient subscriber = scene.client(5, props(0x22, (short) 9)).subscribed(topic + "/+", 0);
        WireClient client = scene.session(5, "aliases");
        List<String> seen = new ArrayList<>();
        for (String use : List.of("1/a", "2/b", "1", "2", "1/c", "1")) {
            String name = use.length() == 1 ? "" : topic + use.substring(1);
            client.store(QOS_1, name, props(TOPIC_ALIAS, Short.parseShort(use.substring(0, 1))), "");
            Packet message = subscriber.take();
            seen.add(message.topic().replace(topic, "") + message.all(TOPIC_ALIAS));
        }
        assertThat(seen).as("with one outbound alias").containsExactly("/a[1]", "/b[]", "[1]", "/b[]", "/c[]", "/c[]");
        client.publish(0, topic, 0, props(TOPIC_ALIAS, (short) 3), "");
        assertNamed("mqtt.topic-aliases-max", client.expectEnd(0x94));
        scene.session(5, "aliases")
                .publish(0, "", 0, props(TOPIC_ALIAS, (short) 1), "")
                .expectEnd(0x82);
    }

    @Test
    void connectTimeout() throws IOException {
        WireClient slow = scene.socket(5).raw(0x10, 20).flush();
        until(() -> scene.server.broker().memory().budget().usedBytes(MemoryUse.CONNECTIONS) > 0);
        scene.advance(6);
        slow.expect(CLOSED);
        assertLogged("mqtt.connect-timeout");
    }

    /** The timeout runs on the event loop's time. Advancing the server's clock would only expire the Keep Alive. */
    @Test
    void stallTimeout(@TempDir Path folder) throws IOException {
        try (var impatient = new WireScene(folder, LIMITS.with(3, 1_000, 2))) {
            impatient.client(5).subscribed(topic, 0);
            WireClient publisher = impatient.client(5);
            Limit stalls = impatient.server.broker().memory().limits().get(LimitKind.CONNECTION_STALL);
            until(() -> {
                publisher.store(QOS_1, topic, "x".repeat(500_000));
                return stalls.hits() > 0;
            });
            assertLogged("connection.stall-timeout");
        }
    }

    @Test
    void statisticsCanBeSwitchedOff() throws IOException {
        scene.client(5).subscribed("$SYS/#", 0).ping();
    }

    @Test
    void aClientCannotForgeALogLine() throws IOException {
        scene.socket(5).connect(CLEAN, 0, props(0x15, "a\nforged"), "c").expect(CONNACK);
        assertLogged("'a?forged'");
    }
}
