package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.server.HttpApi;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What users and operators do about their logins from day to day. */
class LoginChoresTest {
    @TempDir
    private Path folder;

    private String home;

    @BeforeEach
    void keepContextsInTheFolder() {
        home = System.setProperty("user.home", folder.toString());
    }

    @AfterEach
    void restoreHome() {
        System.setProperty("user.home", home);
    }

    @Test
    void aRecoveryFileRestoresAnAdministratorWhileLoginsStayRequired() throws Exception {
        Path data = folder.resolve("data");
        ServerFixture.start(data, "access=required").close();
        Path lost = data.resolve("admin.credentials");
        Path found = credentials("admin", "a-new-secret");

        try (var server = ServerFixture.start(data, "access.recovery-file=" + found)) {
            var tern = new ServerCommands(server.address());
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                tern.succeed("audit --credentials " + found);
                assertThat(tern.out()).contains("(access.recovery-file)").doesNotContain("a-new-secret");
            });
            tern.fail("user list");
            tern.fail("user list --credentials " + lost);
        }
        assertThatThrownBy(() ->
                        ServerFixture.start(data, "access.recovery-file=" + Files.writeString(found, "user=admin")))
                .hasMessageContaining("access.recovery-file")
                .hasMessageContaining("no secret");
    }

    @Test
    void aContextHoldsAnAddressAndItsLogin() throws Exception {
        try (var server = ServerFixture.start(folder.resolve("data"), "access=required")) {
            var tern = new ServerCommands(server.address());
            tern.succeed("context add prod --credentials " + folder.resolve("data/admin.credentials"));
            tern.succeedAlone("user", "list", "--context", "prod", "--timeout", "30s");

            tern.succeedAlone("context", "use", "prod");
            tern.succeedAlone("user", "list", "--timeout", "30s");
            tern.succeedAlone("context", "list", "--json");
            assertThat(tern.out()).contains("\"prod\"", "true", server.address());
            tern.fail("user list"); // names an address, which must not get the context's login
            assertThat(tern.err()).contains("no login");

            assertThat(tern.alone("context", "use", "../prod")).isEqualTo(ExitStatus.USAGE);
            tern.succeedAlone("context", "delete", "prod");
            assertThat(tern.alone("user", "list", "--context", "prod")).isEqualTo(ExitStatus.USAGE);
            assertThat(tern.err()).contains("context: 'prod' (expected: one of []");

            String console = "http://127.0.0.1:" + server.server().httpPorts().get(0);
            assertThat(tern.alone("login", "--context", "prod", "--connect", console, "--timeout", "30s"))
                    .isEqualTo(ExitStatus.FAILED);
            assertThat(tern.err()).as("a login needs no saved context").contains("has no identity provider");
        }
    }

    @Test
    void aUserChangesItsOwnPasswordAndTokensButNobodyElses() throws Exception {
        try (var server = ServerFixture.start(folder.resolve("data"), "access=required")) {
            var tern = new ServerCommands(server.address());
            var web = new ServerCommands(
                    "http://127.0.0.1:" + server.server().httpPorts().get(0));
            String asAdmin = " --credentials " + folder.resolve("data/admin.credentials");
            Path first = Files.writeString(folder.resolve("first"), "first-password");
            Path second = Files.writeString(folder.resolve("second"), "second-password");
            Path secret = Files.writeString(folder.resolve("secret"), "annas-secret");
            tern.succeed("user create anna --password-file " + first + " --secret-file " + secret + asAdmin);
            tern.succeed("token create admin --json" + asAdmin);
            String ofAdmin = tern.json().text("token", "");
            String asAnna = " --credentials " + credentials("anna", "first-password");

            web.succeed("token create anna --json" + asAnna);
            String own = web.json().text("token", "");
            web.fail("token create anna --token " + web.json().text("secret", ""));
            assertThat(web.err()).contains("without logging in by password");
            tern.fail("token create anna --credentials " + credentials("anna", "annas-secret"));
            for (String foreign : List.of("create admin", "list --user admin", "delete " + ofAdmin, "delete setup")) {
                web.fail("token " + foreign + asAnna);
            }
            web.succeed("token list" + asAnna);
            assertThat(web.out()).contains(own).doesNotContain(ofAdmin);
            web.succeed("token delete " + own + asAnna);

            for (Path wrong : List.of(second, secret)) {
                web.fail("user password --current-file " + wrong + " --password-file " + second + asAnna);
                assertThat(web.err()).contains("current password: wrong");
            }
            web.succeed("user password --current-file " + first + " --password-file " + second + asAnna);
            web.fail("token list" + asAnna);
            web.succeed("token list --credentials " + credentials("anna", "second-password"));
            tern.succeed("audit" + asAdmin);
            assertThat(tern.out()).contains("password change").doesNotContain("-password");
        }
    }

    @Test
    void aSessionLastsAsLongAsTheSettingSays() throws Exception {
        var aheadMs = new AtomicLong();
        Path data = folder.resolve("data");
        try (var server = ServerFixture.start(
                data, () -> System.currentTimeMillis() + aheadMs.get(), "access=required", "http.session-time=1h")) {
            var browser =
                    HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
            var api = new HttpApi(browser, server.server().httpPorts().get(0), "");
            String secret =
                    CredentialsFile.read(data.resolve("admin.credentials")).secretKey();
            api.text("POST", "login", "{\"user\": \"admin\", \"password\": \"" + secret + "\"}");

            aheadMs.set(Duration.ofMinutes(50).toMillis());
            api.get("topics");
            aheadMs.set(Duration.ofMinutes(60).toMillis());
            assertThat(api.send("GET", "topics", "").statusCode()).isEqualTo(401);
        }
    }

    @Test
    @Tag("slow")
    void commandsPresentAClientCertificateOnEveryPort() throws Exception {
        openssl("ca");
        for (String name : List.of("mq", "ops")) {
            openssl(
                    name,
                    "-CA",
                    "ca.pem",
                    "-CAkey",
                    "ca.key",
                    "-addext",
                    "subjectAltName=IP:127.0.0.1",
                    "-addext",
                    "basicConstraints=CA:false");
        }
        try (var server = ServerFixture.start(
                folder.resolve("data"),
                "tls.certificate=" + folder.resolve("mq.pem"),
                "tls.key=" + folder.resolve("mq.key"),
                "tls.required=true",
                "tls.client-authorities=" + folder.resolve("ca.pem"))) {
            String trust = " --trust " + folder.resolve("ca.pem");
            String mutual = trust + " --client-cert " + folder.resolve("ops.pem") + " --client-key "
                    + folder.resolve("ops.key");
            for (String address : List.of(
                    server.address(),
                    "https://127.0.0.1:" + server.server().httpPorts().get(0))) {
                var tern = new ServerCommands(address);
                tern.succeed("topic list" + mutual);
                tern.succeed("pub orders --body hello --qos 1" + mutual);
                assertThat(tern.alone(("topic list --timeout 3s --connect " + address + trust).split(" ", -1)))
                        .isEqualTo(ExitStatus.FAILED);
            }
        }
    }

    private void openssl(String name, String... more) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                                + " -subj /CN=%1$s -keyout %1$s.key -out %1$s.pem")
                        .formatted(name)
                        .split(" ", -1)));
        command.addAll(List.of(more));
        assertThat(new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    private Path credentials(String user, String secret) throws IOException {
        return Files.writeString(folder.resolve(secret + ".credentials"), "user=" + user + "\nsecret=" + secret + "\n");
    }
}
