package io.ternmq.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.ternmq.Credentials;
import io.ternmq.Message;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretRotationTest {
    private static final String NEW_SECRET = "the-new-secret";
    private static final Duration OVERLAP = Duration.ofMinutes(10);

    @TempDir
    private static Path data;

    private static SecuredServer server;

    /** One client, which returns whether its next request succeeds. */
    private interface Sender {
        boolean send() throws Exception;
    }

    @BeforeAll
    static void startServer() throws IOException {
        server = new SecuredServer(data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"remoting", "mqtt", "PLAIN", "SCRAM-SHA-256"})
    void bothSecretsWorkDuringTheOverlapAndOnlyTheNewOneAfterIt(String protocol) throws Exception {
        try (var scene = new Scene(server, Scene.Right.GRANTED)) {
            scene.grant("topic", scene.topic, "send");
            Sender early = connect(protocol, scene, scene.user.secretKey());
            assertThat(early.send()).isTrue();

            rotate(scene);
            Sender late = connect(protocol, scene, scene.user.secretKey());
            Sender renewed = connect(protocol, scene, NEW_SECRET);
            scene.grant("group", scene.group, "receive");
            assertThat(List.of(early.send(), late.send(), renewed.send())).containsOnly(true);

            server.clockAheadMs.addAndGet(OVERLAP.toMillis());
            rotate(scene);
            assertThat(List.of(renewed.send(), early.send(), late.send())).containsExactly(true, false, false);
        }
    }

    @ParameterizedTest
    @EnumSource(value = Transport.class, mode = EnumSource.Mode.MATCH_NONE, names = "HTTP.*")
    void aLongPollEndsWithItsSecret(Transport transport) throws Exception {
        try (var scene = new Scene(server, Scene.Right.GRANTED)) {
            scene.grant("topic", scene.topic, "receive");
            scene.grant("group", scene.group, "receive");
            rotate(scene);
            var response = transport.connect(scene, scene.topic).get();
            assertThat(response).isNotDone();

            server.admin("PUT", scene.userPath(), "{'secret': 'after-a-leak'}");
            scene.publish(Scene.PAYLOAD);

            assertThat(response)
                    .succeedsWithin(SecuredServer.TIMEOUT)
                    .asString()
                    .contains(Transport.REJECTED);
        }
    }

    @Test
    void aGrpcClientThatHasSwitchedSecretsMustReopenItsStream() throws Exception {
        try (var scene = new Scene(server, Scene.Right.GRANTED)) {
            var oldStream = telemetry(scene.closeLater(new GrpcClient(server, scene.user)));
            rotate(scene);
            var renewed = scene.closeLater(new GrpcClient(server, new Credentials(scene.user.accessKey(), NEW_SECRET)));
            assertThat(renewed.heartbeat()).contains("code: OK");
            assertThat(oldStream.end).isNotDone();

            server.clockAheadMs.addAndGet(OVERLAP.toMillis());

            assertThat(renewed.heartbeat()).contains("code: OK");
            assertThat(oldStream.end)
                    .failsWithin(SecuredServer.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContainingAll("UNAUTHENTICATED", "has expired");
            var newStream = telemetry(renewed);
            assertThat(renewed.heartbeat()).contains("code: OK");
            assertThat(newStream.end).isNotDone();
        }
    }

    /** The producer declares no topic, so that moving the clock causes no heartbeat timeout. */
    private static GrpcClient.Responses<TelemetryCommand> telemetry(GrpcClient client) {
        var commands = new GrpcClient.Responses<TelemetryCommand>();
        var settings =
                Settings.newBuilder().setClientType(ClientType.PRODUCER).setPublishing(Publishing.getDefaultInstance());
        client.stub()
                .telemetry(commands)
                .onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
        SecuredServer.await().until(() -> commands.text().contains("settings"));
        return commands;
    }

    @Test
    void basicAuthenticationIsToldToUseAToken() throws Exception {
        var request = server.request("GET", "/topics", "").header("Authorization", "Basic c2hvcDpzZWNyZXQ=");

        var response = server.userHttp.send(request.build(), BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.body())
                .contains("Bearer TOKEN", "tern token create")
                .doesNotContain("c2hvcD");
    }

    @Test
    void aSessionOfTheOldSecretEndsWithTheOverlap() throws Exception {
        try (var scene = new Scene(server, Scene.Right.GRANTED)) {
            rotate(scene);
            HttpClient browser = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .cookieHandler(new CookieManager())
                    .build();
            String login = "{\"user\": \"%s\", \"password\": \"%s\"}"
                    .formatted(scene.user.accessKey(), scene.user.secretKey());
            browser.send(server.request("POST", "/login", login).build(), BodyHandlers.discarding());
            var read = server.request("GET", scene.userPath(), "").build();
            assertThat(browser.send(read, BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);

            server.clockAheadMs.addAndGet(OVERLAP.toMillis());

            assertThat(browser.send(read, BodyHandlers.discarding()).statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void aSecondRotationWaitsForTheFirstAndTheAuditLogHasNoSecret(@TempDir Path folder) throws IOException {
        try (var scene = new Scene(server, Scene.Right.GRANTED)) {
            var tern = new CommandRun();
            Path file = Files.writeString(folder.resolve("secret"), "the-third-secret");
            String[] command = {
                "user",
                "rotate",
                scene.user.accessKey(),
                "--secret-file",
                file.toString(),
                "--overlap",
                "1h",
                "--credentials",
                data.resolve("admin.credentials").toString(),
                "--connect",
                server.fixture.address(),
                "--timeout",
                "60s"
            };
            rotate(scene);

            assertThat(tern.run(command)).isEqualTo(1);
            assertThat(tern.err()).contains("previous secret is valid until");
            server.clockAheadMs.addAndGet(OVERLAP.toMillis());
            assertThat(tern.run(command)).as(tern::err).isZero();
            assertThat(tern.out()).contains("the old one is valid until");
            var set = new ArrayList<>(List.of(command));
            set.set(1, "set");
            set.removeAll(List.of("--overlap", "1h"));
            assertThat(tern.run(set.toArray(String[]::new))).as(tern::err).isZero();
            assertThat(tern.out()).contains("the previous one stays valid until", "--overlap 1s");
            assertThat(server.admin("GET", "/audit", "").toString())
                    .contains("user rotate")
                    .doesNotContain(NEW_SECRET, "the-third-secret");
        }
    }

    private static void rotate(Scene scene) {
        server.admin(
                "PUT",
                scene.userPath() + "/secret",
                "{'secret': '%s', 'overlap': '%ds'}".formatted(NEW_SECRET, OVERLAP.toSeconds()));
    }

    private static Sender connect(String protocol, Scene scene, String secret) throws IOException {
        var user = new Credentials(scene.user.accessKey(), secret);
        if (protocol.equals("remoting")) {
            var producer = scene.closeLater(server.client(user));
            return () ->
                    catchThrowable(() -> producer.send(Message.to(scene.topic).body("hello"))) == null;
        } else if (protocol.equals("mqtt")) {
            MqttClient client = scene.closeLater(new MqttClient(server))
                    .connect(user, UUID.randomUUID().toString(), false);
            return () -> client.tryPublish(scene.topic, "hello");
        }
        String module = protocol.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        var consumer = scene.closeLater(new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        "127.0.0.1:" + server.fixture.server().kafkaPort(),
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        protocol,
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.%s required username='%s' password='%s';"
                                .formatted(module, user.accessKey(), secret)),
                new StringDeserializer(),
                new StringDeserializer()));
        // A producer would retry a failed login until its delivery timeout.
        return () -> catchThrowable(consumer::listTopics) == null;
    }
}
