package io.ternmq.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.server.HttpApi;
import io.ternmq.server.MqttPackets;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tokens that a real provider would not issue, and a clock that the test moves. {@code OpenIdConnectTest} has the rest. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProviderTokenTest {
    private static final long HOUR_S = 3_600;
    private static final String PODS = "https://pods.invalid";

    private final AtomicLong aheadMs = new AtomicLong();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private ECKey key;
    private ECKey workloadKey;
    private HttpServer provider;
    private String issuer;
    private ServerFixture server;
    private HttpApi admin;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        key = newKey("first");
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
        provider.createContext("/", exchange -> {
            String body = exchange.getRequestURI().getPath().equals("/keys")
                    ? new JWKSet(key).toString()
                    : "{\"issuer\": \"%1$s/\", \"jwks_uri\": \"%1$s/keys\"}".formatted(issuer);
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        workloadKey = newKey("first");
        provider.createContext("/pods/keys", exchange -> {
            byte[] body = new JWKSet(workloadKey).toString().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        provider.start();
        server = ServerFixture.start(
                data,
                this::nowMs,
                "access=required",
                "flush.mode=async",
                "oidc.issuer=" + issuer,
                "oidc.audience=ternmq",
                "oidc.workload.issuer=" + PODS,
                "oidc.workload.audience=ternmq",
                "oidc.workload.groups-claim=groups",
                "oidc.workload.keys-url=" + issuer + "/pods/keys");
        var tern = new CommandRun();
        assertThat(tern.run(
                        "token",
                        "create",
                        "admin",
                        "--timeout",
                        "30s",
                        "--connect",
                        server.address(),
                        "--credentials",
                        data + "/admin.credentials"))
                .isZero();
        admin = as(tern.out().split(" ", -1)[0]);
        admin.text("PUT", "users/oidc-group:shop", """
                {"grants": [{"kind": "topic", "pattern": "shop-*", "rights": ["send", "receive"]},
                            {"kind": "mqtt", "pattern": "devices/${user}/#", "rights": ["send"]}]}""");
        admin.text("PUT", "users/oidc-group:auditors", "{\"role\": \"reader\"}");
        admin.text("PUT", "users/oidc-workload-group:pods", """
                {"grants": [{"kind": "topic", "pattern": "pods-*", "rights": ["send"]},
                            {"kind": "mqtt", "pattern": "devices/${user}/#", "rights": ["send"]}]}""");
        await().atMost(SecuredServer.TIMEOUT).until(() -> status(token(Map.of())) == 200);
        await().atMost(SecuredServer.TIMEOUT).until(() -> status(podToken("ada", "pods")) == 200);
    }

    @AfterAll
    void stop() {
        server.close();
        provider.stop(0);
    }

    @Test
    void aBadTokenIsRejectedWithTheCheckThatFailed() throws Exception {
        var symmetric = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims(Map.of()));
        symmetric.sign(new MACSigner(key.toPublicJWK().toJSONString()));
        Map<String, String> reasons = Map.ofEntries(
                Map.entry("opaque", "malformed"),
                Map.entry(new PlainJWT(claims(Map.of())).serialize(), "unsigned"),
                Map.entry(symmetric.serialize(), "algorithm 'HS256'"),
                Map.entry(sign(newKey("first"), Map.of()), "wrong signature"),
                Map.entry(token(Map.of("iss", issuer + "/other")), "issuer '" + issuer + "/other'"),
                Map.entry(token(Map.of("aud", "account")), "audience mapper"),
                Map.entry(token(Map.of("exp", nowMs() / 1_000)), "expired at"),
                Map.entry(token(Map.of("exp", "")), "no expiry"),
                Map.entry(token(Map.of("nbf", nowMs() / 1_000 + HOUR_S)), "not valid before"),
                Map.entry(token(Map.of("sub", "two\nlines")), "claim sub is 'two?lines'"),
                Map.entry(token(Map.of("groups", "", "_claim_names", Map.of("groups", "src1"))), "many groups"),
                Map.entry(token(Map.of("sub", "admin", "groups", List.of("admin", "x/auditors"))), "has no rights"));
        for (var bad : reasons.entrySet()) {
            HttpResponse<String> response = as(bad.getKey()).send("GET", "topics", "");
            assertThat(response.body()).contains(bad.getValue());
            assertThat(response.statusCode()).isEqualTo(401);
        }
        String foreign = sign(newKey("foreign"), Map.of());
        assertThat(status(foreign)).as("while the keys are fetched").isEqualTo(429);
        await().atMost(SecuredServer.TIMEOUT).until(() -> status(foreign) == 401);
    }

    @Test
    void aChangedTokenNeverLogsIn() throws Exception {
        String valid = token(Map.of());
        var random = new Random(93);
        for (int i = 0; i < 200; i++) {
            var changed = new StringBuilder(valid);
            int at = random.nextInt(valid.lastIndexOf('.'));
            changed.replace(
                    at, at + 1, random.nextBoolean() ? "" : valid.charAt(at) + "Az.-_=".substring(random.nextInt(6)));
            assertThat(status(changed.toString())).as(changed.toString()).isIn(401, 429);
        }
    }

    @Test
    void rightsAreThoseOfAllGroupsUntilThePersonIsDisabled() throws Exception {
        HttpApi eve = as(token(Map.of("sub", "eve", "groups", List.of("/shop", "auditors", "unknown"))));
        eve.text("POST", "topics/shop-orders/messages", "{\"body\":\"\"}");
        eve.get("alerts");
        assertThat(eve.send("POST", "topics/payroll/messages", "{\"body\":\"\"}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(eve.send("POST", "tokens", "{\"user\": \"oidc:eve\"}").statusCode())
                .isEqualTo(403);
        assertThat(admin.text("GET", "audit", "")).contains("oidc:eve");

        admin.text("PUT", "users/oidc-group:auditors", "{\"enabled\": false}");
        assertThat(eve.send("GET", "alerts", "").statusCode()).isEqualTo(403);
        admin.text("PUT", "users/oidc:eve", "{\"enabled\": false}");
        assertThat(eve.send("GET", "topics", "").body()).contains("oidc:eve is disabled");
    }

    @Test
    void aSubgroupHasItsOwnRightsAndNoOtherGroupPassesForIt() throws Exception {
        admin.text("PUT", "users/oidc-group:teams%2Fcarts", """
                {"grants": [{"kind": "topic", "pattern": "carts", "rights": ["send"]}]}""");
        admin.text("PUT", "users/oidc-group:teams%252Fcarts", "{}");

        as(token(Map.of("groups", List.of("/teams/carts")))).text("POST", "topics/carts/messages", "{\"body\":\"\"}");
        for (String other :
                List.of("/interns/carts", "carts", "teams", "teams/carts/x", "teams\u001fcarts", "teams/shop")) {
            assertThat(status(token(Map.of("groups", List.of(other)))))
                    .as(other)
                    .isEqualTo(401);
        }
        assertThat(as(token(Map.of("groups", List.of("teams%2Fcarts"))))
                        .send("POST", "topics/carts/messages", "{\"body\":\"\"}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(admin.send("PUT", "users/oidc-group:%2Fteams%2Fcarts", "{}").body())
                .contains("without the first slash");
    }

    @Test
    void noNameGroupOrKeyOfOneIssuerCountsForTheOther() throws Exception {
        admin.text("PUT", "users/oidc:boss", "{\"role\": \"operator\"}");
        admin.text("PUT", "users/oidc-workload:robot", "{\"role\": \"operator\"}");
        HttpApi pod = as(podToken("boss", "pods", "shop"));
        pod.text("POST", "topics/pods-events/messages", "{\"body\":\"\"}");

        assertThat(pod.get("login").get("name").asText()).isEqualTo("oidc-workload:boss");
        assertThat(pod.send("POST", "topics/shop-orders/messages", "{\"body\":\"\"}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(status(podToken("robot"))).isEqualTo(200);
        for (String token : List.of(
                podToken("boss", "shop"),
                podToken("oidc:boss", "oidc-group:shop"),
                token(Map.of("sub", "robot", "groups", List.of("pods"))),
                token(Map.of("sub", "oidc-workload:robot", "groups", List.of("oidc-workload-group:pods"))))) {
            assertThat(as(token).send("GET", "topics", "").body()).contains("has no rights");
        }
        for (String token : List.of(sign(workloadKey, Map.of()), token(Map.of("iss", PODS, "sub", "robot")))) {
            assertThat(as(token).send("GET", "topics", "").body()).contains("wrong signature");
        }
        try (Socket connection = kafka()) {
            assertThat(logIn(connection, podToken("ada", "pods"))).isPositive();
            assertThat(logIn(connection, token(Map.of())))
                    .as("as the other ada")
                    .isNegative();
        }
    }

    @Test
    void theUserInAnMqttGrantNeverMeansASubjectOfTheOtherIssuer() throws Exception {
        String own = "devices/oidc-workload:ada/heat";
        assertThat(mayPublish(podToken("ada", "pods"), own)).isTrue();
        assertThat(mayPublish(podToken("ada", "pods"), "devices/ada/heat")).isFalse();
        assertThat(mayPublish(token(Map.of("sub", "oidc-workload:ada")), own)).isFalse();
    }

    private boolean mayPublish(String token, String topic) throws Exception {
        try (var device = new MqttPackets(server.server().mqttPorts().get(0), (int) SecuredServer.TIMEOUT.toMillis())) {
            device.send(MqttPackets.packet(0x10, "MQTT", 5, 0xC2, 0, 0, 0, "", "any", token));
            assertThat(device.answer().code()).isZero();
            device.send(MqttPackets.packet(0x32, topic, 0, 1, 0, "21"));
            return device.answer().code() < 0x80;
        }
    }

    @Test
    void theJavaClientReplacesARejectedTokenLongBeforeItExpires() throws Exception {
        Queue<String> tokens = new ConcurrentLinkedQueue<>(List.of(sign(newKey("first"), Map.of()), token(Map.of())));
        BearerToken.Source source = () -> new BearerToken(tokens.remove(), Duration.ofHours(1));
        try (TernMQ queue =
                PatientClient.at("tern://" + server.address()).using(source).open()) {
            await().atMost(SecuredServer.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> queue.send(Message.to("shop-orders").body("renewed")));
        }
    }

    @Test
    void anMqttClientIsItsSubjectUntilItsTokenExpires() throws Exception {
        try (var device = new MqttPackets(server.server().mqttPorts().get(0), (int) SecuredServer.TIMEOUT.toMillis())) {
            device.send(MqttPackets.packet(
                    0x10, "MQTT", 5, 0xC2, 0, 0, 0, "device", "any", token(Map.of("sub", "sensor-1"))));
            assertThat(device.answer().code()).isZero();
            device.send(MqttPackets.packet(0x32, "devices/sensor-1/heat", 0, 1, 0, "21"));
            assertThat(device.answer().code()).isLessThan(0x80);
            device.send(MqttPackets.packet(0x32, "devices/sensor-2/heat", 0, 2, 0, "21"));
            assertThat(device.answer().code()).isEqualTo(0x87);

            aheadMs.addAndGet(HOUR_S * 1_000);
            assertThat(device.answer().type()).as("DISCONNECT").isEqualTo(0xE0);
        }
    }

    @Test
    void aKafkaConnectionRenewsOnlyItsOwnLoginAndClosesAtTheExpiry() throws Exception {
        try (Socket renewed = kafka();
                Socket forgotten = kafka();
                Socket swapped = kafka()) {
            String first = token(Map.of());
            for (Socket connection : List.of(renewed, forgotten, swapped)) {
                assertThat(logIn(connection, first)).isBetween(1L, HOUR_S * 1_000);
            }
            assertThat(logIn(swapped, token(Map.of("sub", "bob")))).isNegative();
            assertThat(logIn(renewed, token(Map.of("exp", nowMs() / 1_000 + 3 * HOUR_S))))
                    .isGreaterThan(2 * HOUR_S * 1_000);

            aheadMs.addAndGet(HOUR_S * 1_000);
            assertThat(forgotten.getInputStream().read()).isEqualTo(-1);
            assertThat(logIn(renewed, token(Map.of()))).isPositive();
        }
    }

    @Test
    void aWaitingKafkaFetchGetsNothingAfterTheExpiry() throws Exception {
        String topic = "shop-late";
        admin.text("PUT", "topics/" + topic, "{\"partitions\": 1}");
        try (Socket consumer = kafka()) {
            assertThat(logIn(consumer, token(Map.of()))).isPositive();
            var fetch = new DataOutputStream(new BufferedOutputStream(consumer.getOutputStream()));
            fetch.writeInt(53 + topic.length());
            fetch.writeLong(0x0001_0004_0000_0000L); // Fetch, version 4, and the correlation id
            fetch.writeUTF("");
            for (int field : new int[] {-1, Integer.MAX_VALUE, 1, 1 << 20}) { // replica, wait, and the two sizes
                fetch.writeInt(field);
            }
            fetch.writeByte(0);
            fetch.writeInt(1);
            fetch.writeUTF(topic);
            for (int field : new int[] {1, 0, 0, 0, 1 << 20}) { // one partition, from offset 0
                fetch.writeInt(field);
            }
            fetch.flush();
            await().atMost(SecuredServer.TIMEOUT)
                    .untilAsserted(() -> assertThat(admin.text("GET", "/metrics", ""))
                            .containsPattern("ternmq_waiting_consumers\\S* [1-9]"));

            aheadMs.addAndGet(HOUR_S * 1_000);
            admin.text("POST", "topics/" + topic + "/messages", "{\"body\":\"\"}");

            assertThat(consumer.getInputStream().read()).isEqualTo(-1);
        }
    }

    /** An outbox would put a message aside for good after an {@code InvalidRequestException}. */
    @Test
    void theJavaClientReportsAnExpiredTokenAsAPassingFailureAndLosesNoLeasedMessage() throws Exception {
        admin.text("PUT", "users/oidc:worker", "{\"role\": \"operator\"}");
        admin.text("PUT", "topics/jobs", "{\"partitions\": 1}");
        var current = new AtomicReference<>(token(Map.of("sub", "worker")));
        BearerToken.Source source = () -> new BearerToken(current.get(), Duration.ofHours(1));
        try (TernMQ queue = PatientClient.at("tern://" + server.address())
                        .using(source)
                        .open();
                Receiver receiver = queue.receiver("workers", "jobs")
                        .startAt(StartAt.EARLIEST)
                        .open()) {
            queue.send(Message.to("jobs").body("leased"));
            Lease lease = receiver.receive(1, SecuredServer.TIMEOUT).get(0);
            queue.send(Message.to("jobs").body("delayed").delay(Duration.ofMinutes(30)));

            aheadMs.addAndGet(HOUR_S * 1_000);

            assertThatThrownBy(() -> queue.send(Message.to("jobs").body("late")))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("token: expired");
            assertThatThrownBy(lease::ack).isInstanceOf(UnavailableException.class);
            current.set(token(Map.of("sub", "worker")));
            Set<String> received = new HashSet<>();
            await().atMost(SecuredServer.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                receiver.receive(2, SecuredServer.TIMEOUT)
                        .forEach(next -> received.add(next.message().text()));
                assertThat(received).containsOnly("leased", "delayed");
            });
        }
    }

    @Test
    void aTeamSharesOneQuotaAndOnlyItsMembersSeeItsProblem() throws Exception {
        admin.text("PUT", "users/oidc-group:sales", "{}");
        HttpApi first = as(token(Map.of("sub", "first", "groups", List.of("shop", "sales"))));
        HttpApi second = as(token(Map.of("sub", "second", "groups", List.of("shop", "sales"))));
        HttpApi stranger = as(token(Map.of("sub", "oidc-group:sales")));
        try (Socket earlier = kafka()) {
            assertThat(logIn(earlier, token(Map.of("sub", "third", "groups", List.of("sales")))))
                    .isPositive();
            admin.text("PUT", "users/oidc-group:sales/quota", "{\"bytesIn\": 100, \"partitions\": 1000}");
            await().atMost(SecuredServer.TIMEOUT)
                    .until(() -> admin.get("users/oidc-group:sales/quota")
                                    .at("/used/connections")
                                    .asInt()
                            == 1);
        }

        first.text("POST", "topics/shop-team/messages", body("x".repeat(60_000)));

        assertThat(second.send("POST", "topics/shop-team/messages", body("more"))
                        .body())
                .contains("'oidc-group:sales' has exceeded its quota of 100");
        assertThat(second.get("users/oidc:second/quota").at("/used/partitions").asInt())
                .isPositive();
        assertThat(second.text("GET", "quotas", "")).contains("oidc-group:sales");
        assertThat(second.text("GET", "problems", "")).contains("by oidc-group:sales");
        stranger.text("POST", "topics/shop-team/messages", body("more"));
        assertThat(stranger.text("GET", "problems", "")).doesNotContain("sales");

        admin.text("PUT", "users/oidc:second", "{}");
        admin.text("PUT", "users/oidc:second/quota", "{\"bytesIn\": 0}");
        second.text("POST", "topics/shop-team/messages", body("with a quota of its own"));
    }

    @Test
    void aQuotaUnderKafkasNameForTheSubjectAppliesUnlessThatIsALocalUser() throws Exception {
        HttpApi service = as(token(Map.of("sub", "importer")));
        admin.text("PUT", "users/oidc:importer", "{}");
        setByteRateWithKafkasClient("importer", 100);

        service.text("POST", "topics/shop-import/messages", body("x".repeat(60_000)));

        assertThat(service.send("POST", "topics/shop-import/messages", body("more"))
                        .body())
                .contains("'importer' has exceeded its quota of 100");
        for (HttpApi viewer : List.of(service, admin)) {
            var shown = viewer.get("users/oidc:importer/quota");
            assertThat(shown.at("/limits/bytesIn").asInt()).isEqualTo(100);
            assertThat(shown.at("/user").toString()).isEqualTo("\"importer\"");
        }
        admin.text("PUT", "users/importer", "{\"secret\": \"secret-of-somebody-else\"}");
        service.text("POST", "topics/shop-import/messages", body("more"));
        assertThat(admin.get("users/oidc:importer/quota").at("/limits/bytesIn").isNumber())
                .isFalse();
    }

    private void setByteRateWithKafkasClient(String user, double bytesPerSecond) throws Exception {
        admin.text("PUT", "users/tools", "{\"role\": \"admin\", \"secret\": \"secret-of-the-tools\"}");
        try (Admin kafka = Admin.create(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.server().kafkaPort(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PlainLoginModule.class.getName() + " required username=\"tools\" password=\"secret-of-the-tools\";"))) {
            var change = new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)));
            kafka.alterClientQuotas(List.of(change)).all().get();
        }
    }

    private static String body(String text) {
        return "{\"body\": \"" + text + "\"}";
    }

    private Socket kafka() throws IOException {
        var socket =
                new Socket(InetAddress.getLoopbackAddress(), server.server().kafkaPort());
        socket.setSoTimeout((int) SecuredServer.TIMEOUT.toMillis());
        return socket;
    }

    /** Returns the session's lifetime in milliseconds, or -1 if the login fails. */
    private static long logIn(Socket connection, String token) throws IOException {
        assertThat(request(connection, 17, Short.BYTES, "OAUTHBEARER").getShort())
                .isZero();
        ByteBuffer response = request(connection, 36, Integer.BYTES, "n,,\u0001auth=Bearer " + token + "\u0001\u0001");
        return response.getShort() == 0 ? response.getLong(response.limit() - Long.BYTES) : -1;
    }

    /** Sends version 1 of a request whose only field is a text, and returns the response's body. */
    private static ByteBuffer request(Socket connection, int api, int lengthBytes, String text) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(14 + lengthBytes + text.length());
        frame.putInt(frame.capacity() - 4)
                .putShort((short) api)
                .putShort((short) 1)
                .putInt(0)
                .putShort((short) 0);
        frame.position(frame.position() + lengthBytes - Short.BYTES).putShort((short) text.length());
        connection
                .getOutputStream()
                .write(frame.put(text.getBytes(StandardCharsets.UTF_8)).array());
        var in = new DataInputStream(connection.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt())).position(Integer.BYTES);
    }

    private long nowMs() {
        return System.currentTimeMillis() + aheadMs.get();
    }

    private int status(String token) throws Exception {
        return as(token).send("GET", "topics", "").statusCode();
    }

    private HttpApi as(String token) {
        return new HttpApi(client, server.server().httpPorts().get(0), token);
    }

    private static ECKey newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private String token(Map<String, Object> changes) throws Exception {
        return sign(key, changes);
    }

    private String podToken(String subject, String... groups) throws Exception {
        return sign(workloadKey, Map.of("iss", PODS, "sub", subject, "groups", List.of(groups)));
    }

    private String sign(ECKey signer, Map<String, Object> changes) throws Exception {
        var jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(signer.getKeyID())
                        .build(),
                claims(changes));
        jwt.sign(new ECDSASigner(signer));
        return jwt.serialize();
    }

    /** @param changes an empty text removes a claim */
    private JWTClaimsSet claims(Map<String, Object> changes) throws Exception {
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss",
                issuer + "/",
                "aud",
                "ternmq",
                "sub",
                "ada",
                "groups",
                List.of("shop"),
                "exp",
                nowMs() / 1_000 + HOUR_S));
        claims.putAll(changes);
        claims.values().removeIf(""::equals);
        return JWTClaimsSet.parse(claims);
    }
}
