package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.CLOSED;
import static io.ternmq.mqtt.WireClient.CONNACK;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.TOPIC_ALIAS;
import static io.ternmq.mqtt.WireClient.WILL;
import static io.ternmq.mqtt.WireClient.encode;
import static io.ternmq.mqtt.WireClient.props;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.mqtt.WireClient.Packet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Packets that the specification forbids. The statement lists name the rows. */
class ProtocolViolationTest {
    private static final int NO_CONNACK = -1;
    private static final int ALLOWED = -2;
    private static final short ID = 1;
    private static final byte[] BAD_UTF8 = encode(4, (short) 2, 0xC3, 0x28);
    private static final byte[] SURROGATE = encode(4, (short) 3, 0xED, 0xA0, 0x80);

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

    /** @param code the reason code of MQTT 5, or the return code of MQTT 3.1.1 */
    record Violation(String name, int level, int code, Consumer<WireClient> packet) {
        @Override
        public String toString() {
            return name + ", level " + level;
        }
    }

    private static Stream<Violation> row(String name, int v3Code, int v5Code, Consumer<WireClient> packet) {
        return Stream.of(new Violation(name, 4, v3Code, packet), new Violation(name, 5, v5Code, packet))
                .filter(each -> each.code != ALLOWED);
    }

    private static Stream<Violation> both(String name, int code, Consumer<WireClient> packet) {
        return row(name, NO_CONNACK, code, packet);
    }

    private static Stream<Violation> v5(String name, int code, Consumer<WireClient> packet) {
        return row(name, ALLOWED, code, packet);
    }

    private static Stream<Violation> v3(String name, int code, Consumer<WireClient> packet) {
        return row(name, code, ALLOWED, packet);
    }

    static Stream<Violation> connects() {
        return Stream.of(
                        row("not CONNECT first", NO_CONNACK, NO_CONNACK, c -> c.send(0xC0)),
                        row(
                                "CONNECT flags",
                                NO_CONNACK,
                                NO_CONNACK,
                                c -> c.send(0x11, "MQTT", c.level, 2, ID, NONE, "c")),
                        row(
                                "protocol name",
                                NO_CONNACK,
                                NO_CONNACK,
                                c -> c.send(0x10, "MQTX", c.level, 2, ID, NONE, "c")),
                        v3("protocol level", 1, c -> c.send(0x10, "MQTT", 6, 2, ID, 0, "c")),
                        v3("MQTT 3.1 under the new name", 1, c -> c.send(0x10, "MQTT", 3, 2, ID, "c")),
                        both("reserved connect flag", 0x81, c -> c.connect(CLEAN | 1, 0, NONE, "c")),
                        both("will QoS without will", 0x81, c -> c.connect(CLEAN | 0x08, 0, NONE, "c")),
                        both("will retain without will", 0x81, c -> c.connect(CLEAN | 0x20, 0, NONE, "c")),
                        both("will QoS 3", 0x81, c -> c.connect(WILL | 0x18, 0, NONE, "c", NONE, "t", "m")),
                        both("missing will", 0x81, c -> c.connect(WILL, 0, NONE, "c")),
                        both("unannounced field", 0x81, c -> c.connect(CLEAN, 0, NONE, "c", "more")),
                        both("unannounced password", 0x81, c -> c.connect(0x80, 0, NONE, "c", "user", "password")),
                        both("missing user name", 0x81, c -> c.connect(0x80, 0, NONE, "c")),
                        both("missing password", 0x81, c -> c.connect(0xC0, 0, NONE, "c", "user")),
                        v3("password without user name", NO_CONNACK, c -> c.connect(0x40, 0, NONE, "c", "password")),
                        both("missing client id", 0x81, c -> c.connect(CLEAN, 0, NONE)),
                        both("malformed client id", 0x81, c -> c.connect(CLEAN, 0, NONE, BAD_UTF8)),
                        both("malformed will topic", 0x81, c -> c.connect(WILL, 0, NONE, "c", NONE, BAD_UTF8, "m")),
                        both("malformed user name", 0x81, c -> c.connect(0x80, 0, NONE, "c", BAD_UTF8)),
                        both("wildcard in will topic", 0x90, c -> c.connect(WILL, 0, NONE, "c", NONE, "t/#", "m")),
                        both("will to $SYS", 0x90, c -> c.connect(WILL, 0, NONE, "c", NONE, "$SYS/broker/uptime", "m")),
                        row("rejected client id", 2, 0x85, c -> c.connect(CLEAN, 0, NONE, "line\nbreak")),
                        v3("empty id without clean session", 2, c -> c.connect(0, 0, NONE, "")),
                        v5("authentication method", 0x8C, c -> c.connect(CLEAN, 0, props(0x15, "SCRAM-SHA-1"), "c")),
                        v5("authentication data alone", 0x82, c -> c.connect(CLEAN, 0, props(0x16, "data"), "c")),
                        v5("receive maximum 0", 0x82, c -> c.connect(CLEAN, 0, props(0x21, (short) 0), "c")),
                        v5("maximum packet size 0", 0x82, c -> c.connect(CLEAN, 0, props(0x27, 0L), "c")),
                        v5("no room for the CONNACK", 0x95, c -> c.connect(CLEAN, 0, props(0x27, 8L), "c")),
                        v5("flag property 2", 0x82, c -> c.connect(CLEAN, 0, props(0x17, 2), "c")),
                        v5("repeated connect property", 0x82, c -> c.connect(CLEAN, 0, props(0x11, 1L, 0x11, 1L), "c")))
                .flatMap(rows -> rows);
    }

    @ParameterizedTest
    @MethodSource("connects")
    void rejectsTheConnectAndIgnoresWhatFollows(Violation violation) throws IOException {
        WireClient client = scene.socket(violation.level);
        violation.packet.accept(client);
        client.publish(QOS_1, "never", 1, NONE, "stored");
        if (violation.code != NO_CONNACK) {
            Packet connAck = client.expect(CONNACK);
            assertThat(connAck.code()).isEqualTo(violation.code);
            assertThat(connAck.flags()).as("session present").isZero();
        }
        client.expect(CLOSED);
        assertThat(scene.server.stored("never")).isEqualTo(-1);
    }

    static Stream<Violation> laterPackets() {
        return Stream.of(
                        both("second CONNECT", 0x82, c -> c.connect(CLEAN, 0, NONE, "again")),
                        both("packet type 0", 0x81, c -> c.send(0x00)),
                        both("a server's packet", 0x82, c -> c.send(0xD0)),
                        both("AUTH", 0x82, c -> c.send(0xF0)),
                        both("AUTH flags", 0x81, c -> c.send(0xF1)),
                        both("PUBACK flags", 0x81, c -> c.send(0x42, ID)),
                        both("PUBREL flags", 0x81, c -> c.send(0x60, ID)),
                        both("SUBSCRIBE flags", 0x81, c -> c.send(0x8A, ID, NONE, "t", 0)),
                        both("UNSUBSCRIBE flags", 0x81, c -> c.send(0xA0, ID, NONE, "t")),
                        both("PINGREQ flags", 0x81, c -> c.send(0xC1)),
                        both("DISCONNECT flags", 0x81, c -> c.send(0xE1)),
                        both("PINGREQ with content", 0x81, c -> c.send(0xC0, 0)),
                        both("length of five bytes", 0x81, c -> c.raw(0x30, 0x80, 0x80, 0x80, 0x80, 1)),
                        v5("padded length", 0x81, c -> c.raw(0xC0, 0x80, 0)),
                        both("malformed topic", 0x81, c -> c.send(0x30, BAD_UTF8, NONE)),
                        both("surrogate", 0x81, c -> c.send(0x30, SURROGATE, NONE)),
                        both("U+0000 in topic", 0x81, c -> c.send(0x30, "a\0b", NONE)),
                        both("U+0000 in filter", 0x81, c -> c.send(0x82, ID, NONE, "a\0b", 0)),
                        both("empty topic", 0x82, c -> c.send(0x30, "", NONE)),
                        both("# in topic", 0x90, c -> c.send(0x30, "t/#", NONE)),
                        both("+ in topic", 0x90, c -> c.send(0x30, "+/t", NONE)),
                        both("QoS 3", 0x81, c -> c.send(0x36, "t", ID, NONE)),
                        both("DUP with QoS 0", 0x81, c -> c.send(0x38, "t", NONE)),
                        both("PUBLISH id 0", 0x82, c -> c.publish(QOS_1, "t", 0, NONE, "")),
                        both("SUBSCRIBE id 0", 0x82, c -> c.send(0x82, (short) 0, NONE, "t", 0)),
                        both("UNSUBSCRIBE id 0", 0x82, c -> c.send(0xA2, (short) 0, NONE, "t")),
                        both("SUBSCRIBE without filter", 0x82, c -> c.send(0x82, ID, NONE)),
                        both("UNSUBSCRIBE without filter", 0x82, c -> c.send(0xA2, ID, NONE)),
                        both("malformed SUBSCRIBE filter", 0x81, c -> c.send(0x82, ID, NONE, BAD_UTF8, 0)),
                        both("malformed UNSUBSCRIBE filter", 0x81, c -> c.send(0xA2, ID, NONE, BAD_UTF8)),
                        both("subscription QoS 3", 0x81, c -> c.send(0x82, ID, NONE, "t", 3)),
                        both("reserved options", 0x81, c -> c.send(0x82, ID, NONE, "t", c.level == 5 ? 0x40 : 0x04)),
                        v3("empty filter", 0, c -> c.send(0x82, ID, "", 0)),
                        v3("# not last", 0, c -> c.send(0x82, ID, "t/#/x", 0)),
                        v3("# within a level", 0, c -> c.send(0x82, ID, "t#", 0)),
                        v3("+ within a level", 0, c -> c.send(0x82, ID, "t/+x", 0)),
                        v3("rejected publish", 0, c -> c.publish(QOS_1, "$SYS/x", 1, NONE, "")),
                        v5("retain handling 3", 0x82, c -> c.send(0x82, ID, NONE, "t", 0x30)),
                        v5("shared No Local", 0x82, c -> c.send(0x82, ID, NONE, "$share/g/t", 0x04)),
                        v5("subscription identifier 0", 0x82, c -> c.send(0x82, ID, props(0x0B, 0), "t", 0)),
                        v5("missing property length", 0x81, c -> c.send(0x30, "t")),
                        v5("unknown property", 0x81, c -> c.send(0x30, "t", props(0x11, 1L))),
                        v5("repeated property", 0x82, c -> c.send(0x30, "t", props(0x03, "a", 0x03, "b"))),
                        v5("malformed user property", 0x81, c -> c.send(0x30, "t", props(0x26, "name", BAD_UTF8))),
                        v5("malformed content type", 0x81, c -> c.send(0x30, "t", props(0x03, BAD_UTF8))),
                        v5("malformed response topic", 0x81, c -> c.send(0x30, "t", props(0x08, BAD_UTF8))),
                        v5("wildcard in response topic", 0x82, c -> c.send(0x30, "t", props(0x08, "r/#"))),
                        v5("identifier in PUBLISH", 0x82, c -> c.send(0x30, "t", props(0x0B, 1))),
                        v5("alias 0", 0x94, c -> c.send(0x30, "t", props(TOPIC_ALIAS, (short) 0))),
                        v5("alias above the maximum", 0x94, c -> c.send(0x30, "t", props(TOPIC_ALIAS, (short) 1))),
                        v5("PUBACK code", 0x82, c -> c.send(0x40, ID, 0x01)),
                        v5("PUBREC code", 0x82, c -> c.send(0x50, ID, 0x92)),
                        v5("PUBREL code", 0x82, c -> c.send(0x62, ID, 0x80)),
                        v5("PUBCOMP code", 0x82, c -> c.send(0x70, ID, 0x10)),
                        v5("DISCONNECT code", 0x82, c -> c.send(0xE0, 0x01)),
                        v5("late session expiry", 0x82, c -> c.send(0xE0, 0, props(0x11, 60L))))
                .flatMap(rows -> rows);
    }

    /** A violation is an abnormal end, so the will follows. */
    @ParameterizedTest
    @MethodSource("laterPackets")
    void closesTheConnection(Violation violation) throws IOException {
        String topic = "wills/" + scene.name();
        WireClient watcher = scene.client(5).subscribed(topic, 0);
        WireClient client = scene.socket(violation.level)
                .connect(CLEAN | WILL, 0, NONE, scene.name(), NONE, topic, "gone")
                .accepted();
        violation.packet.accept(client);
        client.publish(QOS_1, "never", 1, NONE, "stored").expectEnd(violation.code);
        assertThat(watcher.take().payload()).isEqualTo("gone");
        assertThat(scene.server.stored("never")).isEqualTo(-1);
    }
}
