package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.CLOSED;
import static io.ternmq.mqtt.WireClient.CONNACK;
import static io.ternmq.mqtt.WireClient.DISCONNECT;
import static io.ternmq.mqtt.WireClient.DUP;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PINGRESP;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.PUBCOMP;
import static io.ternmq.mqtt.WireClient.PUBLISH;
import static io.ternmq.mqtt.WireClient.PUBREC;
import static io.ternmq.mqtt.WireClient.PUBREL;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.QOS_2;
import static io.ternmq.mqtt.WireClient.REASON_STRING;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireClient.SUBACK;
import static io.ternmq.mqtt.WireClient.TOPIC_ALIAS;
import static io.ternmq.mqtt.WireClient.USER_PROPERTY;
import static io.ternmq.mqtt.WireClient.WILL;
import static io.ternmq.mqtt.WireClient.encode;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireClient.withLength;
import static io.ternmq.mqtt.WireScene.LASTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.mqtt.WireClient.Packet;
import io.ternmq.mqtt.WireClient.Props;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.RetentionHold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What MQTT 3.1.1 (level 4) and 5 require of a server towards clients that follow the rules. A message that must not
 * arrive is followed by one that must, with the same topic.
 */
class MqttConformanceTest {
    private static final int NO_LOCAL = 0x04;
    private static final int RETAIN_AS_PUBLISHED = 0x08;
    private static final int EXPIRY = 0x02;
    private static final int IDENTIFIER = 0x0B;
    private static final int RECEIVE_MAXIMUM = 0x21;
    private static final int MAXIMUM_PACKET_SIZE = 0x27;

    private final String id = scene.name();
    private final String topic = id + "/x";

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

    // Connections and sessions

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void acceptsEveryMandatoryClientId(int level) throws IOException {
        for (String clientId : List.of("0", "0123456789abcdefghijklm", "nopqrstuvwxyzABCDEFGHIJ", "KLMNOPQRSTUVWXYZ")) {
            scene.socket(level).connect(CLEAN, 0, NONE, clientId).accepted().ping();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void assignsEachClientWithoutAnIdItsOwn(int level) throws IOException {
        WireClient first = scene.socket(level).connect(CLEAN, 0, LASTING, "");
        Object assigned = first.expect(CONNACK).property(0x12);
        Object other =
                scene.socket(level).connect(CLEAN, 0, NONE, "").expect(CONNACK).property(0x12);
        first.ping().disconnect();
        if (level == 5) {
            assertThat(assigned).isNotNull().isNotEqualTo(other);
            assertThat(isPresent(5, 0, String.valueOf(assigned))).isTrue();
        }
    }

    @Test
    void theConnackAnnouncesOnlyLimits() throws IOException {
        Packet connAck = scene.socket(5).connect(CLEAN, 60, props(0x19, 0), id).expect(CONNACK);
        assertThat(connAck.properties())
                .as("no Maximum QoS, Response Information, Server Keep Alive or Authentication Method")
                .extracting(Map.Entry::getKey)
                .containsExactlyInAnyOrder(RECEIVE_MAXIMUM, 0x22, MAXIMUM_PACKET_SIZE);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void packetsMayFollowTheConnectAtOnceAndInPieces(int level) throws IOException {
        scene.session(level, id).subscribed(topic, 1).disconnect();
        scene.client(level).store(QOS_1, topic, "queued");
        WireClient client = scene.socket(level);
        byte[] connect = encode(level, "MQTT", level, WILL, (short) 0, LASTING, id, NONE, id + "/will", "m");
        for (byte next : encode(level, 0x10, withLength(connect), 0xC0, 0)) {
            client.raw((int) next).flush();
        }
        client.accepted();
        assertThat(List.of(client.read().type(), client.read().type())).containsExactlyInAnyOrder(PUBLISH, PINGRESP);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aNewConnectionTakesOverTheSession(int level) throws IOException {
        WireClient first = scene.session(level, id).subscribed(topic, 1);
        WireClient second = scene.session(level, id);
        first.expectEnd(0x8E);
        scene.client(level).store(QOS_1, topic, "for the second");
        assertThat(second.take().payload()).isEqualTo("for the second");
    }

    private static boolean isPresent(int level, int flags, String clientId) throws IOException {
        WireClient client = scene.socket(level).connect(flags, 0, flags == CLEAN ? NONE : LASTING, clientId);
        Packet connAck = client.expect(CONNACK);
        assertThat(connAck.code()).isZero();
        client.disconnect();
        return connAck.flags() == 1;
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void sessionPresentSaysWhetherASessionWasResumed(int level) throws IOException {
        assertThat(isPresent(level, 0, id)).as("new").isFalse();
        assertThat(isPresent(level, 0, id)).as("resumed").isTrue();
        assertThat(isPresent(level, 0, id + "other")).as("another id").isFalse();
        assertThat(isPresent(level, CLEAN, id)).as("clean").isFalse();
        assertThat(isPresent(level, 0, id)).as("after a clean one").isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aPersistentSessionKeepsSubscriptionsAndMessages(int level) throws IOException {
        scene.session(level, id).subscribed(topic, 2).disconnect();
        scene.client(level).store(QOS_1, topic, "one").store(QOS_2, topic, "two");
        WireClient back = scene.session(level, id);
        assertThat(List.of(back.expect(PUBLISH), back.expect(PUBLISH)))
                .extracting(each -> each.payload() + " " + each.flags())
                .containsExactly("one " + QOS_1, "two " + QOS_2);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aCleanStartDiscardsTheSessionButNoRetainedMessage(int level) throws IOException {
        scene.session(level, id)
                .store(QOS_1 | RETAIN, id + "/kept", "kept")
                .subscribed(topic, 1)
                .disconnect();
        WireClient publisher = scene.client(level).store(QOS_1, topic, "queued");
        WireClient clean = scene.socket(level).connect(CLEAN, 0, NONE, id).accepted();
        publisher.store(QOS_1, topic, "not subscribed");
        clean.subscribed(topic, 1);
        publisher.store(QOS_1, topic, "new");
        assertThat(clean.take().payload()).isEqualTo("new");
        assertThat(clean.subscribed(id + "/kept", 1).take().payload()).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aSessionExpiresOnlyAfterItsConnection(int level) throws IOException {
        WireClient connected = scene.client(level, props(0x11, 5L)).subscribed(topic, 1);
        scene.socket(5).connect(0, 0, props(0x11, 5L), id).accepted().disconnect();
        scene.socket(5).connect(0, 0, props(0x11, 5L), id + "longer").accepted().disconnect(0, LASTING);
        scene.advanceAndSweep(6);
        assertThat(isPresent(5, 0, id)).isFalse();
        assertThat(isPresent(5, 0, id + "longer")).isTrue();
        scene.client(level).store(QOS_1, topic, "still subscribed");
        assertThat(connected.take().payload()).isEqualTo("still subscribed");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aSilentClientIsClosedAfterOneAndAHalfKeepAlives(int level) throws IOException {
        WireClient watcher = scene.client(level).subscribed(topic, 0);
        WireClient silent = scene.socket(level)
                .connect(CLEAN | WILL, 10, NONE, id, NONE, topic, "gone")
                .accepted();
        WireClient pinging =
                scene.socket(level).connect(CLEAN, 10, NONE, id + "pinging").accepted();
        scene.advanceAndSweep(14);
        pinging.ping();
        scene.advance(2);
        silent.expectEnd(0x8D);
        assertThat(watcher.take().payload()).isEqualTo("gone");
        pinging.ping();
    }

    @Test
    void aTransientErrorClosesTheConnection(@TempDir Path folder) throws IOException {
        try (var failing = new WireScene(folder)) {
            WireClient client = failing.client(4).store(QOS_1, topic, "stored");
            failing.server.stopShard();
            client.publish(QOS_1, topic, 7, NONE, "not stored").expect(CLOSED);
        }
    }

    // Wills

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aWillIsPublishedOnceWithItsQosAndRetainFlag(int level) throws IOException {
        WireClient watcher = scene.client(5).subscribed(topic, 2 | RETAIN_AS_PUBLISHED);
        for (int qos = 0; qos <= 2; qos++) {
            int flags = 0xC0 | WILL | qos << 3 | (qos == 1 ? 0x20 : 0);
            scene.socket(level)
                    .connect(flags, 0, LASTING, id, NONE, topic, "qos " + qos, "user", "secret")
                    .accepted()
                    .close();
            Packet will = watcher.take();
            assertThat(will.payload()).isEqualTo("qos " + qos);
            assertThat(will.flags()).isEqualTo(qos << 1 | (qos == 1 ? RETAIN : 0));
        }
        scene.session(level, id).drop();
        scene.client(level).store(QOS_1, topic, "no more wills");
        assertThat(watcher.take().payload()).isEqualTo("no more wills");
        assertThat(scene.client(level).subscribed(topic, 1).take().payload()).isEqualTo("qos 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aNormalDisconnectDiscardsTheWill(int level) throws IOException {
        WireClient watcher = scene.client(level).subscribed(topic, 0);
        WireClient client = scene.socket(level)
                .connect(WILL, 0, LASTING, id, NONE, topic, "will")
                .accepted();
        for (int i = 0; i < 20; i++) {
            client.publish(0, topic, 0, NONE, "pipelined " + i);
        }
        client.send(0xE0).flush().close();
        for (int i = 0; i < 20; i++) {
            assertThat(watcher.take().payload()).isEqualTo("pipelined " + i);
        }
        scene.socket(level).connect(CLEAN, 0, NONE, id).accepted().store(QOS_1, topic, "end");
        assertThat(watcher.take().payload()).isEqualTo("end");
    }

    @Test
    void aDisconnectMayAskForTheWillWhichKeepsItsProperties() throws IOException {
        WireClient watcher = scene.client(5).subscribed(topic, 0);
        Props properties = props(0x26, "z", "1", 0x03, "text/plain", 0x26, "a", "2", 0x26, "z", "3");
        scene.socket(5)
                .connect(WILL, 0, NONE, id, properties, topic, "will")
                .accepted()
                .disconnect(0x04);
        Packet will = watcher.take();
        assertThat(will.all(USER_PROPERTY)).containsExactly("z=1", "a=2", "z=3");
        assertThat(will.property(0x03)).isEqualTo("text/plain");
    }

    private void loseClientWithDelayedWill(String clientId, long expiryS, long delayS) throws IOException {
        scene.socket(5)
                .connect(WILL, 0, props(0x11, expiryS), clientId, props(0x18, delayS), topic, clientId)
                .accepted()
                .drop();
    }

    @Test
    void aDelayedWillWaitsForItsDelayOrTheEndOfItsSession() throws IOException {
        WireClient watcher = scene.client(5).subscribed(topic, 0);
        loseClientWithDelayedWill("delay", 3_600, 20);
        loseClientWithDelayedWill("expiry", 10, 3_600);
        loseClientWithDelayedWill("clean", 3_600, 3_600);
        loseClientWithDelayedWill("resumed", 3_600, 15);
        scene.session(5, "resumed").disconnect();
        scene.advanceAndSweep(9);
        scene.socket(5).connect(CLEAN, 0, NONE, "clean").accepted().store(0, topic, "after the will");
        assertThat(watcher.take().payload()).isEqualTo("clean");
        assertThat(watcher.take().payload()).isEqualTo("after the will");
        scene.advance(2);
        assertThat(watcher.take().payload()).isEqualTo("expiry");
        scene.advance(10);
        assertThat(watcher.take().payload()).isEqualTo("delay");
    }

    // Quality of service

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void deliversWithTheLowerOfBothQos(int level) throws IOException {
        WireClient publisher = scene.client(level);
        for (int granted = 0; granted <= 2; granted++) {
            WireClient subscriber = scene.client(level).subscribed(topic, granted);
            for (int qos = 0; qos <= 2; qos++) {
                publisher.store(qos << 1 | (qos > 0 ? DUP : 0), topic, "m");
                Packet message = subscriber.take();
                assertThat(message.flags()).as("without DUP").isEqualTo(Math.min(qos, granted) << 1);
                assertThat(message.topic() + " " + message.payload()).isEqualTo(topic + " m");
            }
            subscriber.disconnect();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aQos1PacketIdIsNewAgainAfterItsPuback(int level) throws IOException {
        WireClient subscriber = scene.client(level).subscribed(topic, 0);
        WireClient publisher = scene.client(level);
        publisher.publish(QOS_1, topic, 700, NONE, "first").expectSuccess(PUBACK, 700);
        assertThat(scene.server.stored(id)).as("stored before the PUBACK").isEqualTo(1);
        publisher.publish(QOS_1 | DUP, topic, 700, NONE, "second").expectSuccess(PUBACK, 700);
        assertThat(subscriber.take().payload()).isEqualTo("first");
        assertThat(subscriber.take().payload()).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aQos2PacketIdIsADuplicateUntilItsRelease(int level) throws IOException {
        WireClient subscriber = scene.client(level).subscribed(topic, 0);
        WireClient publisher = scene.session(level, id).store(QOS_1, topic, "creates the topic");
        publisher.publish(QOS_2, topic, 700, NONE, "first").publish(QOS_2 | DUP, topic, 700, NONE, "first");
        publisher.expectSuccess(PUBREC, 700).expectSuccess(PUBREC, 700).drop();
        publisher = scene.session(level, id);
        publisher.publish(QOS_2 | DUP, topic, 700, NONE, "first").expectSuccess(PUBREC, 700);
        publisher.reply(PUBREL, 700).expectSuccess(PUBCOMP, 700);
        publisher.publish(QOS_2, topic, 700, NONE, "second").expectSuccess(PUBREC, 700);
        for (String expected : List.of("creates the topic", "first", "second")) {
            assertThat(subscriber.take().payload()).isEqualTo(expected);
        }
    }

    @Test
    void aRejectedQos2PacketIdIsFreeAtOnce() throws IOException {
        WireClient publisher = scene.session(5, id);
        assertThat(publisher
                        .publish(QOS_2, "$SYS/x", 7, NONE, "")
                        .expect(PUBREC)
                        .code())
                .isEqualTo(0x90);
        publisher.publish(QOS_2, topic, 7, NONE, "new").expectSuccess(PUBREC, 7);
        assertThat(scene.server.stored(id)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void keepsTheOrderOfMessagesAndAcknowledgements(int level) throws IOException {
        for (int qos : List.of(QOS_1, QOS_2)) {
            WireClient subscriber = scene.session(level, id + qos).subscribed(topic + qos, 2);
            WireClient publisher = scene.client(level);
            IntStream.rangeClosed(1, 50).forEach(i -> publisher.publish(qos, topic + qos, 100 - i, NONE, "m" + i));
            List<Integer> packetIds = new ArrayList<>();
            for (int i = 1; i <= 50; i++) {
                publisher.expectSuccess(qos == QOS_1 ? PUBACK : PUBREC, 100 - i);
                Packet message = subscriber.expect(PUBLISH);
                assertThat(message.payload()).isEqualTo("m" + i);
                packetIds.add(0, message.packetId());
            }
            assertThat(packetIds).doesNotHaveDuplicates();
            if (qos == QOS_2) {
                packetIds.forEach(packetId -> subscriber.reply(PUBREC, packetId));
                for (int packetId : packetIds) {
                    subscriber.expectSuccess(PUBREL, packetId);
                }
            }
        }
    }

    @Test
    void aRejectionKeepsItsPlaceAmongTheAcknowledgements() throws IOException {
        WireClient publisher = scene.client(5).store(QOS_1, topic, "creates the topic");
        publisher.publish(QOS_1, topic, 11, NONE, "").publish(QOS_1, "$SYS/x", 12, NONE, "");
        assertThat(publisher.expectSuccess(PUBACK, 11).expect(PUBACK).code()).isEqualTo(0x90);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void resendsWhatIsUnacknowledgedOnlyAfterAReconnect(int level) throws IOException {
        WireClient publisher = scene.client(level).store(QOS_1 | RETAIN, topic, "retained");
        WireClient first = scene.session(level, id).subscribed(topic, 2);
        Packet retained = first.expect(PUBLISH);
        publisher.store(QOS_1, topic, "acknowledged").store(QOS_2, topic, "received");
        publisher.store(QOS_1, topic, "one").store(QOS_2, topic, "two");
        first.take();
        int received = first.expect(PUBLISH).packetId();
        Packet one = first.expect(PUBLISH);
        Packet two = first.expect(PUBLISH);
        first.reply(PUBREC, received).expectSuccess(PUBREL, received);
        scene.advanceAndSweep(120);
        first.ping().drop();

        WireClient second = scene.session(level, id);
        expectAgain(second, retained);
        second.expectSuccess(PUBREL, received);
        expectAgain(second, one);
        expectAgain(second, two);
        second.reply(PUBACK, retained.packetId()).reply(PUBCOMP, received).reply(PUBACK, one.packetId());
        second.reply(PUBREC, two.packetId()).expectSuccess(PUBREL, two.packetId());
        second.reply(PUBCOMP, two.packetId()).disconnect();

        WireClient third = scene.session(level, id);
        publisher.store(QOS_1, topic, "end");
        assertThat(third.take().payload()).isEqualTo("end");
    }

    private static void expectAgain(WireClient client, Packet first) throws IOException {
        Packet again = client.expect(PUBLISH);
        assertThat(first.flags() & DUP).isZero();
        assertThat(again.flags()).isEqualTo(first.flags() | DUP);
        assertThat(again.packetId() + again.payload()).isEqualTo(first.packetId() + first.payload());
    }

    @Test
    void aMessageThatTheClientRejectsIsNotResent() throws IOException {
        WireClient first = scene.session(5, id).subscribed(topic, 2);
        WireClient publisher = scene.client(5).store(QOS_1, topic, "one").store(QOS_2, topic, "two");
        first.send(0x40, (short) first.expect(PUBLISH).packetId(), 0x80, props(REASON_STRING, "no"));
        first.send(0x50, (short) first.expect(PUBLISH).packetId(), 0x87).ping();
        assertThat(first.reply(PUBREC, 999).expect(PUBREL).code())
                .as("unknown packet id")
                .isEqualTo(0x92);
        first.drop();
        publisher.store(QOS_1, topic, "end");
        assertThat(scene.session(5, id).take().payload()).isEqualTo("end");
    }

    @Test
    void theReceiveMaximumHoldsBackOnlyPublishes() throws IOException {
        WireClient client = scene.socket(5).connect(0, 0, props(0x11, 60L, RECEIVE_MAXIMUM, (short) 2), id);
        WireClient witness = scene.client(5).subscribed(topic, 0);
        client.accepted().subscribed(topic, 2);
        scene.client(5).store(QOS_2, topic, "a").store(QOS_2, topic, "b").store(QOS_2, topic, "c");
        int a = client.expect(PUBLISH).packetId();
        int b = client.expect(PUBLISH).packetId();
        assertThat(List.of(witness.take(), witness.take(), witness.take())).hasSize(3);
        client.ping().subscribed(id + "/other", 0).store(QOS_1, id + "/out", "");
        client.reply(PUBREC, a).expectSuccess(PUBREL, a).reply(PUBREC, b).expectSuccess(PUBREL, b);
        client.ping().drop();

        client = scene.socket(5).connect(0, 0, props(0x11, 60L, RECEIVE_MAXIMUM, (short) 1), id);
        client.accepted().expectSuccess(PUBREL, a).expectSuccess(PUBREL, b);
        client.reply(PUBCOMP, a).ping().reply(PUBCOMP, b);
        assertThat(client.take().payload()).isEqualTo("c");
    }

    // Retained messages

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void theLastRetainedMessageGoesToNewSubscriptions(int level) throws IOException {
        WireClient earlier = scene.client(level).subscribed(topic, 0);
        WireClient publisher = scene.client(level).store(QOS_2 | RETAIN, topic, "old");
        assertThat(scene.client(level).subscribed(topic, 2).take().flags()).isEqualTo(QOS_2 | RETAIN);
        publisher.store(RETAIN, topic, "new").store(QOS_1, topic, "not retained");
        assertThat(List.of(earlier.take(), earlier.take(), earlier.take()))
                .extracting(Packet::flags)
                .containsOnly(0);
        Packet retained = scene.client(level).subscribed(id + "/+", 2).take();
        assertThat(retained.payload() + " " + retained.flags()).isEqualTo("new " + RETAIN);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void anEmptyRetainedMessageIsDeliveredAndRemovesTheStoredOne(int level) throws IOException {
        WireClient publisher = scene.client(level).store(QOS_1 | RETAIN, topic, "old");
        WireClient earlier = scene.client(level).subscribed(topic, 0);
        assertThat(earlier.take().payload()).isEqualTo("old");
        publisher.store(QOS_1 | RETAIN, topic, "");
        assertThat(earlier.take().payload()).isEmpty();
        WireClient later = scene.client(level).subscribed(topic, 0);
        publisher.store(QOS_1, topic, "end");
        assertThat(later.take().payload()).isEqualTo("end");
    }

    @Test
    void retainHandlingDecidesWhenRetainedMessagesAreSent() throws IOException {
        WireClient publisher = scene.client(5).store(QOS_1 | RETAIN, topic, "retained");
        WireClient whenNew = scene.client(5).subscribed(topic, 0x10);
        assertThat(whenNew.take().payload()).isEqualTo("retained");
        whenNew.subscribed(topic, 0x10);
        WireClient never = scene.client(5).subscribed(topic, 0x20);
        publisher.store(QOS_1, topic, "end");
        assertThat(whenNew.take().payload()).isEqualTo("end");
        assertThat(never.take().payload()).isEqualTo("end");
    }

    @Test
    void retainAsPublishedKeepsTheFlag() throws IOException {
        WireClient subscriber = scene.client(5).subscribed(topic, RETAIN_AS_PUBLISHED);
        scene.client(5).store(QOS_1 | RETAIN, topic, "a").store(QOS_1, topic, "b");
        assertThat(List.of(subscriber.take().flags(), subscriber.take().flags()))
                .containsExactly(RETAIN, 0);
    }

    // Properties

    @ParameterizedTest
    @CsvSource({"1, text/plain, a/b, 17, plain", "0, '', 'x\u0002y', '', ''"})
    void propertiesArriveUnaltered(int format, String type, String response, String correlation, String value)
            throws IOException {
        WireClient subscriber = scene.client(5).subscribed(topic, 0);
        Props properties = props(
                0x01,
                format,
                0x03,
                type,
                0x08,
                response,
                0x09,
                correlation,
                0x26,
                "z",
                value,
                0x26,
                "a",
                "温",
                0x26,
                "m",
                "2");
        scene.client(5).store(QOS_1 | RETAIN, topic, properties, "m");
        for (Packet message :
                List.of(subscriber.take(), scene.client(5).subscribed(topic, 0).take())) {
            assertThat(Stream.of(0x01, 0x03, 0x08, 0x09).map(message::property))
                    .containsExactly(format, type, response, correlation);
            assertThat(message.all(USER_PROPERTY)).containsExactly("z=" + value, "a=温", "m=2");
        }
    }

    @Test
    void aMessageExpiresUnlessItsDeliveryHasBegun() throws IOException {
        WireClient first = scene.session(5, id).subscribed(topic, 2);
        WireClient publisher = scene.client(5).store(QOS_2, topic, props(EXPIRY, 5L), "begun");
        Packet begun = first.expect(PUBLISH);
        first.drop();
        publisher.store(QOS_1, topic, props(EXPIRY, 5L), "expires").store(QOS_1, topic, props(EXPIRY, 100L), "lasts");
        publisher.publish(QOS_2, id + "/other", 700, props(EXPIRY, 5L), "").expectSuccess(PUBREC, 700);
        scene.advance(30);
        publisher.reply(PUBREL, 700).expectSuccess(PUBCOMP, 700);
        WireClient second = scene.session(5, id);
        expectAgain(second, begun);
        Packet lasts = second.expect(PUBLISH);
        assertThat(lasts.payload() + " " + lasts.property(EXPIRY)).isEqualTo("lasts 70");
    }

    @Test
    void restoredSessionsAndMessagesOutlastTheHold(@TempDir Path folder) throws IOException {
        try (var restored = new WireScene(folder)) {
            for (String clientId : List.of("early", "late")) {
                restored.socket(5)
                        .connect(0, 0, props(0x11, 60L), clientId)
                        .accepted()
                        .subscribed(topic, 1)
                        .disconnect();
            }
            restored.client(5).store(QOS_1, topic, props(EXPIRY, 60L), "held");
            restored.server.stopServing();
            long nowMs = restored.server.broker().timeMs();
            var end = new RetentionHold.RestoredEnd(nowMs, 0);
            restored.server.<RetentionHold.RestoredEnd>commit(
                    outcome -> StateCommands.put(RetentionHold.RESTORED, end, outcome));
            restored.server.<Long>commit(
                    outcome -> StateCommands.put(RetentionHold.UNTIL_MS, nowMs + 3_600_000, outcome));
            restored.server.startServing();

            restored.advanceAndSweep(1_800);
            assertThat(restored.session(5, "early").take().payload()).isEqualTo("held");

            restored.advanceAndSweep(1_801);
            restored.session(5, "late").ping();
        }
    }

    @Test
    void topicAliasesStayWithinTheClientsMaximumAndConnection() throws IOException {
        WireClient without = scene.client(5).subscribed(id + "/#", 0);
        WireClient publisher = scene.client(5);
        for (int connection = 0; connection < 2; connection++) {
            WireClient with = scene.socket(5).connect(0, 0, props(0x11, 60L, 0x22, (short) 2), id);
            with.accepted().subscribed(id + "/#", 0);
            List<String> seen = new ArrayList<>();
            for (String level : List.of("a", "b", "c", "b", "a", "c")) {
                publisher.store(QOS_1, id + "/" + level, "");
                Packet message = with.take();
                seen.add(message.topic().replace(id, "") + " " + message.all(TOPIC_ALIAS));
                assertThat(without.take().properties()).isEmpty();
            }
            assertThat(seen).containsExactly("/a [1]", "/b [2]", "/c []", " [2]", " [1]", "/c []");
            with.disconnect();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aMessageAboveTheMaximumPacketSizeIsSkipped(int aliases) throws IOException {
        Props limits = props(MAXIMUM_PACKET_SIZE, 40L, RECEIVE_MAXIMUM, (short) 1, 0x22, (short) aliases);
        WireClient small = scene.client(5, limits).subscribed(topic, 1);
        String fits = "x".repeat(40 - 7 - topic.length());
        scene.client(5).store(QOS_1, topic, fits + "x").store(QOS_1, topic, fits);
        Packet message = small.take();
        assertThat(message.topic() + message.payload()).isEqualTo(topic + fits);
        assertThat(message.bytes()).isEqualTo(40);
    }

    @Test
    void reasonStringsAreLeftOutIfUnwantedOrTooLarge() throws IOException {
        assertThat(rejections(NONE)).allMatch(each -> each.reason().contains("expected"));
        assertThat(rejections(props(0x17, 0)).subList(0, 3))
                .allMatch(each -> each.properties().isEmpty());
        assertThat(rejections(props(MAXIMUM_PACKET_SIZE, 29L)))
                .allMatch(each -> each.properties().isEmpty());
    }

    private static List<Packet> rejections(Props options) throws IOException {
        WireClient client = scene.client(5, options);
        client.store(QOS_2, "reasons", "");
        return List.of(
                client.publish(QOS_1, "$SYS/x", 1, NONE, "").expect(PUBACK),
                client.publish(QOS_2, "$SYS/x", 1, NONE, "").expect(PUBREC),
                client.subscribe(NONE, "a#", 0),
                client.send(0x36, "t").expect(DISCONNECT),
                scene.socket(5).connect(CLEAN, 0, options, "line\nbreak").expect(CONNACK));
    }

    @Test
    void aResponseAboveTheMaximumPacketSizeEndsTheConnection() throws IOException {
        WireClient small = scene.client(5, props(MAXIMUM_PACKET_SIZE, 30L));
        assertThat(small.unsubscribe(IntStream.range(0, 25).mapToObj(i -> "f").toArray())
                        .bytes())
                .isEqualTo(30);
        small.send(
                0xA2,
                (short) 9,
                NONE,
                encode(5, IntStream.range(0, 26).mapToObj(i -> "f").toArray()));
        small.expectEnd(0x95);
    }

    // Subscriptions

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void oneSubackAnswersAllFiltersInOrder(int level) throws IOException {
        WireClient client = scene.client(level);
        assertThat(client.subscribe(NONE, id + "/a", 2, "$other", 1, id + "/b", 0, id + "/c", 1)
                        .codes())
                .containsExactly(2, level == 5 ? 0x8F : 0x80, 0, 1);
        WireClient publisher = scene.client(level);
        for (String name : List.of("/a", "/b", "/c")) {
            publisher.store(QOS_1, id + name, "");
            assertThat(client.take().topic()).isEqualTo(id + name);
        }
    }

    @Test
    void anInvalidFilterGetsItsReasonCode() throws IOException {
        WireClient client = scene.client(5);
        for (String filter :
                List.of("", "t/#/x", "t#", "t/+x", "$share//t", "$share/g", "$share/g/", "$share/+/t", "$share/g#/t")) {
            assertThat(client.subscribe(NONE, filter, 0).code()).as(filter).isEqualTo(0x8F);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void subscribingAgainReplacesTheSubscriptionWithoutAGap(int level) throws IOException {
        WireClient publisher = scene.client(level).store(QOS_1 | RETAIN, topic, "retained");
        WireClient client = scene.client(level).subscribed(topic, 0);
        assertThat(client.take().payload()).isEqualTo("retained");
        IntStream.range(0, 100).forEach(i -> publisher.publish(0, topic, 0, NONE, "m" + i));
        publisher.flush();
        client.send(0x82, (short) 9, NONE, topic, 1);
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 102; i++) {
            Packet next = client.read();
            seen.add(next.type() == SUBACK ? "suback" : next.payload());
        }
        assertThat(seen.stream().filter(each -> each.startsWith("m")))
                .containsExactlyElementsOf(
                        IntStream.range(0, 100).mapToObj(i -> "m" + i).toList());
        assertThat(seen).contains("suback", "retained");
        publisher.store(QOS_2, topic, "once").store(QOS_1, topic, "end");
        assertThat(client.take().flags()).isEqualTo(QOS_1);
        assertThat(client.take().payload()).isEqualTo("end");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void overlappingSubscriptionsGetOneCopyWithTheHighestQos(int level) throws IOException {
        WireClient client = scene.client(level);
        client.subscribe(props(IDENTIFIER, 7), id + "/#", 0);
        client.subscribe(props(IDENTIFIER, 0xAC, 0x02), id + "/+", 2);
        client.subscribed(topic, 1);
        WireClient publisher = scene.client(level).store(QOS_2, topic, "once");
        Packet message = client.take();
        assertThat(message.flags()).isEqualTo(QOS_2);
        assertThat(message.all(IDENTIFIER))
                .containsExactlyInAnyOrderElementsOf(level == 5 ? List.of(7, 300) : List.of());
        publisher.store(QOS_1, topic, "end");
        assertThat(client.take().payload()).isEqualTo("end");
    }

    @Test
    void noLocalWithholdsAClientsOwnMessages() throws IOException {
        WireClient client = scene.client(5).subscribed(topic, NO_LOCAL).store(QOS_1, topic, "own");
        scene.client(5).store(QOS_1, topic, "another's");
        assertThat(client.take().payload()).isEqualTo("another's");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void unsubscribingRemovesExactlyTheNamedFilters(int level) throws IOException {
        WireClient client = scene.client(level);
        client.subscribe(NONE, topic, 2, id + "/b", 0, id + "/kept", 0);
        WireClient publisher = scene.client(level).store(QOS_2, topic, "in flight");
        int inFlight = client.expect(PUBLISH).packetId();
        assertThat(client.unsubscribe(id + "/#", topic, id + "/KEPT", id + "/b").codes())
                .containsExactlyElementsOf(level == 5 ? List.of(0x11, 0, 0x11, 0) : List.of());
        client.unsubscribe("unknown");
        client.reply(PUBREC, inFlight).expectSuccess(PUBREL, inFlight).reply(PUBCOMP, inFlight);
        WireClient witness = scene.client(level).subscribed(id + "/#", 0);
        for (String name : List.of(topic, id + "/b", id + "/kept")) {
            publisher.store(QOS_1, name, "");
            assertThat(witness.take().topic()).isEqualTo(name);
        }
        assertThat(client.take().topic()).isEqualTo(id + "/kept");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void filtersMatchLevelsAndBytesExactly(int level) throws IOException {
        List<String> names = List.of("", "/", "/a", "/A", "/a/", "/a/b", "/\uFEFFa", "/\u00E9", "/e\u0301", "/ a");
        Map<String, List<String>> matches = Map.of(
                "/#", names,
                "/+", List.of("/", "/a", "/A", "/\uFEFFa", "/\u00E9", "/e\u0301", "/ a"),
                "/a", List.of("/a"),
                "/a/#", List.of("/a", "/a/", "/a/b"),
                "/+/b", List.of("/a/b"),
                "/\uFEFFa", List.of("/\uFEFFa"),
                "/\u00E9", List.of("/\u00E9"));
        Map<String, WireClient> clients = new HashMap<>();
        for (String filter : matches.keySet()) {
            clients.put(filter, scene.client(level).subscribed(id + filter, 0));
        }
        WireClient publisher = scene.client(level);
        for (String name : names) {
            publisher.store(QOS_1, id + name, "");
            for (Map.Entry<String, List<String>> each : matches.entrySet()) {
                if (each.getValue().contains(name)) {
                    assertThat(Objects.requireNonNull(clients.get(each.getKey()))
                                    .take()
                                    .topic())
                            .isEqualTo(id + name);
                }
            }
        }
        for (WireClient client : clients.values()) {
            client.ping();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aLeadingWildcardDoesNotMatchDollarTopics(int level) throws IOException {
        String state = "/broker/connection/" + id + "/state";
        WireClient wildcard = scene.client(level).subscribed("+" + state, 0).subscribed("+/broker/#", 0);
        WireClient exact = scene.client(level).subscribed("$SYS" + state, 0);
        WireClient bridge = scene.socket(level).connect(CLEAN, 0, NONE, id).accepted();
        bridge.store(QOS_1 | RETAIN, "$SYS" + state, "1").store(QOS_1, id + state, "ordinary");
        assertThat(exact.take().payload()).isEqualTo("1");
        assertThat(wildcard.take().payload()).isEqualTo("ordinary");
    }

    @Test
    void aPausedSharedSubscriptionGetsTheMessagesOfItsPauseAfterwards() throws IOException {
        WireClient publisher = scene.client(5).store(QOS_1, topic, "before");
        Set<GroupConfig> others = Set.copyOf(scene.server.broker().catalog().groups());
        WireClient member = scene.client(5).subscribed("$share/g/" + topic, 0);
        GroupConfig group = scene.server.broker().catalog().groups().stream()
                .filter(each -> !others.contains(each))
                .findAny()
                .orElseThrow();
        var paused = new GroupConfig(group.name(), false, true, false, 1, 2, true, Map.of(), group.retryPolicy());
        scene.server.<GroupConfig>commit(outcome -> StateCommands.putGroup(paused, outcome));
        publisher.store(QOS_1, topic, "1").store(QOS_1, topic, "2");
        member.ping();

        scene.server.<GroupConfig>commit(outcome -> StateCommands.putGroup(group, outcome));

        assertThat(List.of(member.take().payload(), member.take().payload())).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void aSharedMessageHasItsMembersQosAndEndsWithARejection() throws IOException {
        String filter = "$share/g/" + topic;
        WireClient publisher = scene.client(5).store(QOS_1, topic, "creates the topic");
        WireClient first = scene.client(5);
        assertThat(first.subscribe(NONE, filter, 2).code()).as("never QoS 2").isEqualTo(1);
        publisher.store(QOS_2, topic, "rejected");
        Packet message = first.expect(PUBLISH);
        assertThat(message.flags()).isEqualTo(QOS_1);
        first.send(0x40, (short) message.packetId(), 0x80).disconnect();
        WireClient second = scene.client(5).subscribed(filter, 0);
        publisher.store(QOS_2, topic, "end");
        Packet end = second.take();
        assertThat(end.payload() + " " + end.flags()).isEqualTo("end 0");
    }

    // MQTT 3.1

    @Test
    void servesMqtt31WithItsDifferences() throws IOException {
        WireClient first = scene.socket(3).connect(0x80, 0, NONE, id).accepted(); // The user name may be missing.
        assertThat(first.send(0x82 | DUP, (short) 1, topic, 2).expect(SUBACK).code())
                .isEqualTo(2);
        first.disconnect();
        WireClient publisher = scene.client(3).publish(QOS_2, topic, 7, NONE, "queued");
        publisher.expectSuccess(PUBREC, 7).send(0x62 | DUP, (short) 7).expectSuccess(PUBCOMP, 7);
        WireClient second = scene.socket(3).connect(0, 0, NONE, id);
        assertThat(second.expect(CONNACK).flags()).as("no Session Present").isZero();
        assertThat(second.take().payload()).isEqualTo("queued");
        assertThat(scene.socket(3).connect(CLEAN, 0, NONE, "").expect(CONNACK).code())
                .isEqualTo(2);
    }
}
