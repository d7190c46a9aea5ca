package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.Scene.PAYLOAD;
import static io.ternmq.server.authorization.SecuredServer.await;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Lease;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.server.authorization.Scene.Right;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Protocol × way of receiving × right: only a user who has the right at the time of delivery gets the message. */
class DeliveryAuthorizationTest {
    private static final int PREPARED = 4;

    private static SecuredServer server;

    /** One row of the table. It calls {@link Scene#withdraw} and returns everything that the user has received. */
    interface Row {
        String run(Scene scene) throws Exception;
    }

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        server = new SecuredServer(data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    static Stream<Arguments> table() {
        List<Named<Row>> rows = new ArrayList<>(MqttRows.all());
        for (Transport transport : Transport.values()) {
            rows.add(Named.of(transport + " queued", scene -> queued(scene, transport)));
            rows.add(Named.of(transport + " waiting", scene -> waiting(scene, transport)));
            rows.add(Named.of(
                    transport + " retry",
                    scene -> transport.isByOffset() ? retryTopic(scene, transport) : retry(scene, transport)));
            rows.add(Named.of(transport + " dead letter", scene -> deadLetter(scene, transport)));
        }
        rows.add(Named.of("JAVA_CONSUMER live", DeliveryAuthorizationTest::consumer));
        rows.add(Named.of("HTTP_EVENTS live", DeliveryAuthorizationTest::events));
        rows.add(Named.of("REMOTING reply", DeliveryAuthorizationTest::reply));
        rows.add(Named.of("REMOTING transaction check", DeliveryAuthorizationTest::remotingCheck));
        rows.add(Named.of("GRPC transaction check", DeliveryAuthorizationTest::grpcCheck));
        return rows.stream().flatMap(row -> Stream.of(Right.values()).map(right -> Arguments.of(row, right)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("table")
    void deliversOnlyWithTheRight(Row row, Right right) throws Exception {
        try (Scene scene = new Scene(server, right)) {
            String received = row.run(scene);

            assertThat(received.contains(PAYLOAD)).as("received: %s", received).isEqualTo(scene.isGranted());
        }
    }

    private static String queued(Scene scene, Transport transport) throws Exception {
        grantTopic(scene);
        var request = transport.connect(scene, scene.topic);
        scene.publish(PAYLOAD);
        scene.withdraw();
        return outcome(scene, request.get(), scene.topic, 1);
    }

    private static String waiting(Scene scene, Transport transport) throws Exception {
        grantTopic(scene);
        var response = transport.connect(scene, scene.topic).get();
        scene.withdraw();
        scene.publish(PAYLOAD);
        return outcome(scene, response, scene.topic, 1);
    }

    private static String retry(Scene scene, Transport transport) throws Exception {
        grantGroup(scene);
        scene.publish(PAYLOAD);
        String lease = scene.take(scene.topic).path("lease").asText();
        var response = transport.connect(scene, scene.topic).get();
        scene.withdraw();
        server.admin("POST", "/leases/" + lease + "/give-back?delay=0s", "");
        return outcome(scene, response, scene.topic, 2);
    }

    private static String retryTopic(Scene scene, Transport transport) throws Exception {
        grantGroup(scene);
        String topic = "%RETRY%" + scene.group;
        server.adminRemoting.send(RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of(), "creates the topic");
        acknowledgeNext(scene, topic);
        var response = transport.connect(scene, topic).get();
        scene.withdraw();
        server.adminRemoting.send(RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of(), PAYLOAD);
        return outcome(scene, response, topic, 1);
    }

    private static String deadLetter(Scene scene, Transport transport) throws Exception {
        grantGroup(scene);
        String topic = "%DLQ%" + scene.group;
        publishDeadLetter(scene, "creates the topic");
        await().ignoreExceptionsInstanceOf(AssertionError.class).untilAsserted(() -> acknowledgeNext(scene, topic));
        var response = transport.connect(scene, topic).get();
        scene.withdraw();
        publishDeadLetter(scene, PAYLOAD);
        return outcome(scene, response, topic, 1);
    }

    private static void publishDeadLetter(Scene scene, String body) {
        scene.publish(body);
        try (Receiver receiver = server.adminClient
                .receiver(scene.group, scene.topic)
                .startAt(StartAt.EARLIEST)
                .open()) {
            receiver.receive(1, Duration.ofMinutes(1)).forEach(Lease::deadLetter);
        }
    }

    private static void acknowledgeNext(Scene scene, String topic) {
        server.admin("POST", "/leases/" + scene.take(topic).path("lease").asText() + "/acknowledge", "");
    }

    private static void grantTopic(Scene scene) {
        scene.grant("group", scene.group, "receive");
        scene.grantTested("topic", scene.topic, "receive");
    }

    private static void grantGroup(Scene scene) {
        scene.grant("topic", scene.topic, "receive");
        scene.grantTested("group", scene.group, "receive");
    }

    /** Returns the response. Without the right it must be a rejection that leaves the message to the group. */
    private static String outcome(Scene scene, CompletableFuture<String> response, String topic, int attempt) {
        await().until(response::isDone);
        if (!scene.isGranted()) {
            assertThat(response.join()).contains(Transport.REJECTED);
            assertAvailable(scene, topic, attempt);
        }
        return response.join();
    }

    private static void assertAvailable(Scene scene, String topic, int attempt) {
        JsonNode taken = scene.take(topic);
        assertThat(taken.toString()).contains(PAYLOAD);
        assertThat(taken.path("attempt").asInt()).as("attempt of %s", taken).isEqualTo(attempt);
    }

    private static String consumer(Scene scene) {
        grantTopic(scene);
        List<String> received = new CopyOnWriteArrayList<>();
        scene.closeLater(server.client(scene.user))
                .consumer(scene.group)
                .on(scene.topic, message -> received.add(message.text()))
                .start();
        await().until(() -> scene.right == Right.NEVER_HAD || Transport.isParked(scene, scene.topic));
        scene.withdraw();
        scene.publish(PAYLOAD);
        if (scene.isGranted()) {
            await().until(() -> !received.isEmpty());
        } else {
            assertAvailable(scene, scene.topic, 1);
        }
        return received.toString();
    }

    private static String events(Scene scene) {
        if (scene.right == Right.DENIED) { // a role would win over the rule
            scene.grantTested("topic", scene.topic, "receive");
        } else if (scene.right != Right.NEVER_HAD) {
            server.admin("PUT", scene.userPath(), "{'role': 'reader'}");
        }
        var request = server.request("GET", "/events?tail=" + scene.topic, "")
                .header(
                        "Authorization",
                        "Bearer " + scene.newToken().path("token").asText());
        List<String> received = new CopyOnWriteArrayList<>();
        Stream<String> lines = scene.closeLater(server.userHttp
                .sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body());
        var end = CompletableFuture.runAsync(() -> lines.forEach(received::add), task -> new Thread(task).start());
        await().pollInterval(Duration.ofMillis(200)).until(() -> {
            scene.publish("warm-up");
            return end.isDone() || received.toString().contains("warm-up");
        });
        if (scene.right == Right.REVOKED) {
            server.admin("PUT", scene.userPath(), "{'role': 'application'}");
        } else {
            scene.withdraw();
        }
        scene.publish(PAYLOAD);
        await().until(() -> end.isDone() || received.toString().contains(PAYLOAD));
        return received.toString();
    }

    private static String reply(Scene scene) {
        RemotingClient requester = producer(scene);
        scene.withdraw();
        assertThat(replyTo(scene.topic) == ResponseCode.SUCCESS).isEqualTo(scene.isGranted());
        return requester.pushed();
    }

    private static int replyTo(String clientId) {
        return server.adminRemoting.send(
                RequestCode.SEND_REPLY_MESSAGE_V2, "replies", 0, Map.of("REPLY_TO_CLIENT", clientId), PAYLOAD);
    }

    /** Connects a producer whose client id and group are the topic's name. */
    private static RemotingClient producer(Scene scene) {
        scene.grantTested("topic", scene.topic, "send");
        RemotingClient producer = scene.closeLater(new RemotingClient(server, scene.user));
        producer.joinProducers(scene.topic, scene.topic);
        return producer;
    }

    private static String remotingCheck(Scene scene) {
        RemotingClient producer = producer(scene);
        scene.withdraw();
        abandonTransaction(scene);
        producer.roundTrip();
        await().until(() -> !scene.isGranted() || !producer.pushed().isEmpty());
        return producer.pushed();
    }

    private static String grpcCheck(Scene scene) throws Exception {
        return grpcCheck(scene, producer -> scene.withdraw());
    }

    private static String grpcCheck(Scene scene, Consumer<GrpcClient> onceConnected) throws Exception {
        scene.grantTested("topic", scene.topic, "send");
        GrpcClient producer = scene.closeLater(new GrpcClient(server, scene.user));
        var commands = new GrpcClient.Responses<TelemetryCommand>();
        Settings.Builder settings = Settings.newBuilder()
                .setClientType(ClientType.PRODUCER)
                .setPublishing(
                        Publishing.newBuilder().addTopics(Resource.newBuilder().setName(scene.topic)));
        producer.stub()
                .telemetry(commands)
                .onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
        await().until(() -> commands.text().contains("settings"));
        onceConnected.accept(producer);
        abandonTransaction(scene);
        producer.roundTrip();
        await().until(() -> !scene.isGranted() || commands.text().contains(PAYLOAD));
        return commands.text();
    }

    /** Another producer of the group prepares a message and leaves. Returns when the server has made all its checks. */
    private static void abandonTransaction(Scene scene) {
        try (RemotingClient other = new RemotingClient(server, server.admin)) {
            Map<String, String> properties = Map.of("TRAN_MSG", "true", "PGROUP", scene.topic, "UNIQ_KEY", scene.topic);
            assertThat(other.send(RequestCode.SEND_MESSAGE_V2, scene.topic, PREPARED, properties, PAYLOAD))
                    .isEqualTo(ResponseCode.SUCCESS);
        }
        await().until(() ->
                server.admin("GET", "/transactions", "").get("items").isEmpty());
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void aDeadLetterNeedsTheRightOnItsOriginalTopic(Transport transport) throws Exception {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            scene.grant("group", "*", "receive");
            scene.grant("topic", "clicks", "receive");
            String topic = "%DLQ%" + scene.group;
            server.admin("PUT", "/topics/" + topic, "{'partitions': 1}");
            var request = transport.connect(scene, topic);
            publishDeadLetter(scene, PAYLOAD);
            await().until(() ->
                    server.adminRemoting.number(RequestCode.GET_MAX_OFFSET, topic, scene.group, "offset") == 1);
            server.adminRemoting.send(RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of(), PAYLOAD + " of unknown origin");
            server.adminRemoting.send(
                    RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of("RETRY_TOPIC", "clicks"), "a click");

            assertThat(request.get().join()).contains("a click").doesNotContain(PAYLOAD);
            if (transport == Transport.HTTP_TAKE) { // once, because it takes seconds
                assertAvailable(scene, topic, 1);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REMOTING_PULL", "GRPC_PULL"})
    void aPullNeitherGetsNorSkipsTheRetryOfAnotherTopic(Transport transport) throws Exception {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            scene.grant("group", scene.group, "receive");
            String topic = "%RETRY%" + scene.group;
            var request = transport.connect(scene, topic);
            server.adminRemoting.send(
                    RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of("RETRY_TOPIC", scene.topic), PAYLOAD);

            assertThat(request.get().join()).contains(Transport.REJECTED).doesNotContain(PAYLOAD);

            scene.grant("topic", scene.topic, "receive");
            assertThat(request.get().join()).contains(PAYLOAD);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "payroll, clicks, true",
        "payroll, salaries, false",
        "payroll, , false",
        "payroll, %DLQ%payroll, false",
        "eu%web, views, true",
        "us%web, views, false"
    })
    void aConsumerSendsToARetryTopicOnlyWhatItMayReceive(String group, String origin, boolean isAccepted) {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            scene.grant("group", "*", "receive");
            scene.grant("topic", "clicks", "receive");
            scene.grant("topic", "eu%views", "receive");
            RemotingClient client = scene.closeLater(new RemotingClient(server, scene.user));
            Map<String, String> properties = origin == null ? Map.of() : Map.of("RETRY_TOPIC", origin);

            assertThat(client.send(RequestCode.SEND_MESSAGE_V2, "%RETRY%" + group, 0, properties, "again"))
                    .isEqualTo(isAccepted ? ResponseCode.SUCCESS : ResponseCode.NO_PERMISSION);
        }
    }

    /** The longer fillings leave no room for the properties of a dead letter, or not even for its topic. */
    @ParameterizedTest
    @CsvSource({
        "RETRY_TOPIC, 1",
        "RETRY_TOPIC, 32700",
        "RETRY_TOPIC, 32733",
        "DLQ_ORIGIN_TOPIC, 32700",
        "DLQ_ORIGIN_TOPIC, 32728"
    })
    void aProducerCannotChooseTheOriginOfADeadLetter(String property, int fillingBytes) {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            Map<String, String> properties =
                    Map.of(property, "clicks", "UNIQ_KEY", "1", "f", "x".repeat(fillingBytes - 1) + "y");
            assertThat(server.adminRemoting.send(RequestCode.SEND_MESSAGE_V2, scene.topic, 0, properties, PAYLOAD))
                    .isEqualTo(ResponseCode.SUCCESS);
            server.admin("PUT", "/groups/" + scene.group, "{'retriesMax': 0}");
            server.admin(
                    "POST", "/leases/" + scene.take(scene.topic).path("lease").asText() + "/give-back", "");

            await().untilAsserted(() -> assertThat(server.admin("GET", "/groups/" + scene.group + "/dead-letters", "")
                            .toString())
                    .contains(PAYLOAD)
                    .doesNotContain("clicks"));
        }
    }

    @Test
    void aWaitingRequestEndsWithItsToken() {
        try (Scene scene = new Scene(server, Right.REVOKED)) {
            grantTopic(scene);
            JsonNode token = scene.newToken();
            var response = Transport.http(
                            scene, scene.topic, token.path("token").asText())
                    .get();
            await().until(() -> Transport.isParked(scene, scene.topic));

            server.admin("DELETE", "/tokens/" + token.findPath("id").asText(), "");
            scene.publish(PAYLOAD);

            assertThat(outcome(scene, response, scene.topic, 1)).doesNotContain(PAYLOAD);
        }
    }

    @Test
    void aWaitingRequestDoesNotPassToANewUserOfTheSameName() throws Exception {
        try (Scene scene = new Scene(server, Right.USER_DELETED)) {
            grantTopic(scene);
            var response = Transport.REMOTING_POP.connect(scene, scene.topic).get();

            scene.withdraw();
            scene.createUser();
            grantTopic(scene);
            scene.publish(PAYLOAD);

            assertThat(outcome(scene, response, scene.topic, 1)).doesNotContain(PAYLOAD);
        }
    }

    @Test
    void aHeartbeatAuthenticatesAGrpcStreamThatIsOlderThanItsUser() throws Exception {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            String received = grpcCheck(scene, producer -> {
                server.admin("DELETE", scene.userPath(), "");
                scene.createUser();
                scene.grant("topic", scene.topic, "send");
                producer.roundTrip();
            });

            assertThat(received).contains(PAYLOAD);
        }
    }

    @Test
    void anOperatorCannotHandAMessageToAConsumerWithoutTheRight() {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            scene.grant("group", scene.group, "receive");
            scene.publish(PAYLOAD);
            String offsetId = scene.take(scene.topic).findPath("offsetId").asText();
            RemotingClient consumer = scene.closeLater(new RemotingClient(server, scene.user));
            consumer.joinConsumers(scene.topic, scene.group);
            Supplier<String> consumeDirectly = () -> server.adminRemoting
                    .start(RemotingClient.call(RequestCode.CONSUME_MESSAGE_DIRECTLY, scene.topic, scene.group)
                            .field("clientId", scene.topic)
                            .field("msgId", offsetId))
                    .join();

            assertThat(consumeDirectly.get()).isEqualTo(Transport.REJECTED);
            assertThat(consumer.pushed()).isEmpty();

            scene.grant("topic", scene.topic, "receive");
            assertThat(consumeDirectly.get()).isNotEqualTo(Transport.REJECTED);
            assertThat(consumer.pushed()).contains(PAYLOAD);
        }
    }

    @Test
    void sendingAMessageBackNeedsTheRightToReceiveIt() {
        try (Scene scene = new Scene(server, Right.GRANTED)) {
            scene.grant("group", scene.group, "receive");
            scene.publish(PAYLOAD);
            String offsetId = scene.take(scene.topic).findPath("offsetId").asText();
            long position = Long.parseLong(offsetId.substring(offsetId.length() - 16), 16);
            RemotingClient client = scene.closeLater(new RemotingClient(server, scene.user));
            Supplier<String> sendBack =
                    () -> client.start(RemotingClient.call(RequestCode.CONSUMER_SEND_MSG_BACK, scene.topic, scene.group)
                                    .field("group", scene.group)
                                    .field("offset", position)
                                    .field("delayLevel", -1))
                            .join();

            assertThat(sendBack.get()).isEqualTo(Transport.REJECTED);

            scene.grant("topic", scene.topic, "receive");
            assertThat(sendBack.get()).startsWith("code 0");
        }
    }

    @Test
    void aReplyNeedsTheRightToReceiveFromATopicOfTheRequester() {
        try (Scene requesting = new Scene(server, Right.GRANTED);
                Scene replying = new Scene(server, Right.GRANTED)) {
            RemotingClient requester = producer(requesting);
            replying.grant("topic", replying.topic, "receive");
            replying.grant("topic", requesting.topic, "send");
            RemotingClient replier = replying.closeLater(new RemotingClient(server, replying.user));
            Supplier<Integer> reply = () -> replier.send(
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    "replies",
                    0,
                    Map.of("REPLY_TO_CLIENT", requesting.topic),
                    PAYLOAD);

            assertThat(reply.get()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(requester.pushed()).isEmpty();

            replying.grant("topic", "topic*", "receive");
            assertThat(reply.get()).isEqualTo(ResponseCode.SUCCESS);
            assertThat(requester.pushed()).contains(PAYLOAD);
        }
    }

    @Test
    void anotherUserWithTheSameClientIdDoesNotGetTheReplies() {
        try (Scene first = new Scene(server, Right.GRANTED);
                Scene second = new Scene(server, Right.GRANTED)) {
            RemotingClient requester = producer(first);
            RemotingClient other = producer(second);
            other.joinProducers(first.topic, second.topic);

            assertThat(replyTo(first.topic)).isEqualTo(ResponseCode.SUCCESS);
            assertThat(requester.pushed()).contains(PAYLOAD);
            assertThat(other.pushed()).isEmpty();
        }
    }
}
