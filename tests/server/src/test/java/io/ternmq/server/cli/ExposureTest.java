package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.server.MqttPackets;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever other machines can reach needs a login. A proxy on the server's machine connects from loopback. */
class ExposureTest {
    private static final String PROXY = "http.trusted-proxies=127.0.0.1";

    private final CommandRun alone = new CommandRun();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server.host=0.0.0.0",
                "external.address=127.0.0.1:PORT",
                "connection.proxy-protocol-from=127.0.0.9",
                PROXY
            })
    void anExposedServerServesOnlyItsAdministrator(String exposure) throws Exception {
        String port = String.valueOf(NodePorts.find(1).get(0));
        try (var server = start(exposure.replace("PORT", port), "external.port=" + port, "grpc.enabled=false")) {
            var tern = new ServerCommands(server.address());
            tern.succeed("pub orders --body hello --credentials " + folder.resolve("data/admin.credentials"));

            tern.fail("list orders");
            tern.fail("user create visitor --role admin");
            assertThat(mqttCode(server)).isEqualTo(4);
            assertThat(httpStatus(server)).isEqualTo(401);
            assertThat(new ServerBanner(server.server()).text()).contains("--credentials", "admin.credentials");
        }
    }

    @Test
    @Tag("slow")
    void kafkasClientsSeeAnExposedServersTopicsOnlyWithAccessOff() throws Exception {
        try (var server = start(PROXY, "access=off")) {
            new ServerCommands(server.address()).succeed("pub orders --body hello");
            assertThat(kafkaTopics(server, 30_000)).contains("orders");
        }
        try (var server = ServerFixture.start(folder.resolve("other"), PROXY)) {
            assertThatThrownBy(() -> kafkaTopics(server, 1_500)).hasMessageContaining("org.apache.kafka");
        }
    }

    @Test
    void accessOffOpensEveryProtocol() throws Exception {
        try (var server = start("server.host=0.0.0.0", "access=off")) {
            new ServerCommands(server.address()).succeed("backup " + folder.resolve("backups"));

            assertThat(mqttCode(server)).isZero();
            assertThat(httpStatus(server, "X-Forwarded-For", "192.0.2.1")).isEqualTo(200);
            assertThat(folder.resolve("data/admin.credentials")).doesNotExist();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Forwarded-For", "Forwarded", "X-Real-IP"})
    void aForwardedRequestIsNoLocalOne(String header) throws Exception {
        try (var server = start()) {
            assertThat(List.of(httpStatus(server), httpStatus(server, header, "192.0.2.1")))
                    .containsExactly(200, 403);

            new ServerCommands(server.address()).succeed("user create admin --role admin");
            assertThat(httpStatus(server, header, "192.0.2.1")).isEqualTo(401);
        }
    }

    @Test
    void aServerWithTopicsAndNoUsersIsExposedOnlyAfterAChoice() throws Exception {
        try (var server = start()) {
            assertThat(check(PROXY)).as(alone.err()).isZero();
            assertThat(alone.out()).contains(PROXY, "every protocol must log in");

            new ServerCommands(server.address()).succeed("pub orders --body hello");
            assertThat(check(PROXY)).isEqualTo(ExitStatus.USAGE);
            assertThat(alone.err()).contains(PROXY, "access=required", "access=off");
        }
        assertThatThrownBy(() -> start(PROXY))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll("access=required", "access=off");

        try (var server = start(PROXY, "access=required")) {
            assertThat(check(PROXY)).as(alone.err()).isZero();
            new ServerCommands(server.address()).fail("list orders");
        }
        try (var server = start(PROXY)) {
            var tern = new ServerCommands(server.address());
            tern.succeed("list orders --json --credentials " + folder.resolve("data/admin.credentials"));
            assertThat(tern.bodies()).containsExactly("hello");
        }
    }

    @Test
    void aFileNamesTheFirstAdministratorOnlyOnce() throws Exception {
        Path first = Files.writeString(folder.resolve("first"), "user=root\nsecret=the-first-secret\n");
        String setting = "access.first-admin-file=" + first;
        try (var server = start(PROXY, setting)) {
            new ServerCommands(server.address())
                    .succeed("user set root --credentials " + first + " --secret-file "
                            + Files.writeString(folder.resolve("second"), "the-second-secret"));
        }
        try (var server = start(PROXY, setting)) {
            new ServerCommands(server.address()).fail("topic list --credentials " + first);
        }
        assertThat(folder.resolve("data/admin.credentials")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void aStandbyRefusesBeforeItsPromotedServerWould() throws Exception {
        Path store = folder.resolve("store");
        try (var first = ServerFixture.start(folder.resolve("first"))) {
            var tern = new ServerCommands(first.address());
            tern.succeed("pub orders --body hello");
            tern.succeed("backup " + store);
        }
        try (var standby = new InProcessStandby(folder.resolve("data"), store, PROXY)) {
            assertThatThrownBy(standby::server)
                    .isInstanceOf(CompletionException.class)
                    .hasMessageContainingAll("access=required", "access=off");
        }
        assertThat(check(PROXY, "standby.source=" + store)).isEqualTo(ExitStatus.USAGE);
    }

    @Test
    void aNodeThatOtherMachinesCanReachNeedsASecret() throws IOException {
        String[] node = {"server.host=0.0.0.0", "cluster.nodes=127.0.0.1:10911", "server.advertise=127.0.0.1"};
        String secret = "cluster.secret-file="
                + Files.writeString(folder.resolve("secret"), "c2VjcmV0IG9mIHRoZSBub2RlcyBvZiB0aGlzIHRlc3Q=");

        assertThat(check(node[0], node[1], node[2], "access=off")).isEqualTo(ExitStatus.USAGE);
        assertThat(alone.err()).contains("cluster.secret-file", "cluster.tls-mode=allowed");
        assertThat(check(node[0], node[1], node[2], secret)).as(alone.err()).isZero();
        assertThat(alone.err()).isEmpty();
        assertThat(check(node[0], node[1], node[2], secret, "cluster.tls-mode=allowed"))
                .isZero();
        assertThat(alone.err()).contains("Until cluster.tls-mode is required");
    }

    @Test
    void askingForClientCertificatesShutsOutPlainText() {
        String authorities = "tls.client-authorities=ca.pem";

        assertThat(ServerFixture.settings(folder).get(ServerSetting.TLS_REQUIRED))
                .isFalse();
        assertThat(ServerFixture.settings(folder, authorities).get(ServerSetting.TLS_REQUIRED))
                .isTrue();
        assertThat(ServerFixture.settings(folder, authorities, "tls.required=false")
                        .get(ServerSetting.TLS_REQUIRED))
                .isFalse();
    }

    private ServerFixture start(String... settings) {
        String[] all = Arrays.copyOf(settings, settings.length + 1);
        all[settings.length] = "server.advertise=127.0.0.1";
        return ServerFixture.start(folder.resolve("data"), all);
    }

    private int check(String... settings) {
        return alone.run(Stream.concat(
                        Stream.of("server", "--check", "--data=" + folder.resolve("data")),
                        Stream.of(settings).map(setting -> "--set=" + setting))
                .toArray(String[]::new));
    }

    private static int mqttCode(ServerFixture server) throws IOException {
        try (var mqtt = new MqttPackets(server.server().mqttPorts().get(0), 60_000)) {
            mqtt.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 0, "device"));
            return mqtt.answer().code();
        }
    }

    private static int httpStatus(ServerFixture server, String... header) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + server.server().httpPorts().get(0) + "/api/v1/topics"))
                .timeout(Duration.ofMinutes(1));
        if (header.length > 0) {
            request.headers(header);
        }
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static Set<String> kafkaTopics(ServerFixture server, int timeoutMs) throws Exception {
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", "127.0.0.1:" + server.server().kafkaPort()))) {
            return admin.listTopics(new ListTopicsOptions().timeoutMs(timeoutMs))
                    .names()
                    .get();
        }
    }
}
