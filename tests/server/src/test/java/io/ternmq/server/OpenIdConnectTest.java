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
import io.ternmq.fixtures.OidcProviderProcess;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two teams use a secured cluster through a real provider, which goes down and returns with a new key. Every client
 * uses both nodes, so some of its requests are forwarded to a leader.
 */
@Tag("slow")
class OpenIdConnectTest {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /** Sends one record with a given token, because Debian's librdkafka is built without its own OIDC client. */
    static final String LIBRDKAFKA = """
            import sys, time, confluent_kafka
            producer = confluent_kafka.Producer({
                'bootstrap.servers': sys.argv[1], 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'OAUTHBEARER',
                'oauth_cb': lambda config: (sys.argv[3], time.time() + 600)})
            producer.produce(sys.argv[2], 'from librdkafka')
            sys.exit(producer.flush(60))
            """;

    @TempDir
    private Path folder;

    private final List<ClusteredServer> nodes = new CopyOnWriteArrayList<>();
    private final CommandRun tern = new CommandRun();
    private final String home = System.getProperty("user.home");
    private List<Integer> ports;
    private int providerPort;
    private OidcProviderProcess provider;

    @AfterEach
    void stop() {
        System.setProperty("user.home", home);
        System.clearProperty(ALLOWED_URLS);
        nodes.forEach(ClusteredServer::close);
        if (provider != null) {
            provider.close();
        }
    }

    @Test
    void twoTeamsSignInWithEveryClientAndOutliveAnOutageOfTheProvider() throws Exception {
        assumeTrue(OidcProviderProcess.isInstalled(), OidcProviderProcess.NEEDS);
        System.setProperty("user.home", folder.toString());
        startWhileTheProviderIsDown();
        provider = new OidcProviderProcess(providerPort);
        String shop = provider.token("shop-bulky");
        assertThat(shop.length()).isGreaterThan(10_000);
        String payroll = provider.token("payroll-service");
        for (int port : ports) {
            patiently()
                    .untilAsserted(() -> http(port, payroll)
                            .text("POST", "topics/payroll-slips/messages", "{\"body\": \"salary\"}"));
            http(port, shop).text("PUT", "topics/shop-orders", "{\"partitions\": 1}");
            assertThat(http(port, shop)
                            .send("GET", "topics/payroll-slips/messages", "")
                            .statusCode())
                    .isEqualTo(403);
        }

        run("node", "kafkajs-oauth.js", kafka(), "shop-orders", shop);
        run("/usr/bin/python3", "-c", LIBRDKAFKA, kafka(), "shop-orders", shop);
        sendWithKafkasClientAcrossARenewal();
        assertThat(http(ports.get(0), shop).text("GET", "topics/shop-orders/messages?order=oldest", ""))
                .contains("from kafkajs", "from librdkafka", "from kafka-clients");
        aPersonRepairsADeadLetter(http(ports.get(0), shop));

        provider.stop();
        try (TernMQ queue = TernMQ.at("tern://127.0.0.1:" + ports.get(1))
                .set(
                        "oauth.token-file",
                        Files.writeString(folder.resolve("token"), shop + "\r\n", StandardCharsets.UTF_16)
                                .toString())
                .set("request.timeout", "30s")
                .open()) {
            queue.send(Message.to("shop-orders").body("while the provider is down"));
        }
        provider = new OidcProviderProcess(providerPort);
        String renewed = provider.token("shop-service");
        for (int port : ports) {
            patiently().untilAsserted(() -> http(port, renewed).get("topics/shop-orders"));
            assertThat(http(port, shop).send("GET", "topics", "").statusCode())
                    .as("the old key")
                    .isIn(401, 429);
        }
        assertThat(asAdmin("health")).doesNotContain("identity provider");
    }

    private void startWhileTheProviderIsDown() throws Exception {
        ports = NodePorts.find(2);
        providerPort = FreePorts.take(1);
        Files.writeString(folder.resolve("secret"), "s".repeat(32));
        Files.writeString(folder.resolve("admin"), "user=admin\nsecret=admins-secret\n");
        ports.stream()
                .map(port -> CompletableFuture.runAsync(() -> start(port), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
        patiently().untilAsserted(() -> assertThat(asAdmin("user list")).contains("admin"));
        patiently()
                .untilAsserted(() -> assertThat(asAdmin("health --json"))
                        .contains("provider-unreachable", "cannot use the identity provider"));
        for (String team : List.of("shop", "payroll")) {
            assertThat(asAdmin("user create oidc-group:teams/" + team))
                    .contains("is created")
                    .doesNotContain("secret");
            asAdmin(
                    "grant add oidc-group:teams/%1$s --send %1$s-* --receive %1$s-* --manage %1$s-* --group %1$s-* --manage-group %1$s-*"
                            .formatted(team));
        }
    }

    private void start(int port) {
        try {
            nodes.add(ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("n" + port),
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "cluster.nodes=127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1),
                    "cluster.election-timeout=5s",
                    "cluster.secret-file=" + folder.resolve("secret"),
                    "access.recovery-file=" + (port == ports.get(1) ? folder.resolve("admin") : ""),
                    "oidc.issuer=http://127.0.0.1:" + providerPort,
                    "oidc.audience=ternmq")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The client's tokens last six seconds. On a busy machine one may expire unused, so failed sends are repeated. */
    private void sendWithKafkasClientAcrossARenewal() {
        System.setProperty(ALLOWED_URLS, provider.issuer() + "/token");
        String bearer = "org.apache.kafka.common.security.oauthbearer.";
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                kafka(),
                "enable.idempotence",
                false,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url",
                provider.issuer() + "/token",
                "sasl.login.callback.handler.class",
                bearer + "OAuthBearerLoginCallbackHandler",
                "sasl.oauthbearer.jwt.validator.class",
                bearer + "ClientJwtValidator",
                "sasl.login.refresh.window.factor",
                0.5,
                "sasl.jaas.config",
                bearer + "OAuthBearerLoginModule required clientId='shop-brief' clientSecret='shop-brief-secret';");
        patiently().untilAsserted(() -> {
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                await().atMost(Duration.ofSeconds(30)).until(() -> {
                    producer.send(new ProducerRecord<>("shop-orders", "from kafka-clients"))
                            .get();
                    return producer.metrics().values().stream()
                            .anyMatch(metric -> metric.metricName().name().equals("successful-reauthentication-total")
                                    && (double) metric.metricValue() > 0);
                });
            }
        });
    }

    private void aPersonRepairsADeadLetter(HttpApi shop) throws Exception {
        shop.text("PUT", "groups/shop-billing", "{\"retriesMax\": 0}");
        try (TernMQ queue = TernMQ.at("tern://127.0.0.1:" + ports.get(0))
                .credentials(new Credentials("shop-service", "shop-service-secret"))
                .set("oauth.issuer", provider.issuer())
                .set("request.timeout", "30s")
                .open()) {
            queue.send(Message.to("shop-bills").body("poison"));
            assertThatThrownBy(() -> queue.send(Message.to("payroll-slips").body("forged")))
                    .hasMessageContaining("'oidc:shop-service' may not");
        }
        JsonNode taken = shop.json("POST", "groups/shop-billing/take?wait=30s&topic=shop-bills", "");
        shop.text("POST", "leases/" + taken.findPath("lease").asText() + "/give-back", "");
        patiently()
                .untilAsserted(() -> assertThat(shop.text("GET", "groups/shop-billing/dead-letters", ""))
                        .contains("poison"));

        var login = new CommandRun();
        var status = CompletableFuture.supplyAsync(
                () -> login.run(
                        "login",
                        "--timeout",
                        "30s",
                        "--connect",
                        "127.0.0.1:" + ports.get(0),
                        "--console",
                        "http://127.0.0.1:" + (ports.get(1) - 3)),
                work -> new Thread(work).start());
        patiently().untilAsserted(() -> assertThat(login.err()).contains("confirm the code"));
        provider.confirm(login.err().split(" ", -1)[1], "shop-ada");
        assertThat(status.get()).as(login.err()).isZero();
        assertThat(login.out()).contains("logged in as oidc:shop-ada");

        Path saved = folder.resolve(".config/tern/default.login");
        Files.writeString(saved, Files.readString(saved).replaceAll("(?m)^(renew-ms|expires-ms|token)=.*", "$1=0"));
        assertThat(tern.run("dlq", "retry", "shop-billing", "--all", "--timeout", "30s"))
                .as(tern.err())
                .isZero();
        assertThat(tern.run(
                        "topic",
                        "list",
                        "--timeout",
                        "30s",
                        "--context",
                        "default",
                        "--connect",
                        "http://127.0.0.1:" + (ports.get(1) - 3)))
                .isZero();
        assertThat(tern.out()).contains("shop-orders").doesNotContain("payroll");
        assertThat(tern.run("pub", "shop-bills", "--body", "hello", "--timeout", "30s"))
                .as(tern.err())
                .isZero();
        assertThat(asAdmin("audit").lines())
                .anyMatch(line -> line.contains("dlq retry") && line.contains("oidc:shop-ada"));
        assertThat(tern.run("login", "--forget")).isZero();
        assertThat(tern.run("topic", "list", "--timeout", "30s")).isOne();
    }

    private String asAdmin(String command) {
        var _ = tern.run((command + " --timeout 30s --connect 127.0.0.1:" + ports.get(0) + " --credentials "
                        + folder.resolve("admin"))
                .split(" ", -1));
        return tern.out();
    }

    private void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(OidcProviderProcess.PROJECT.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private String kafka() {
        return "127.0.0.1:" + nodes.get(0).kafkaPort();
    }

    private static HttpApi http(int port, String token) {
        return new HttpApi(port - 3, token);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }
}
