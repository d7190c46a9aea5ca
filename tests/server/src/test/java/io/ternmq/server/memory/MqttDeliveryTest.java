package io.ternmq.server.memory;

import static io.ternmq.server.memory.MqttSocket.NONE;
import static io.ternmq.server.memory.MqttSocket.PERSISTENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.ServerFixture;
import io.ternmq.server.memory.MqttSocket.Packet;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT messages that must not be lost, altered or given to another user, packet by packet. */
@Tag("soak")
class MqttDeliveryTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int WILL = 0x04;
    private static final int CLEAN_START = 0x02;
    private static final int LOGIN = 0xC0;

    /** The CONNECT property for a Maximum Packet Size of 512. */
    private static final byte[] SMALL_PACKETS = {0x27, 0, 0, 2, 0};

    private static ServerFixture shared;
    private static int port;

    private final List<MqttSocket> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) {
        shared = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false");
        port = port(shared);
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @AfterEach
    void closeClients() throws IOException {
        for (MqttSocket client : clients) {
            client.close();
        }
    }

    @Test
    void aSharedSubscriptionGetsWhatIsPublishedRightAfterItsSuback() throws Exception {
        MqttSocket sender = client(port, "early-sender", NONE);
        for (int i = 0; i < 40; i++) {
            sender.store("early/" + i, bytes("before"));
            MqttSocket worker = client(port, "early-worker" + i, NONE).subscribed(1, "$share/workers/early/" + i);
            sender.store("early/" + i, bytes("job"));

            assertThat(text(worker.take())).isEqualTo("job");
        }
    }

    @Test
    void aSharedSubscriptionGetsAllOfATopicCreatedLaterEvenIfAnotherMemberJoinsFirst(@TempDir Path data)
            throws Exception {
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false")) {
            client(port(server), "away", PERSISTENT)
                    .subscribed(1, "$share/workers/later/#")
                    .send(0xE0)
                    .read();
            MqttSocket sender = client(port(server), "sender", NONE);
            for (int i = 0; i < 10; i++) {
                sender.store("later/" + i, bytes("job " + i));
            }
        }
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false")) {
            MqttSocket worker = client(port(server), "joins", NONE).subscribed(1, "$share/workers/later/#");

            assertThat(take(worker, 10)).containsExactlyInAnyOrderElementsOf(numbered("job ", 10));
        }
    }

    @Test
    void subscribersAreMembersOfTheirGroupsAndNoProducers() throws Exception {
        MqttSocket worker = client(port, "member-shared", NONE).subscribed(1, "$share/crew/members");
        client(port, "member-plain", NONE).subscribed(1, "members");

        assertThat(http(shared, "GET", "groups/crew%7Cmembers", "").body()).contains("\"members\":1");
        assertThat(http(shared, "GET", "connections", "").body())
                .containsOnlyOnce("member-plain")
                .containsOnlyOnce("member-shared");

        worker.close();
        await().atMost(SmallServer.PATIENCE)
                .until(() -> !http(shared, "GET", "connections", "").body().contains("member-shared"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everythingSentBeforeACleanDisconnectIsHandled(boolean awaitsConnack) throws Exception {
        String topic = "closing" + awaitsConnack;
        MqttSocket reader = client(port, topic + "-reader", NONE).subscribed(1, topic + "/#");
        try (MqttSocket sender = new MqttSocket(port).connect(WILL, NONE, topic, 0, topic + "/will", "gone")) {
            if (awaitsConnack) {
                sender.read();
            }
            for (String body : numbered("m", 200)) {
                sender.publish(topic + "/data", bytes(body), 0, false);
            }
            sender.send(0xE0).flush();
        }

        assertThat(take(reader, 200)).isEqualTo(numbered("m", 200));
        client(port, topic, NONE).store(topic + "/will", bytes("no will came before this"));
        assertThat(text(reader.take())).isEqualTo("no will came before this");
    }

    @Test
    void aDelayedWillIsDroppedOnResumeAndPublishedOnCleanStart() throws Exception {
        MqttSocket reader = client(port, "wills-reader", NONE).subscribed(1, "wills");
        byte[] anHour = {5, 0x18, 0, 0, 0x0E, 0x10};
        for (String will : List.of("resumed", "replaced")) {
            try (MqttSocket device =
                    new MqttSocket(port).connect(WILL, PERSISTENT, "wills-device", anHour, "wills", will)) {
                assertThat(device.read().rejection()).isNull();
            }
        }
        try (MqttSocket device = new MqttSocket(port).connect(CLEAN_START, NONE, "wills-device")) {
            device.read();

            assertThat(text(reader.take())).isEqualTo("replaced");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 129, 131, 16_386, 16_388})
    void exactlyThePacketsWithinTheClientsMaximumAreSent(int maximum) throws Exception {
        byte[] limit = ByteBuffer.allocate(5).put((byte) 0x27).putInt(maximum).array();
        String topic = "size/" + maximum;
        MqttSocket small = client(port, topic, limit).subscribed(1, topic);
        MqttSocket sender = client(port, topic + "-sender", NONE);
        for (int length = maximum - 30; length < maximum; length++) {
            sender.store(topic, new byte[length]);
        }
        sender.store(topic, NONE);

        int largest = 0;
        for (Packet next = small.take(); next.payload().length > 0; next = small.take()) {
            int length = next.body().length;
            largest = 1 + (length < 128 ? 1 : length < 16_384 ? 2 : 3) + length;
        }
        assertThat(largest).isEqualTo(maximum);
        Packet rejection =
                small.publish("$SYS/" + "x".repeat(100), NONE, 1, false).read();
        assertThat(rejection.code()).isEqualTo(0x90);
        assertThat(2 + rejection.body().length).isLessThanOrEqualTo(maximum);
    }

    @Test
    void aRejectionDoesNotOvertakeEarlierAcknowledgements() throws Exception {
        MqttSocket sender = client(port, "in-order", NONE);
        sender.store("order", NONE);

        sender.publish("order", NONE, 1, false).publish("$SYS", NONE, 1, false);

        assertThat(List.of(sender.read().code(), sender.read().code())).containsExactly(0, 0x90);
    }

    @Test
    void largeBodiesArriveUnalteredBetweenOtherPackets() throws Exception {
        Random random = new Random(1);
        MqttSocket reader = client(port, "large-reader", PERSISTENT).subscribed(1, "large");
        MqttSocket sender = client(port, "large-sender", NONE);
        List<byte[]> bodies = new ArrayList<>();
        for (int length : new int[] {65_535, 65_536, 65_537, 4_000_000, 1, 3_000_000, 2_000_000}) {
            byte[] body = new byte[length];
            random.nextBytes(body);
            bodies.add(body);
            sender.store("large", body);
            reader.send(0xC0).flush();
        }

        int pingCount = 0;
        for (int i = 0; i < bodies.size() || pingCount < bodies.size(); ) {
            Packet next = reader.read();
            if (next.type() == MqttSocket.PINGRESP) {
                pingCount++;
            } else {
                assertThat(Arrays.mismatch(next.payload(), bodies.get(i++))).isEqualTo(-1);
            }
        }
    }

    @Test
    void anyBytesEndAtMostTheirOwnConnection() throws Exception {
        Random random = new Random(2);
        for (int i = 0; i < 300; i++) {
            byte[] body = new byte[random.nextInt(40)];
            for (int at = 0; at < body.length; at++) {
                body[at] = (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt());
            }
            try (MqttSocket client = MqttSocket.connected(port, "garbage", NONE)) {
                client.send(random.nextBoolean() ? 0x32 : random.nextInt(256), body)
                        .send(0xE0);
                Packet last = client.read();
                while (last.type() != MqttSocket.CLOSED) {
                    last = client.read();
                }
            }
        }
        MqttSocket client = client(port, "after-garbage", NONE).subscribed(0, "after");

        assertThat(text(client.publish("after", bytes("fine"), 0, false).take()))
                .isEqualTo("fine");
    }

    @Test
    void whenNothingMoreCanBeRetainedWillsAndQos0StillReachSubscribers(@TempDir Path data) throws Exception {
        try (var server = ServerFixture.start(
                data,
                "flush.mode=async",
                "grpc.enabled=false",
                "memory.budget-size=8MiB",
                "mqtt.retained-max=500",
                "mqtt.receive-max=65535")) {
            int small = port(server);
            MqttSocket sender = client(small, "sender", PERSISTENT);
            int[] retainedCount = {0};
            assertThat(Dimension.repeat(i -> {
                        retainedCount[0] = i;
                        return sender.publish("state/old/" + i, bytes("1"), 1, true)
                                .read()
                                .rejection();
                    }))
                    .contains("0x97", "mqtt.retained-max");
            MqttSocket reader = client(small, "reader", NONE).subscribed(0, "state/new/#");

            sender.publish("state/new/value", bytes("value"), 0, true).flush();
            assertThat(text(reader.take())).isEqualTo("value");
            try (MqttSocket device =
                    new MqttSocket(small).connect(WILL | 0x28, NONE, "device", 0, "state/new/online", "will")) {
                device.read();
            }
            assertThat(text(reader.take())).isEqualTo("will");
            assertThat(take(reader.subscribed(1, "state/old/#"), retainedCount[0]))
                    .containsOnly("1");
            assertThat(Dimension.repeat(i -> sender.publish("state/unreleased", NONE, 2, false)
                            .read()
                            .rejection()))
                    .as("QoS 2 without PUBREL")
                    .contains("0x97", "memory.budget-size");
        }
    }

    @Test
    void aPersistentSessionGetsMoreRetainedMessagesThanOneRecordHolds() throws Exception {
        int count = 2_500;
        MqttSocket sender = client(port, "many-sender", NONE);
        for (String body : numbered("r", count)) {
            assertThat(sender.publish("many/" + body, bytes(body), 1, true)
                            .read()
                            .rejection())
                    .isNull();
        }
        client(port, "many-reader", PERSISTENT).subscribed(1, "many/#").close();

        assertThat(take(client(port, "many-reader", PERSISTENT), count))
                .containsExactlyInAnyOrderElementsOf(numbered("r", count));
    }

    @Test
    void aSessionBelongsToItsUserAcrossRestartsUntilThatUserIsDeleted(@TempDir Path data) throws Exception {
        String user = "{\"role\":\"admin\",\"secret\":\"a-secret-of-some-length\"}";
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false", "access=off")) {
            client(port(server), "from-before", PERSISTENT).subscribed(1, "pay").close();
            assertThat(http(server, "PUT", "users/ada", user).statusCode()).isLessThan(300);
            assertThat(http(server, "PUT", "users/eve", user).statusCode()).isLessThan(300);
        }
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false")) {
            MqttSocket ada = login(server, "ada", "from-before", 0);
            assertThat(ada.read().body())
                    .as("the first user adopts a session without one")
                    .startsWith(1, 0);
            assertThat(login(server, "eve", "from-before", CLEAN_START).read().code())
                    .isEqualTo(0x87);
            assertThat(ada.send(0xC0).read().type()).isEqualTo(MqttSocket.PINGRESP);
            ada.close();
            MqttSocket sender = login(server, "eve", "sender", 0);
            sender.read();
            sender.store("pay", bytes("queued"));
        }
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false")) {
            assertThat(login(server, "eve", "from-before", 0).read().code()).isEqualTo(0x87);
            MqttSocket ada = login(server, "ada", "from-before", 0);
            ada.read();
            assertThat(text(ada.read())).isEqualTo("queued");
        }
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false", "access=off")) {
            assertThat(http(server, "DELETE", "users/ada", "").statusCode()).isLessThan(300);
        }
        try (var server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false")) {
            assertThat(login(server, "eve", "from-before", 0).read().body())
                    .as("a new session")
                    .startsWith(0, 0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retainedAndQueuedMessagesEndWithTheirTopic(boolean restarts, @TempDir Path data) throws Exception {
        ServerFixture server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false");
        try {
            MqttSocket away = client(port(server), "away", PERSISTENT).subscribed(1, "#");
            away.send(0xE0).read();
            MqttSocket watcher = client(port(server), "watcher", PERSISTENT).subscribed(1, "#");
            MqttSocket sender = client(port(server), "sender", NONE);
            for (String topic : List.of("tenant/wifi", "tenant/door", "gone/key", "other/key")) {
                retain(sender, topic, topic);
                watcher.take(); // queued for both sessions in one step
            }
            assertThat(http(server, "DELETE", "topics/tenant", "").statusCode()).isLessThan(300);
            assertThat(http(server, "DELETE", "topics/gone", "").statusCode()).isLessThan(300);
            assertThat(http(server, "PUT", "topics/tenant", "{}").statusCode()).isLessThan(300);
            retain(sender, "tenant/door", "new");
            if (restarts) {
                server.close();
                server = ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false");
            }

            MqttSocket later = client(port(server), "later", NONE).subscribed(1, "#");
            client(port(server), "last", NONE).store("other/end", bytes("end"));

            assertThat(takeUntil(client(port(server), "away", PERSISTENT), "end", "new"))
                    .containsExactlyInAnyOrder("other/key", "new", "end");
            assertThat(takeUntil(later, "end")).containsOnly("other/key", "new", "end");
        } finally {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSharedMessageTooLargeForOneMemberGoesToAnother(int qos) throws Exception {
        String topic = "oversize" + qos;
        MqttSocket sender = client(port, topic + "-sender", NONE);
        sender.store(topic, NONE);
        MqttSocket small = client(port, topic + "-small", SMALL_PACKETS).subscribed(qos, "$share/w/" + topic);
        sender.store(topic, new byte[2_000]);
        sender.store(topic, bytes("fits"));
        assertThat(text(small.take())).isEqualTo("fits");

        MqttSocket large = client(port, topic + "-large", NONE).subscribed(qos, "$share/w/" + topic);

        assertThat(large.take().payload()).hasSize(2_000);
    }

    @Test
    void aSharedMessageTooLargeForAllMembersBecomesADeadLetter() throws Exception {
        String group = "groups/w%7Cunfit";
        client(port, "unfit-small", SMALL_PACKETS).subscribed(1, "$share/w/unfit");
        assertThat(http(shared, "PUT", group, "{\"retriesMax\":1}").statusCode())
                .isLessThan(300);

        client(port, "unfit-sender", NONE).store("unfit", new byte[2_000]);

        await().atMost(SmallServer.PATIENCE)
                .untilAsserted(
                        () -> assertThat(http(shared, "GET", group, "").body()).contains("\"deadLetters\":1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void manySubscribersToManyRetainedMessagesLeaveRoomForOthers(boolean isPersistent, @TempDir Path data)
            throws Exception {
        int count = 5_000;
        try (var server =
                ServerFixture.start(data, "flush.mode=async", "grpc.enabled=false", "memory.budget-size=32MiB")) {
            MqttSocket sender = client(port(server), "sender", NONE);
            retain(sender, "config/1", "one");
            for (String body : numbered("r", count)) {
                retain(sender, "fleet/" + body, body);
            }
            List<MqttSocket> readers = new ArrayList<>();
            for (String id : numbered("reader", 30)) {
                readers.add(client(port(server), id, isPersistent ? PERSISTENT : NONE)
                        .subscribed(1, "fleet/#"));
            }

            assertThat(text(client(port(server), "unrelated", NONE)
                            .subscribed(1, "config/1")
                            .take()))
                    .isEqualTo("one");
            sender.store("new-topic", NONE);
            sender.store("fleet/r0", bytes("live"));
            for (MqttSocket reader : List.of(readers.get(0), readers.get(29))) {
                assertThat(new HashSet<>(take(reader, count))).isEqualTo(new HashSet<>(numbered("r", count)));
                assertThat(text(reader.take())).isEqualTo("live");
            }
        }
    }

    private MqttSocket login(ServerFixture server, String user, String clientId, int flags) throws IOException {
        MqttSocket client = new MqttSocket(port(server));
        clients.add(client);
        return client.connect(LOGIN | flags, PERSISTENT, clientId, user, "a-secret-of-some-length");
    }

    private MqttSocket client(int toPort, String clientId, byte[] properties) throws IOException {
        MqttSocket client = MqttSocket.connected(toPort, clientId, properties);
        clients.add(client);
        return client;
    }

    private static int port(ServerFixture server) {
        return server.server().mqttPorts().get(0);
    }

    private static HttpResponse<String> http(ServerFixture server, String method, String path, String body)
            throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.server().httpPorts().get(0) + "/api/v1/" + path);
        return HTTP.send(
                HttpRequest.newBuilder(uri)
                        .version(HttpClient.Version.HTTP_1_1)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static List<String> take(MqttSocket client, int count) throws IOException {
        List<String> bodies = new ArrayList<>();
        while (bodies.size() < count) {
            bodies.add(text(client.take()));
        }
        return bodies;
    }

    private static List<String> takeUntil(MqttSocket client, String... awaited) throws IOException {
        List<String> bodies = new ArrayList<>();
        while (!bodies.containsAll(List.of(awaited))) {
            bodies.add(text(client.take()));
        }
        return bodies;
    }

    private static void retain(MqttSocket sender, String topic, String body) throws IOException {
        assertThat(sender.publish(topic, bytes(body), 1, true).read().rejection())
                .isNull();
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(Packet message) {
        return new String(message.payload(), UTF_8);
    }
}
