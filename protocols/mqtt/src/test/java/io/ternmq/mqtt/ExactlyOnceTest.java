package io.ternmq.mqtt;

import static io.ternmq.mqtt.PacketClient.CONNACK;
import static io.ternmq.mqtt.PacketClient.PINGRESP;
import static io.ternmq.mqtt.PacketClient.PUBCOMP;
import static io.ternmq.mqtt.PacketClient.PUBLISH;
import static io.ternmq.mqtt.PacketClient.PUBREC;
import static io.ternmq.mqtt.PacketClient.PUBREL;
import static io.ternmq.mqtt.PacketClient.SUBACK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.mqtt.PacketClient.Packet;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** QoS 2 where connections are lost while the server is still storing. */
class ExactlyOnceTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int HOUR_S = 3_600;

    @TempDir
    private Path folder;

    private MqttFixture server;

    @BeforeEach
    void start() {
        server = new MqttFixture(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private PacketClient open() throws IOException {
        return new PacketClient(server.port());
    }

    private PacketClient connected(String clientId) throws IOException {
        PacketClient client = open().connect(clientId, false, 0, HOUR_S);
        assertThat(client.next().type()).isEqualTo(CONNACK);
        return client;
    }

    private void untilStored(String clientId, int expiryS) {
        await().atMost(PATIENCE).until(() -> server.session(clientId).startsWith(expiryS + " "));
    }

    /** A topic's first message waits for its creation. The server has not noticed that the first connection is lost. */
    @Test
    void aMessageThatComesAgainWhileItIsStoredIsStoredOnce() throws Exception {
        try (var lost = connected("c");
                var back = open()) {
            server.storeSlowly();
            lost.publish("new/x", 7, false);
            await().atMost(PATIENCE).until(() -> server.stored("new") == 0);
            back.connect("c", false, 0, 2 * HOUR_S);
            untilStored("c", 2 * HOUR_S);
            server.answer();
            assertThat(back.next().type()).isEqualTo(CONNACK);
            back.publish("new/x", 7, true).ping();
            assertThat(back.next().type()).isEqualTo(PINGRESP);
            server.answerAll();
            assertThat(back.next()).isEqualTo(Packet.of(PUBREC, 7));
            back.reply(PUBREL, 7);
            assertThat(back.next()).isEqualTo(Packet.of(PUBCOMP, 7));
            back.publish("new/x", 7, false);
            assertThat(back.next()).isEqualTo(Packet.of(PUBREC, 7));
        }
        assertThat(server.stored("new")).isEqualTo(2);
    }

    /**
     * Clients would take a refusal for the last word; without an answer they send it again, to the node that leads next. mosquitto's even go for good when
     * they are told why a connection ends.
     */
    @Test
    void aMessageIsNotAnsweredByAShardThatHasStopped() throws Exception {
        try (var client = connected("c")) {
            client.publish("a", 7, false);
            assertThat(client.next()).isEqualTo(Packet.of(PUBREC, 7));
            server.stopShard();
            client.publish("a", 8, false);
            assertThatThrownBy(client::next).isInstanceOf(EOFException.class);
        }
        try (var another = open().connect("another", false, 0, HOUR_S)) {
            assertThatThrownBy(another::next).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void aServerThatStopsLetsItsClientsComeAgain() throws Exception {
        try (var client = connected("c")) {
            server.restart();
            assertThatThrownBy(client::next).isInstanceOf(EOFException.class);
        }
    }

    /** Else the second release could come after the next message under that packet id, and the server would forget that it has it. */
    @Test
    void aReleaseThatComesAgainWhileItIsStoredIsDoneOnce() throws Exception {
        try (var client = connected("c")) {
            client.publish("a", 7, false);
            assertThat(client.next()).isEqualTo(Packet.of(PUBREC, 7));
            server.storeSlowly();
            client.reply(PUBREL, 7).reply(PUBREL, 7).ping();
            assertThat(client.next().type()).isEqualTo(PINGRESP);
            server.answerAll();
            assertThat(client.next()).isEqualTo(Packet.of(PUBCOMP, 7));
            client.publish("a", 7, false);
            assertThat(client.next()).isEqualTo(Packet.of(PUBREC, 7));
        }
        server.restart();
        try (var back = connected("c")) {
            back.publish("a", 7, true);
            assertThat(back.next()).isEqualTo(Packet.of(PUBREC, 7));
        }
        assertThat(server.stored("a")).isEqualTo(2);
    }

    @Test
    void aSessionGoesOnWithTheLastOfItsConnections() throws Exception {
        connected("c").close();
        server.storeSlowly();
        try (var first = open().connect("c", false, 0, 0)) {
            untilStored("c", 0);
            try (var last = open().connect("c", false, 0, HOUR_S)) {
                untilStored("c", HOUR_S);
                server.answerAll();
                first.untilClosed();
                assertThat(last.next().type()).isEqualTo(CONNACK);
                last.subscribe("a");
                assertThat(last.next().type()).isEqualTo(SUBACK);
                last.publish("a", 7, false);
                assertThat(List.of(last.next(), last.next()))
                        .containsExactlyInAnyOrder(Packet.of(PUBREC, 7), Packet.of(PUBLISH, 1));
            }
        }
    }

    /** Else the next message under that packet id would be taken for the one before, and be lost. */
    @Test
    void aSessionLeavesNoPacketIdToTheNextOne() throws Exception {
        try (var lost = connected("c");
                var anew = open()) {
            server.storeSlowly();
            lost.publish("new/x", 7, false);
            await().atMost(PATIENCE).until(() -> server.stored("new") == 0);
            anew.connect("c", true, 0, 2 * HOUR_S);
            untilStored("c", 2 * HOUR_S);
            server.answerAll();
            assertThat(anew.next().type()).isEqualTo(CONNACK);
            await().atMost(PATIENCE).until(() -> server.stored("new") == 1);
        }
        server.restart();
        try (var back = connected("c")) {
            back.publish("new/x", 7, false);
            assertThat(back.next()).isEqualTo(Packet.of(PUBREC, 7));
        }
        assertThat(server.stored("new")).isEqualTo(2);
    }

    @Test
    void aSessionLastsWhileItsConnectionIsStored() throws Exception {
        try (var silent = open().connect("silent", true, 1, 0)) {
            assertThat(silent.next().type()).isEqualTo(CONNACK);
            server.storeSlowly();
            try (var client = open().connect("c", false, 0, HOUR_S)) {
                untilStored("c", HOUR_S);
                server.clock.advance(2_000);
                silent.untilClosed(); // so the server has looked for sessions whose time is over
                server.answerAll();
                assertThat(client.next().type()).isEqualTo(CONNACK);
            }
        }
    }

    @Test
    void aSessionEndsWhoseConnectionWasGivenUpWhileItWasStored() throws Exception {
        server.storeSlowly();
        try (var client = open().connect("c", false, 0, 1)) {
            untilStored("c", 1);
            server.clock.advance(MqttConnectionLimits.DEFAULT.connectMs() + 1);
            client.untilClosed();
        }
        server.answerAll();
        try (var other = connected("other")) { // so the server knows that the connection is stored
            assertThat(server.session("c")).isNotEmpty();
            server.clock.advance(2_000);
            await().atMost(PATIENCE).until(() -> server.session("c").isEmpty());
            other.ping();
            assertThat(other.next().type()).isEqualTo(PINGRESP);
        }
    }

    @Test
    void aMessageIsReleasedOnceItIsStoredThatTheClientHasIt() throws Exception {
        try (var client = connected("c")) {
            client.subscribe("a");
            assertThat(client.next().type()).isEqualTo(SUBACK);
            client.publish("a", 7, false);
            assertThat(List.of(client.next(), client.next()))
                    .containsExactlyInAnyOrder(Packet.of(PUBREC, 7), Packet.of(PUBLISH, 1));
            server.storeSlowly();
            client.reply(PUBREC, 1).reply(PUBREC, 1).ping();
            assertThat(client.next().type()).isEqualTo(PINGRESP);
            server.answerAll();
            assertThat(client.next()).isEqualTo(Packet.of(PUBREL, 1));
            client.ping();
            assertThat(client.next().type()).isEqualTo(PINGRESP); // not one answer for each repetition
        }
    }

    @Test
    void possiblyDeliveredMessageIsResentAsADuplicateAfterARestart() throws Exception {
        try (var client = connected("c")) {
            client.subscribe("a");
            assertThat(client.next().type()).isEqualTo(SUBACK);
            try (var from = connected("from")) {
                from.publish("a", 7, false);
                assertThat(client.next()).isEqualTo(Packet.of(PUBLISH, 1));
            }
        }
        try (var from = connected("from")) {
            from.publish("a", 8, false);
            assertThat(from.next()).isEqualTo(Packet.of(PUBREC, 8));
            server.restart();
        }
        try (var client = connected("c")) {
            assertThat(client.next()).isEqualTo(new Packet(PUBLISH, 1, true));
            assertThat(client.next()).isEqualTo(new Packet(PUBLISH, 2, false));
        }
    }
}
