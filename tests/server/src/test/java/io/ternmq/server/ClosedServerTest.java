package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.ternmq.Credentials;
import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.client.route.ServerList;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Everything that can be asked by remoting, gRPC and MQTT, asked by who may not. */
class ClosedServerTest {
    private static final int TIMEOUT_MS = 30_000;
    private static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER);

    /** What answers all is well to a user without any rights: it tells him nothing, and changes nothing but his own connection. */
    private static final List<String> HARMLESS = List.of(
            "HEART_BEAT",
            "CHECK_CLIENT_CONFIG",
            "UNREGISTER_CLIENT",
            "GET_ROUTEINFO_BY_TOPIC",
            "GET_BROKER_CLUSTER_INFO",
            "GET_BROKER_RUNTIME_INFO", // only the health, without statistics
            "GET_SYSTEM_TOPIC_LIST_FROM_NS",
            "GET_UNIT_TOPIC_LIST",
            "GET_HAS_UNIT_SUB_TOPIC_LIST",
            "GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST",
            "DELETE_TOPIC_IN_NAMESRV",
            "REGISTER_TOPIC_IN_NAMESRV",
            "CLEAN_EXPIRED_CONSUMEQUEUE",
            "CLEAN_UNUSED_TOPIC",
            "DELETE_EXPIRED_COMMITLOG");

    @TempDir
    private static Path folder;

    private static ServerFixture server;

    @BeforeAll
    static void startServer() throws Exception {
        server = ServerFixture.start(folder, "access=required");
        Credentials admin = CredentialsFile.read(folder.resolve("admin.credentials"));
        try (CliConnection connection = new CliConnection(new CliConnection.Options(
                ServerList.of(List.of(address())),
                Duration.ofMillis(TIMEOUT_MS),
                SystemNanoClock.INSTANCE,
                Optional.of(admin),
                Optional.empty()))) {
            var change = new AccountChange(null, null, null, "newcomers-secret", null);
            var remote = connection.serverAdmin(Duration.ofMillis(TIMEOUT_MS));
            assertThat(remote.accounts()
                            .put("newcomer", change, AccountAdmin.Mode.CREATE)
                            .hasSecret())
                    .isTrue();
        }
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void noRequestCodeAnswersAStranger() throws Exception {
        Map<String, Integer> answers = answers(Optional.empty());
        assertThat(answers.remove("GET_ROUTEINFO_BY_TOPIC"))
                .as("the same for any topic, so that clients get to a request whose refusal they tell")
                .isEqualTo(ResponseCode.SUCCESS);
        assertThat(answers)
                .isNotEmpty()
                .allSatisfy((name, code) -> assertThat(code).as(name).isEqualTo(ResponseCode.NO_PERMISSION));
    }

    @Test
    void aUserWithoutRightsGetsNothingDone() throws Exception {
        Map<String, Integer> answers = answers(Optional.of(new Credentials("newcomer", "newcomers-secret")));
        answers.keySet().removeAll(HARMLESS);
        assertThat(answers)
                .isNotEmpty()
                .allSatisfy((name, code) -> assertThat(code).as(name).isNotEqualTo(ResponseCode.SUCCESS));
    }

    /** One after the other, each on a connection of its own: some close it. */
    private static Map<String, Integer> answers(Optional<Credentials> who) throws Exception {
        Map<String, Integer> answers = new TreeMap<>();
        ConnectionSettings settings = new ConnectionSettings(1, ConnectionLimits.DEFAULT, who, Optional.empty());
        try (Connections connections = new Connections(settings, SystemNanoClock.INSTANCE)) {
            for (Field field : RequestCode.class.getFields()) {
                int code = field.getInt(null);
                Call call = new Call(code, field.getName(), TIMEOUT_MS);
                FIELDS.forEach(call::field);
                call.body(BODY.getBytes(StandardCharsets.UTF_8));
                answers.put(
                        field.getName(),
                        call.to(connections.to(address()), frame -> frame.code())
                                .get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }
        }
        return answers;
    }

    private static final String BODY = "{\"topicConfigList\":[{\"topicName\":\"orders\"}],"
            + "\"groupConfigList\":[{\"groupName\":\"billing\"}],\"groupName\":\"billing\",\"topic\":\"orders\","
            + "\"consumerGroup\":\"billing\"}";

    /** What most requests want to be told, so that they get as far as they can. */
    private static final Map<String, String> FIELDS = Map.ofEntries(
            Map.entry("topic", "orders"),
            Map.entry("group", "billing"),
            Map.entry("consumerGroup", "billing"),
            Map.entry("producerGroup", "shop"),
            Map.entry("groupName", "billing"),
            Map.entry("queueId", "0"),
            Map.entry("offset", "0"),
            Map.entry("commitOffset", "0"),
            Map.entry("timestamp", "0"),
            Map.entry("clientID", "client"),
            Map.entry("username", "admin"),
            Map.entry("subject", "User:admin"),
            Map.entry("namespace", "tools"),
            Map.entry("key", "key"),
            Map.entry("value", "value"),
            Map.entry("action", "list"),
            Map.entry("readQueueNums", "1"),
            Map.entry("writeQueueNums", "1"),
            Map.entry("perm", "6"),
            Map.entry("brokerName", "broker-a"),
            Map.entry("cluster", "DefaultCluster"));

    private static HostPort address() {
        return HostPort.parse(server.address()).orElseThrow();
    }

    @Test
    void noGrpcMethodAnswersAStranger() throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", server.server().grpcPort())
                .usePlaintext()
                .build();
        try {
            for (MethodDescriptor<?, ?> method :
                    MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
                assertThat(code(channel, method)).as(method.getFullMethodName()).isEqualTo(Code.UNAUTHORIZED);
            }
        } finally {
            var _ = channel.shutdownNow().awaitTermination(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** @return the status of the first message that it is answered with */
    private static <Q, R> Code code(ManagedChannel channel, MethodDescriptor<Q, R> method) throws Exception {
        CompletableFuture<Code> answer = new CompletableFuture<>();
        Metadata headers = new Metadata();
        headers.put(CLIENT_ID, "stranger");
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        answer.complete(status((Message) message).getCode());
                    }

                    @Override
                    public void onClose(io.grpc.Status status, Metadata trailers) {
                        answer.completeExceptionally(status.asException());
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(request(method));
        call.halfClose();
        return answer.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static Status status(Message message) {
        return (Status) message.getField(message.getDescriptorForType().findFieldByName("status"));
    }

    @SuppressWarnings("unchecked") // a message of the method's own type
    private static <Q> Q request(MethodDescriptor<Q, ?> method) {
        Message nothing = (Message)
                ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype();
        return (Q)
                (nothing instanceof TelemetryCommand
                        ? TelemetryCommand.newBuilder()
                                .setSettings(Settings.newBuilder().setPublishing(Publishing.getDefaultInstance()))
                                .build()
                        : nothing);
    }

    /** Each of the protocol's fifteen types: none but a login is answered. */
    @Test
    void noMqttPacketAnswersAStranger() throws Exception {
        for (int type = 1; type < 16; type++) {
            int first = type << 4;
            byte[] packet = switch (first) {
                case MqttPackets.CONNECT -> MqttPackets.packet(first, "MQTT", 4, 2, 0, 0, "stranger");
                case MqttPackets.PUBLISH -> MqttPackets.packet(first, "orders", (int) 'x');
                case 0x80 -> MqttPackets.packet(MqttPackets.SUBSCRIBE, 0, 1, "orders/#", 1);
                case 0xA0 -> MqttPackets.packet(first | 2, 0, 1, "orders/#");
                case 0x60 -> MqttPackets.packet(first | 2, 0, 1);
                case 0xC0, 0xD0, 0xE0 -> MqttPackets.packet(first);
                default -> MqttPackets.packet(first, 0, 1);
            };
            try (MqttPackets stranger = mqtt()) {
                stranger.send(packet);
                MqttPackets.Answer answer = stranger.answer();
                if (first == MqttPackets.CONNECT) {
                    assertThat(answer.type()).isEqualTo(MqttPackets.CONNACK);
                    assertThat(answer.code()).as("bad user name or password").isEqualTo(4);
                } else {
                    assertThat(answer.type()).as("answer to type " + type).isZero();
                }
            }
        }
    }

    @Test
    void aUserWithoutRightsGetsNothingDoneByMqtt() throws Exception {
        int withLogin = 0xC2;
        int withWill = 0xC6;
        try (MqttPackets newcomer = mqtt()) {
            newcomer.send(MqttPackets.packet(
                    MqttPackets.CONNECT, "MQTT", 5, withLogin, 0, 0, 0, "c", "newcomer", "newcomers-secret"));
            assertThat(newcomer.answer().code()).isZero();
            assertRefused(newcomer, MqttPackets.PUBACK, MqttPackets.packet(0x32, "orders", 0, 1, 0, (int) 'x'));
            assertRefused(newcomer, MqttPackets.PUBREC, MqttPackets.packet(0x34, "orders", 0, 2, 0, (int) 'x'));
            for (String filter : List.of("orders", "orders/#", "$share/billing/orders/#")) {
                byte[] subscribe = MqttPackets.packet(MqttPackets.SUBSCRIBE, 0, 3, 0, filter, 1);
                assertRefused(newcomer, MqttPackets.SUBACK, subscribe);
            }
        }
        try (MqttPackets newcomer = mqtt()) {
            byte[] connect = MqttPackets.packet(
                    MqttPackets.CONNECT,
                    "MQTT",
                    5,
                    withWill,
                    0,
                    0,
                    0,
                    "c",
                    0,
                    "orders",
                    "bye",
                    "newcomer",
                    "newcomers-secret");
            assertRefused(newcomer, MqttPackets.CONNACK, connect);
        }
    }

    private static MqttPackets mqtt() throws IOException {
        return new MqttPackets(server.server().mqttPorts().get(0), TIMEOUT_MS);
    }

    private static void assertRefused(MqttPackets client, int answerType, byte[] packet) throws IOException {
        client.send(packet);
        MqttPackets.Answer answer = client.answer();
        assertThat(answer.type()).isEqualTo(answerType);
        assertThat(answer.code()).as("not authorized").isEqualTo(0x87);
    }

    @Test
    void theAnswerToAStrangerSaysNothingOfATopic() throws Exception {
        ConnectionSettings settings =
                new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty());
        try (Connections connections = new Connections(settings, SystemNanoClock.INSTANCE)) {
            List<String> routes = Stream.of("RMQ_SYS_TRACE_TOPIC", "no-such-topic")
                    .map(topic -> new Call(RequestCode.GET_ROUTEINFO_BY_TOPIC, "ask", TIMEOUT_MS)
                            .field("topic", topic)
                            .to(connections.to(address()), frame -> frame.body().toString(StandardCharsets.UTF_8))
                            .join())
                    .toList();
            assertThat(routes.get(0)).isEqualTo(routes.get(1)).contains("broker-a");
        }
    }
}
