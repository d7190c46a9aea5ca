package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Credentials;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.ManualSection;
import io.ternmq.fixtures.OidcProviderProcess;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.io.InputStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of login, through a Keycloak with the realm from the manual, whose client requires PKCE. */
@Tag("soak")
class KeycloakTest {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String CONSOLE = "https://127.0.0.11:8080/";
    private static final String HOME = System.getProperty("user.home");

    @TempDir
    private static Path folder;

    private static KeycloakProcess keycloak;
    private static ServerFixture server;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(KeycloakProcess.isInstalled(), KeycloakProcess.NEEDS);
        assumeTrue(OidcProviderProcess.isInstalled(), OidcProviderProcess.NEEDS);
        System.setProperty("user.home", folder.toString());
        run(
                folder,
                "bash",
                "-c",
                ManualSection.read("docs/operate/secure-cluster.md", "3. Start Keycloak")
                        .first("bash"));
        keycloak = new KeycloakProcess(folder.resolve("keycloak"), folder.resolve("acme-realm.json"));
        server = ServerFixture.start(
                folder.resolve("data"),
                "access=required",
                "oidc.issuer=" + keycloak.issuer(),
                "oidc.audience=ternmq",
                "oidc.parameters=ui_locales=en",
                "oidc.user-claim=preferred_username");
        for (String team : new String[] {"shop", "payroll"}) {
            asAdmin("user create oidc-group:" + team);
            asAdmin("grant add oidc-group:%1$s --send %1$s-* --receive %1$s-* --manage %1$s-*".formatted(team));
            HttpApi service = http(keycloak.token(team));
            patiently().untilAsserted(() -> service.text("PUT", "topics/" + team + "-events", "{\"partitions\": 1}"));
        }
    }

    @AfterAll
    static void stop() {
        System.setProperty("user.home", HOME);
        if (server != null) {
            server.close();
        }
        if (keycloak != null) {
            keycloak.close();
        }
    }

    @Test
    void servicesSendWithEveryClient() throws Exception {
        String kafka = "127.0.0.1:" + server.server().kafkaPort();
        String bearer = "org.apache.kafka.common.security.oauthbearer.";
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                kafka,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url",
                keycloak.tokenUrl(),
                "sasl.login.callback.handler.class",
                bearer + "OAuthBearerLoginCallbackHandler",
                "sasl.oauthbearer.jwt.validator.class",
                bearer + "ClientJwtValidator",
                "sasl.jaas.config",
                bearer + "OAuthBearerLoginModule required clientId='shop' clientSecret='shop-secret';");
        System.setProperty(ALLOWED_URLS, keycloak.tokenUrl());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("shop-events", "from kafka-clients"))
                    .get();
        } finally {
            System.clearProperty(ALLOWED_URLS);
        }
        run(
                folder,
                "/usr/bin/python3",
                "-c",
                OpenIdConnectTest.LIBRDKAFKA,
                kafka,
                "shop-events",
                keycloak.token("shop"));
        run(OidcProviderProcess.PROJECT, "node", "kafkajs-oauth.js", kafka, "shop-events", keycloak.token("shop"));
        try (TernMQ queue = javaClient()) {
            queue.send(Message.to("shop-events").body("from the Java client"));
            assertThatThrownBy(() -> queue.send(Message.to("payroll-events").body("forged")))
                    .hasMessageContaining("'oidc:service-account-shop' may not");
        }

        assertThat(http(keycloak.token("shop")).text("GET", "topics/shop-events/messages", ""))
                .contains("from kafka-clients", "from librdkafka", "from kafkajs", "from the Java client");
    }

    @Test
    void aPersonSignsInToTheConsole() throws Exception {
        var browser = new HttpApi(
                HttpClient.newBuilder()
                        .cookieHandler(new CookieManager())
                        .version(HttpClient.Version.HTTP_1_1)
                        .build(),
                httpPort(),
                "");
        JsonNode begun = browser.json("POST", "login/provider", "{\"redirectUri\": \"" + CONSOLE + "\"}");
        URI back = keycloak.signIn(begun.get("url").asText(), "payroll-dev", "payroll-password");
        assertThat(back.toString())
                .startsWith(CONSOLE)
                .contains("state=" + begun.get("state").asText());
        browser.text(
                "POST",
                "login/provider/code",
                "{\"code\": \"%s\", \"verifier\": %s, \"redirectUri\": \"%s\"}"
                        .formatted(
                                back.getQuery().replaceFirst(".*\\bcode=([^&]*).*", "$1"),
                                begun.get("verifier"),
                                CONSOLE));

        assertThat(browser.get("login").get("name").asText()).isEqualTo("oidc:payroll-dev");
        assertThat(browser.text("GET", "topics", "")).contains("payroll-events").doesNotContain("shop");
    }

    @Test
    void aPersonSignsInOnTheCommandLineAndItsTokenIsRenewed() throws Exception {
        var tern = new CommandRun();
        assertThat(logIn(tern, "shop-dev", "shop-password")).as(tern.err()).isZero();
        expireSavedToken();

        assertThat(tern.run("topic", "create", "shop-carts", "--timeout", "30s"))
                .as(tern.err())
                .isZero();
        assertThat(asAdmin("audit").lines())
                .anyMatch(line -> line.contains("shop-carts") && line.contains("oidc:shop-dev"));
    }

    @Test
    void aSubgroupGetsItsRightsAndItsNamesakeDoesNot() throws Exception {
        asAdmin("user create oidc-group:teams/carts");
        asAdmin("grant add oidc-group:teams/carts --send carts");
        for (String parent : new String[] {"teams", "interns"}) {
            keycloak.admin("POST", "groups", "{'name': '" + parent + "'}");
            String id = keycloak.admin("GET", "group-by-path/" + parent, "")
                    .get("id")
                    .asText();
            keycloak.admin("POST", "groups/" + id + "/children", "{'name': 'carts'}");
            createUser(parent + "-dev", "/" + parent + "/carts");
        }
        var tern = new CommandRun();

        assertThat(logIn(tern, "interns-dev", "secret")).isOne();
        assertThat(tern.err()).contains("[interns/carts] has no rights");
        assertThat(logIn(tern, "teams-dev", "secret")).as(tern.err()).isZero();
        assertThat(tern.run("pub", "carts", "--body", "hello", "--timeout", "30s"))
                .as(tern.err())
                .isZero();
    }

    @Test
    void aClientWithASecretSignsInOnTheCommandLineByBothFlows() throws Exception {
        int port = FreePorts.take(1);
        keycloak.admin("POST", "clients", """
                {'clientId': 'strict', 'secret': 'a+b:c%%d', 'redirectUris': ['http://localhost:%d/'],
                 'attributes': {'oauth2.device.authorization.grant.enabled': 'true', 'pkce.code.challenge.method': 'S256'},
                 'protocolMappers': [{'name': 'audience', 'protocol': 'openid-connect',
                   'protocolMapper': 'oidc-audience-mapper',
                   'config': {'included.custom.audience': 'ternmq', 'access.token.claim': 'true'}}]}""".formatted(port));
        asAdmin("user create oidc:strict-dev --role reader");
        createUser("strict-dev", "/shop");
        String client = "--client-id=strict";
        String secret = "--client-secret-file=" + Files.writeString(folder.resolve("secret"), "a+b:c%d\n");
        var tern = new CommandRun();

        assertThat(logIn(tern, "strict-dev", "secret", client, secret))
                .as(tern.err())
                .isZero();
        assertThat(tern.err()).contains("confirm the code");
        assertThat(logIn(tern, "strict-dev", "secret", client, secret, "--redirect-port=" + port))
                .as(tern.err())
                .isZero();
        assertThat(tern.err()).contains("ui_locales=en", "in a browser on this machine");
        expireSavedToken();
        assertThat(tern.run("topic", "list", "--timeout", "30s")).as(tern.err()).isZero();
    }

    @Test
    void aClientWithoutTheAudienceMapperIsToldSo() throws Exception {
        keycloak.admin(
                "POST", "clients", "{'clientId': 'bare', 'secret': 'bare-secret', 'serviceAccountsEnabled': true}");

        assertThat(http(keycloak.token("bare")).send("GET", "topics", "").body())
                .contains("add an audience mapper");
    }

    @Test
    void aNewKeyIsTakenAndTheDeletedOneIsDropped() throws Exception {
        HttpApi earlier = http(keycloak.token("shop"));
        try (TernMQ queue = javaClient()) {
            queue.send(Message.to("shop-keys").body("with the old key"));
            String type = "org.keycloak.keys.KeyProvider";
            JsonNode old = keycloak.admin("GET", "components?name=rsa-generated&type=" + type, "")
                    .get(0);
            keycloak.admin(
                    "POST",
                    "components",
                    "{'name': 'next', 'providerId': 'rsa-generated', 'providerType': '" + type
                            + "', 'config': {'priority': ['200']}}");
            keycloak.admin("DELETE", "components/" + old.get("id").asText(), "");

            HttpApi later = http(keycloak.token("shop"));
            patiently().untilAsserted(() -> later.get("topics"));
            patiently()
                    .untilAsserted(() ->
                            assertThat(earlier.send("GET", "topics", "").body()).contains("expected: a key that"));
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> queue.send(Message.to("shop-keys").body("from a client that was running")));
        }
    }

    private static void createUser(String name, String group) throws Exception {
        keycloak.admin("POST", "users", """
                {'username': '%1$s', 'enabled': true, 'groups': ['%2$s'], 'firstName': 'A', 'lastName': 'B',
                 'email': '%1$s@example.com', 'credentials': [{'type': 'password', 'value': 'secret'}]}""".formatted(name, group));
    }

    /** Runs {@code tern login} while a person follows its instructions, and returns its exit status. */
    private static int logIn(CommandRun tern, String user, String password, String... options) throws Exception {
        List<String> line =
                new ArrayList<>(List.of("login", "--timeout", "30s", "--connect", "http://127.0.0.1:" + httpPort()));
        line.addAll(List.of(options));
        assertThat(tern.run("--version")).as("which clears the last output").isZero();
        var status = CompletableFuture.supplyAsync(
                () -> tern.run(line.toArray(String[]::new)), work -> new Thread(work).start());
        patiently().until(() -> status.isDone() || tern.err().contains("\n"));
        assertThat(tern.err()).startsWith("Open ");
        URI last = keycloak.signIn(tern.err().split(" ", -1)[1], user, password);
        if (last.getHost().equals("localhost")) {
            try (InputStream page = last.toURL().openStream()) {
                assertThat(page).hasContent("Close this page, and return to the terminal.");
            }
        }
        return status.get();
    }

    private static void expireSavedToken() throws IOException {
        Path saved = folder.resolve(".config/tern/default.login");
        Files.writeString(saved, Files.readString(saved).replaceAll("(?m)^(renew-ms|expires-ms|token)=.*", "$1=0"));
    }

    private static TernMQ javaClient() {
        return TernMQ.at("tern://" + server.address())
                .credentials(new Credentials("shop", "shop-secret"))
                .set("oauth.issuer", keycloak.issuer())
                .set("request.timeout", "30s")
                .open();
    }

    private static String asAdmin(String command) {
        var tern = new CommandRun();
        String line = command + " --timeout 30s --connect " + server.address() + " --credentials "
                + folder.resolve("data/admin.credentials");
        assertThat(tern.run(line.split(" ", -1))).as(tern.err()).isZero();
        return tern.out();
    }

    private static void run(Path directory, String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static int httpPort() {
        return server.server().httpPorts().get(0);
    }

    private static HttpApi http(String token) {
        return new HttpApi(httpPort(), token);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(500));
    }
}
