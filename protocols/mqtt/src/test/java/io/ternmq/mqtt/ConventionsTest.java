package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.DUP;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.PUBLISH;
import static io.ternmq.mqtt.WireClient.PUBREC;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.QOS_2;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireClient.USER_PROPERTY;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.SearchPath;
import io.ternmq.mqtt.WireClient.Packet;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.node.messaging.MqttRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What users of Mosquitto and EMQX expect beyond the specification: bridges, {@code $SYS} and {@code $delayed}. */
class ConventionsTest {
    private static final String BROKER = "$SYS/broker/";
    private static final long INTERVAL_S = MqttConnectionLimits.DEFAULT.sysIntervalMs() / 1_000;

    private final String id = scene.name();
    private final String topic = id + "/x";
    private @Nullable Process mosquitto;

    @TempDir
    private Path files;

    private static WireScene scene;

    @BeforeAll
    static void start(@TempDir Path folder) {
        scene = new WireScene(folder);
    }

    @AfterEach
    void closeClients() throws IOException {
        scene.closeClients();
    }

    @AfterAll
    static void stop() throws IOException {
        scene.close();
    }

    @AfterEach
    void stopMosquitto() throws InterruptedException {
        if (mosquitto != null) {
            mosquitto.destroyForcibly().waitFor();
        }
    }

    /** Starts a Mosquitto with the given lines of configuration, and returns its port. */
    private int mosquitto(String... lines) throws IOException {
        Path program = SearchPath.find("mosquitto").orElse(null);
        assumeTrue(program != null, "mosquitto is not installed");
        int port = FreePorts.take();
        Path configuration = Files.writeString(
                files.resolve("mosquitto.conf"),
                "listener " + port + " 127.0.0.1\nallow_anonymous true\n" + String.join("\n", lines) + "\n");
        Path log = files.resolve("mosquitto.log");
        mosquitto = new ProcessBuilder(String.valueOf(program), "-c", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        until(() -> Files.readString(log).contains("running"));
        return port;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bridge_protocol_version mqttv31", "bridge_protocol_version mqttv50"})
    void aMosquittoBridgeCarriesEachMessageOnceInBothDirections(String option) throws Exception {
        WireClient center = scene.client(5).subscribed(id + "/#", 1);
        WireClient watcher = scene.client(5).subscribed(BROKER + "connection/+/state", 0x20);
        scene.client(5).store(QOS_1 | RETAIN, id + "/ready", "retained");
        assertThat(center.take().payload()).isEqualTo("retained");
        int port = mosquitto(
                "connection " + id, "address 127.0.0.1:" + scene.server.port(), "topic " + id + "/# both 1", option);
        Packet up = watcher.take();
        assertThat(up.topic() + " " + up.payload()).endsWith("." + id + "/state 1");
        try (var edge = new WireClient(port, 4)) {
            edge.connect(CLEAN, 0, NONE, "edge").accepted().subscribed(id + "/#", 0);
            assertThat(edge.take().payload()).isEqualTo("retained");
            edge.store(0, topic, "from the edge");
            assertThat(edge.take().payload()).isEqualTo("from the edge");
            assertThat(center.take().payload()).isEqualTo("from the edge");
            scene.client(5).store(QOS_1 | RETAIN, topic, "from the center");
            assertThat(edge.take().payload()).as("and no echo before it").isEqualTo("from the center");
            assertThat(center.take().payload()).isEqualTo("from the center");
            edge.unsubscribe(id + "/#");
            assertThat(edge.subscribed(topic, 0).take().flags())
                    .as("retained at the edge")
                    .isEqualTo(RETAIN);
        }
        stopMosquitto();
        assertThat(watcher.take().payload()).isEqualTo("0");
        assertThat(scene.client(4).subscribed(up.topic(), 0).take().payload()).isEqualTo("0");
    }

    @Test
    void aClientReportsNoStateButItsOwn() throws IOException {
        WireClient client = scene.socket(5).connect(CLEAN, 0, NONE, id).accepted();
        client.publish(QOS_1, BROKER + "connection/another/state", 1, NONE, "1");
        assertThat(client.expect(PUBACK).code()).isEqualTo(0x90);
        client.publish(QOS_1, BROKER + "connection/" + id + "/state", 1, NONE, "any text");
        assertThat(client.expect(PUBACK).code()).isEqualTo(0x90);
    }

    /** Returns the messages that precede the response to a ping, by topic. */
    private static Map<String, Packet> pending(WireClient client) throws IOException {
        Map<String, Packet> messages = new TreeMap<>();
        for (Packet next = client.send(0xC0).read(); next.type() == PUBLISH; next = client.read()) {
            messages.put(next.topic().substring(BROKER.length()), next);
        }
        return messages;
    }

    private static long number(Map<String, Packet> values, String name) {
        return Long.parseLong(Objects.requireNonNull(values.get(name), name).payload());
    }

    @Test
    void sysHasMosquittosTopicsAndFormats() throws IOException {
        Map<String, Packet> ours = pending(scene.client(4).subscribed("$SYS/#", 0));
        assertThat(ours.values()).extracting(Packet::flags).containsOnly(RETAIN);
        int port = mosquitto("sys_interval 1");
        Map<String, Packet> theirs = new TreeMap<>();
        try (var client = new WireClient(port, 4)) {
            client.connect(CLEAN, 0, NONE, "sys").accepted().subscribed("$SYS/#", 0);
            until(() -> {
                theirs.putAll(pending(client));
                return theirs.containsKey("load/sockets/15min") && theirs.containsKey("publish/bytes/sent");
            });
        }
        assertThat(ours.keySet()).containsAll(theirs.keySet());
        theirs.remove("version");
        theirs.forEach((name, value) -> assertThat(shape(Objects.requireNonNull(ours.get(name))))
                .as(name)
                .isEqualTo(shape(value)));
    }

    private static String shape(Packet value) {
        return value.payload().replaceFirst("^\\d+", "N").replaceAll("\\d", "d");
    }

    @Test
    void sysCountsTrafficAndPublishesOnlyChanges() throws IOException {
        scene.advance(INTERVAL_S);
        WireClient watcher = scene.client(5);
        watcher.subscribe(props(0x0B, 5), BROKER + "#", 0);
        Map<String, Packet> before = pending(watcher);
        scene.session(5, id).subscribed(topic, 1).disconnect();
        scene.client(5).store(QOS_1 | RETAIN, topic, "12345").store(QOS_1, topic, "678");
        assertThat(pending(watcher)).as("within the interval").isEmpty();
        scene.advanceAndSweep(INTERVAL_S);
        Map<String, Packet> after = pending(watcher);
        Map.of(
                        "publish/messages/received", 2,
                        "publish/bytes/received", 8,
                        "retained messages/count", 1,
                        "store/messages/count", 2,
                        "subscriptions/count", 1)
                .forEach((name, growth) -> assertThat(number(after, name) - number(before, name))
                        .as(name)
                        .isEqualTo((long) growth));
        assertThat(after).containsKeys("uptime", "load/publish/received/1min").doesNotContainKey("version");
        assertThat(after.values())
                .allMatch(each -> each.flags() == 0 && each.all(0x0B).equals(List.of(5)));

        assertThat(pending(watcher.subscribed(BROKER + "version", 0))).containsOnlyKeys("version");
        assertThat(pending(watcher.subscribed(BROKER + "version", 0x10))).isEmpty();
        watcher.unsubscribe(BROKER + "#");
        scene.advanceAndSweep(INTERVAL_S);
        assertThat(pending(watcher)).isEmpty();
    }

    @Test
    void aSysSubscriptionIsPartOfItsSession() throws IOException {
        WireClient first = scene.session(4, id).subscribed(BROKER + "uptime", 1);
        assertThat(first.take().payload()).matches("\\d+ seconds");
        first.disconnect();
        scene.server.restart();
        WireClient second = scene.session(4, id).ping();
        scene.advance(INTERVAL_S);
        assertThat(second.take().payload()).isEqualTo(INTERVAL_S + " seconds");
    }

    @Test
    void aDelayedMessageArrivesAtItsTopicAfterItsDelayAndARestart() throws IOException {
        scene.session(5, id).subscribed(topic, 1).disconnect();
        long inAMinute = scene.server.broker().timeMs() / 1_000 + 60;
        scene.client(5)
                .store(QOS_1, "$delayed/30/" + topic, props(0x26, "a", "1", 0x02, 5L), "seconds")
                .store(QOS_1, "$delayed/" + inAMinute + "/" + topic, "unix time")
                .store(QOS_1, "$delayed/0/" + topic, "now");
        scene.server.restart();
        WireClient subscriber = scene.session(5, id);
        assertThat(subscriber.take().payload()).isEqualTo("now");
        scene.advance(29);
        WireClient publisher = scene.client(5).store(QOS_1, topic, "nothing before this");
        assertThat(subscriber.take().payload()).isEqualTo("nothing before this");
        scene.advance(2);
        publisher.store(QOS_1, "wakes-the-shard", "");
        Packet delayed = subscriber.take();
        assertThat(delayed.topic() + " " + delayed.payload()).isEqualTo(topic + " seconds");
        assertThat(delayed.all(USER_PROPERTY)).containsExactly("a=1");
        scene.advance(30);
        publisher.store(QOS_1, "wakes-the-shard", "");
        assertThat(subscriber.take().payload()).isEqualTo("unix time");
    }

    @Test
    void aDelayedMessageIsStoredThoughItsTopicHasBecomeReadOnly() throws IOException {
        try (var own = new WireScene(files)) {
            own.client(5)
                    .store(QOS_1, topic, "creates the topic")
                    .store(QOS_1, "$delayed/30/" + topic, "plain")
                    .store(QOS_1 | RETAIN, "$delayed/30/" + topic, "retained");
            WireClient live = own.client(5).subscribed(topic, 0);
            own.server.setWritable(id, false);

            own.advance(31);
            own.client(5).store(QOS_1, "wakes-the-shard", "");

            assertThat(List.of(live.take().payload(), live.take().payload())).containsExactly("plain", "retained");
        }
    }

    @Test
    void aDelayedMessageIsRetainedWhenItIsDue() throws IOException {
        scene.client(5)
                .store(QOS_1 | RETAIN, topic, "old")
                .store(QOS_1 | RETAIN, "$delayed/30/" + topic, "replaced")
                .store(QOS_2 | RETAIN, "$delayed/30/" + topic, props(0x26, "a", "1"), "new")
                .store(QOS_1 | RETAIN, "$delayed/60/" + topic, "");
        scene.server.restart();
        WireClient live = scene.client(5).subscribed(topic, 0);
        assertThat(live.take().payload()).isEqualTo("old");
        scene.advance(31);
        scene.client(5).store(QOS_1, "wakes-the-shard", "");
        assertThat(List.of(live.take().payload(), live.take().payload())).containsExactly("replaced", "new");
        until(() -> scene.server.row("delayed").endsWith(" 2"));

        scene.server.restart();
        live = scene.client(5).subscribed(topic, 0);
        Packet retained = live.take();
        assertThat(retained.payload() + " " + retained.flags()).isEqualTo("new " + RETAIN);
        assertThat(retained.all(USER_PROPERTY)).containsExactly("a=1");
        scene.advance(30);
        scene.client(5).store(QOS_1, "wakes-the-shard", "");
        assertThat(live.take().payload()).as("and nothing is repeated").isEmpty();
        until(() -> scene.server.row("delayed").endsWith(" 3"));
        assertThat(scene.server.firstOffset(MqttRecords.DELAYED_TOPIC))
                .as("the published copies are deleted")
                .isEqualTo(3);
        scene.client(5).subscribed(topic, 0).ping();
    }

    @Test
    void aDelayedQos2MessageIsStoredOnceAcrossARestart() throws IOException {
        scene.session(5, id)
                .publish(QOS_2, "$delayed/5/" + topic, 7, NONE, "once")
                .expectSuccess(PUBREC, 7);
        scene.server.restart();
        WireClient publisher = scene.session(5, id);
        publisher.publish(QOS_2 | DUP, "$delayed/5/" + topic, 7, NONE, "once").expectSuccess(PUBREC, 7);
        publisher.store(QOS_1, "$delayed/6/" + topic, "end");
        WireClient subscriber = scene.client(5).subscribed(topic, 0);
        scene.advance(7);
        publisher.store(QOS_1, "wakes-the-shard", "");
        assertThat(List.of(subscriber.take().payload(), subscriber.take().payload()))
                .containsExactly("once", "end");
    }

    @ParameterizedTest
    @CsvSource({
        "$delayed/x/t, 0, 0x90",
        "$delayed/-1/t, 0, 0x90",
        "$delayed/5, 0, 0x90",
        "$delayed/5/, 0, 0x90",
        "$delayed/42949670/t, 0, 0x90",
        "$delayed/99999999999999999999/t, 0, 0x90",
        "$delayed/5/$SYS/broker/uptime, 0, 0x90",
        "$delayed/5/$delayed/5/t, 0, 0x90",
        "$delayed/5/TERN_MQTT_RETAINED, 0, 0x90",
        "$delayed/5/TERN_MQTT_DELAYED, 1, 0x90"
    })
    void anInvalidDelayedMessageIsRejected(String name, int flags, int code) throws IOException {
        Packet rejection =
                scene.client(5).publish(QOS_1 | flags, name, 1, NONE, "m").expect(PUBACK);
        assertThat(rejection.code()).isEqualTo(code);
        assertThat(rejection.reason()).contains("expected");
    }
}
