package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.broker.core.CreationRules;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The whole server with Eclipse Paho's client. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class MqttServerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long DAY_S = 86_400;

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

    private static void until(List<?> received, int count) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(received).hasSizeGreaterThanOrEqualTo(count));
    }

    @Test
    void deliversAlthoughGroupsAreNotAutoCreated() throws Exception {
        server.creation = new CreationRules(true, false);
        server.restart();
        try (var from = TestClient.connect(server.uri(), "from");
                var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("sensors/#", 1);
            from.publish("sensors/7", "21", 1);
            until(to.received, 1);
        }
    }

    @Test
    void deliversWithEachQualityOfServiceAndInOrder() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from");
                var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("sensors/+/temp", 2);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                from.publish("sensors/7/temp", Integer.toString(i), i % 3);
                expected.add("sensors/7/temp=" + i);
            }
            from.publish("sensors/7/humidity", "not wanted", 1);
            until(to.received, 30);
            assertThat(to.received).containsExactlyElementsOf(expected);
            assertThat(to.messages).extracting(MqttMessage::getQos).startsWith(0, 1, 2);
        }
    }

    @Test
    void theNextLeadershipOfTheSameServerHasNoneOfTheConnectionsAndAllOfTheState() throws Exception {
        try (var before = TestClient.connect(server.uri(), "before")) {
            before.retain("lamp", "on");

            server.leadAgain();

            await().atMost(PATIENCE).until(() -> !before.client.isConnected());
        }
        try (var after = TestClient.connect(server.uri(), "after")) {
            after.client.subscribe("lamp", 1);
            assertThat(after.awaitReceived(1)).containsExactly("lamp=on");
        }
    }

    @Test
    void mqtt5PropertiesAreDeliveredWithTheMessage() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from");
                var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("a/#", 1);
            var properties = new MqttProperties();
            properties.setContentType("text/plain");
            properties.setResponseTopic("answers/1");
            properties.setCorrelationData(new byte[] {0, 1, 2});
            properties.setMessageExpiryInterval(60L);
            var user = List.of(new UserProperty("k", "1"), new UserProperty("k", "2"), new UserProperty("TAGS", ""));
            properties.setUserProperties(user);
            from.client.publish("a/b", new MqttMessage("x".getBytes(StandardCharsets.UTF_8), 1, false, properties));
            until(to.received, 1);
            MqttProperties got = to.messages.get(0).getProperties();
            assertThat(got.getContentType()).isEqualTo("text/plain");
            assertThat(got.getResponseTopic()).isEqualTo("answers/1");
            assertThat(got.getCorrelationData()).containsExactly(0, 1, 2);
            assertThat(got.getMessageExpiryInterval()).isEqualTo(60L);
            assertThat(got.getUserProperties()).isEqualTo(user);
        }
    }

    @Test
    void offlineSessionKeepsItsMessagesAcrossARestart() throws Exception {
        try (var away = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            away.client.subscribe("jobs/#", 2);
        }
        try (var from = TestClient.connect(server.uri(), "from")) {
            from.publish("jobs/1", "a", 1);
            from.publish("jobs/new", "b", 2);
        }
        server.restart();
        try (var from = TestClient.connect(server.uri(), "from")) {
            from.publish("jobs/1", "c", 2);
        }
        try (var back = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            until(back.received, 3);
            assertThat(back.received).containsExactlyInAnyOrder("jobs/1=a", "jobs/new=b", "jobs/1=c");
            await().atMost(PATIENCE).until(() -> server.finished("away") == 3);
        }
        server.restart();
        try (var again = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S));
                var from = TestClient.connect(server.uri(), "from")) {
            from.publish("jobs/last", "d", 1);
            until(again.received, 1);
            assertThat(again.received).containsExactly("jobs/last=d"); // nothing comes twice
        }
    }

    @Test
    void exactlyOnceHoldsWhileTheServerIsStartedAgain() throws Exception {
        MqttConnectionOptions lasting = TestClient.options(DAY_S);
        lasting.setAutomaticReconnect(true);
        lasting.setAutomaticReconnectDelay(1, 1);
        int count = 60;
        try (var to = TestClient.connect(server.uri(), "to", lasting);
                var from = TestClient.connect(server.uri(), "from", lasting)) {
            to.client.subscribe("exact/#", 2);
            var publisher = new Thread(() -> IntStream.range(0, count).forEach(i -> publishWhateverHappens(from, i)));
            publisher.start();
            until(to.receivedOnce, 15);
            server.restart();
            until(to.receivedOnce, 30);
            server.restart();
            publisher.join();
            until(to.receivedOnce, count);
            assertThat(to.receivedOnce)
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, count)
                            .mapToObj(i -> "exact/x=" + i)
                            .toList());
        }
    }

    /** What Paho has taken it keeps, and sends again by itself; what it refuses since it is not connected, or not any more, it has not taken. */
    private static void publishWhateverHappens(TestClient from, int i) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> {
            try {
                from.publish("exact/x", Integer.toString(i), 2);
                return true;
            } catch (MqttException e) {
                return e.getReasonCode() != MqttClientException.REASON_CODE_CLIENT_NOT_CONNECTED
                        && e.getReasonCode() != MqttClientException.REASON_CODE_CLIENT_DISCONNECTING;
            }
        });
    }

    @Test
    void laterSubscribersReceiveRetainedMessages() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from")) {
            from.client.publish("home/light", "on".getBytes(StandardCharsets.UTF_8), 1, true);
            from.client.publish("home/heat", "21".getBytes(StandardCharsets.UTF_8), 1, true);
            from.client.publish("home/light", "off".getBytes(StandardCharsets.UTF_8), 1, true);
            from.client.publish("home/heat", new byte[0], 1, true);
        }
        server.restart();
        try (var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("home/+", 1);
            until(to.received, 1);
            assertThat(to.received).containsExactly("home/light=off");
            assertThat(to.messages.get(0).isRetained()).isTrue();
            var never = new MqttSubscription("home/#", 1);
            never.setRetainHandling(2);
            to.client.subscribe(new MqttSubscription[] {never});
            to.publish("home/end", "x", 1);
            until(to.received, 2);
            assertThat(to.received).containsExactly("home/light=off", "home/end=x");
        }
    }

    @Test
    void aWillIsPublishedWhenItsClientIsGone() throws Exception {
        try (var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("gone/#", 1);
            MqttConnectionOptions options = TestClient.options(0);
            options.setWill("gone/x", new MqttMessage("bye".getBytes(StandardCharsets.UTF_8), 1, false, null));
            var leaves = TestClient.connect(server.uri(), "leaves", options);
            leaves.close(); // says so: no will
            var lost = TestClient.connect(server.uri(), "lost", options);
            try (var second = TestClient.connect(server.uri(), "lost")) { // takes its place
                until(to.received, 1);
                assertThat(second.client.isConnected()).isTrue();
                lost.awaitConnectionLoss();
                assertThat(lost.disconnectReason).isEqualTo(0x8E);
            }
            assertThat(to.received).containsExactly("gone/x=bye");
            lost.client.close(true);
        }
    }

    @Test
    void aWillWithADelayDoesNotOutliveItsSession() throws Exception {
        try (var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("gone/#", 1);
            MqttConnectionOptions options = TestClient.options(0);
            options.setWill("gone/x", new MqttMessage("bye".getBytes(StandardCharsets.UTF_8), 1, false, null));
            options.getWillMessageProperties().setWillDelayInterval(DAY_S);
            var lost = TestClient.connect(server.uri(), "lost", options);
            try (var second = TestClient.connect(server.uri(), "lost")) { // takes its place
                until(to.received, 1);
                assertThat(second.client.isConnected()).isTrue();
            }
            lost.awaitConnectionLoss();
            lost.client.close(true);
        }
    }

    /** They connect again at once, and an upgrade would else report each device as gone. */
    @Test
    void noWillIsPublishedWhenItIsTheServerThatGoes() throws Exception {
        MqttConnectionOptions options = TestClient.options(0);
        options.setWill("gone/x", new MqttMessage("bye".getBytes(StandardCharsets.UTF_8), 1, false, null));
        try (var stays = TestClient.connect(server.uri(), "stays", options)) {
            stays.publish("gone/y", "makes the topic", 1);
            server.restart();
            stays.awaitConnectionLoss();
            assertThat(server.stored("gone")).isEqualTo(1);
        }
    }

    @Test
    void sharedMessagesGoToOneEachAndToOthersWhenItGoes() throws Exception {
        try (var from = TestClient.connect(server.uri(), "from");
                var one = TestClient.connect(server.uri(), "one")) {
            from.publish("work/before", "not wanted", 1);
            one.client.subscribe("$share/workers/work/#", 1);
            var two = TestClient.connect(server.uri(), "two");
            two.client.subscribe("$share/workers/work/#", 1);
            for (int i = 0; i < 40; i++) {
                from.publish("work/" + i, "x", 1);
            }
            await().atMost(PATIENCE).until(() -> one.received.size() + two.received.size() >= 40);
            two.flushAcknowledgements();
            two.close();
            from.publish("work/last", "y", 1);
            await().atMost(PATIENCE).until(() -> one.received.contains("work/last=y"));
            List<String> all = new ArrayList<>(one.received);
            all.addAll(two.received);
            assertThat(all).hasSize(41).doesNotHaveDuplicates();
        }
    }

    @Test
    void sharedSubscriptionContinuesAfterItsMessagesExpire() throws Exception {
        server.close();
        SessionLimits noMemory = new SessionLimits(DAY_S, 10, 10, 1 << 20, 10, 10, 4, SessionLimits.BY_BUDGET);
        server = new MqttFixture(folder, MqttConnectionLimits.DEFAULT, noMemory);
        MqttConnectionOptions oneByOne = TestClient.options(0);
        oneByOne.setReceiveMaximum(1);
        oneByOne.setKeepAliveInterval(0); // deleteAll advances the server's clock
        try (var from = TestClient.connect(server.uri(), "from", oneByOne);
                var slow = TestClient.connect(server.uri(), "slow", oneByOne)) {
            from.publish("work/before", "not wanted", 1);
            slow.client.setManualAcks(true);
            slow.client.subscribe("$share/workers/work/#", 1);
            for (int i = 0; i < 40; i++) {
                from.publish("work/" + i, "x".repeat(30_000), 1);
            }
            finishWith(slow, 0); // so that it takes as many as it may have
            await().atMost(PATIENCE).until(() -> slow.messages.size() == 2);
            server.deleteAll();
            from.publish("work/last", "y", 1);
            for (int i = 1; !slow.received.contains("work/last=y"); i++) {
                finishWith(slow, i);
            }
        }
    }

    private static void finishWith(TestClient client, int number) throws MqttException {
        await().atMost(PATIENCE).until(() -> client.messages.size() > number);
        client.client.messageArrivedComplete(client.messages.get(number).getId(), 1);
    }

    @Test
    void noLocalKeepsAClientsOwnMessagesFromIt() throws Exception {
        try (var chat = TestClient.connect(server.uri(), "chat");
                var other = TestClient.connect(server.uri(), "other")) {
            var others = new MqttSubscription("room/1", 1);
            others.setNoLocal(true);
            chat.client.subscribe(new MqttSubscription[] {others});
            chat.publish("room/1", "mine", 1);
            other.publish("room/1", "theirs", 1);
            until(chat.received, 1);
            assertThat(chat.received).containsExactly("room/1=theirs");
        }
    }

    @Test
    void unsupportedFilterIsRejectedWithItsReasonCode() throws Exception {
        try (var client = TestClient.connect(server.uri(), "client")) {
            assertThat(client.client
                            .subscribe(new MqttSubscription[] {new MqttSubscription("$other/#", 1)})
                            .getReasonCodes())
                    .containsExactly(0x8F);
        }
    }

    /** Paho uses aliases as soon as it may. */
    @Test
    void topicAliasesStandForTheirTopicsWhereTheyAreAllowed() throws Exception {
        server.close();
        MqttConnectionLimits two = MqttConnectionLimits.DEFAULT.with(10, PATIENCE.toMillis(), 2);
        server = new MqttFixture(folder, two, SessionLimits.DEFAULT);
        try (var from = TestClient.connect(server.uri(), "from");
                var to = TestClient.connect(server.uri(), "to")) {
            to.client.subscribe("alias/#", 1);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                from.publish("alias/" + i % 3, Integer.toString(i), 1);
                expected.add("alias/" + i % 3 + "=" + i);
            }
            until(to.received, expected.size());
            assertThat(to.received).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /** The answer to the first release was lost with the connection: the client is not told that its message failed. */
    @Test
    void aMessageThatIsReleasedAgainIsDone() throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            byte[] connect = {0x10, 14, 0, 4, 'M', 'Q', 'T', 'T', 5, 2, 0, 0, 0, 0, 1, 'c'};
            byte[] release = {0x62, 2, 0, 7};
            socket.getOutputStream().write(connect);
            socket.getOutputStream().write(release);
            var answers = new DataInputStream(socket.getInputStream());
            assertThat(answers.readUnsignedByte()).isEqualTo(0x20);
            answers.readFully(new byte[answers.readUnsignedByte()]);
            assertThat(answers.readUnsignedByte()).isEqualTo(0x70);
            byte[] completed = new byte[answers.readUnsignedByte()];
            answers.readFully(completed);
            assertThat(completed).startsWith(0, 7);
            assertThat(completed.length == 2 || completed[2] == 0).as("success").isTrue();
        }
    }

    @Test
    void theOldestMessagesGoWhereTooManyWait() throws Exception {
        server.close();
        SessionLimits few = new SessionLimits(DAY_S, 10, 10, 1 << 20, 10, 10, 1 << 20, SessionLimits.BY_BUDGET);
        server = new MqttFixture(folder, MqttConnectionLimits.DEFAULT, few);
        try (var away = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            away.client.subscribe("many", 1);
        }
        try (var from = TestClient.connect(server.uri(), "from", TestClient.options(DAY_S))) {
            from.client.subscribe("many", 1);
            for (int i = 0; i < 30; i++) {
                from.publish("many", Integer.toString(i), 1);
            }
            await().atMost(PATIENCE).until(() -> from.received.contains("many=29")); // so the other one has it waiting
        }
        try (var back = TestClient.connect(server.uri(), "away", TestClient.options(DAY_S))) {
            until(back.received, 10);
            assertThat(back.received).startsWith("many=20").endsWith("many=29").hasSize(10);
        }
    }
}
