package io.ternmq.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Credentials;
import io.ternmq.TernMQ;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A server that requires a login, and its administrator's clients. */
final class SecuredServer implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(45);

    final ServerFixture fixture;
    final AtomicLong clockAheadMs = new AtomicLong();
    final Credentials admin;
    final TernMQ adminClient;
    final RemotingClient adminRemoting;
    final Admin adminKafka;
    final HttpClient userHttp =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final HttpClient adminHttp = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();
    private final ObjectMapper json = new ObjectMapper();

    SecuredServer(Path data) throws IOException {
        fixture = ServerFixture.start(
                data,
                () -> System.currentTimeMillis() + clockAheadMs.get(),
                "access=required",
                "flush.mode=async",
                "transaction.timeout=50ms",
                "transaction.check-interval=100ms",
                "transaction.check-max=5");
        admin = CredentialsFile.read(data.resolve("admin.credentials"));
        adminClient = client(admin);
        adminRemoting = new RemotingClient(this, admin);
        adminKafka = Admin.create(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + fixture.server().kafkaPort(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(admin.accessKey(), admin.secretKey())));
        admin("POST", "/login", "{'user': '%s', 'password': '%s'}".formatted(admin.accessKey(), admin.secretKey()));
    }

    static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }

    TernMQ client(Credentials user) {
        return PatientClient.at("tern://" + fixture.address()).credentials(user).open();
    }

    HttpRequest.Builder request(String method, String path, String body) {
        String base = "http://127.0.0.1:" + fixture.server().httpPorts().get(0) + "/api/v1";
        return HttpRequest.newBuilder(URI.create(base
                        + path.replace("%", "%25")
                                .replace("{", "%7B")
                                .replace("}", "%7D")
                                .replace("#", "%23")
                                .replace("|", "%7C")))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    /** Sends a REST request as the administrator. Single quotes in the body stand for double ones. */
    JsonNode admin(String method, String path, String body) {
        HttpResponse<String> response = adminHttp
                .sendAsync(
                        request(method, path, body.replace('\'', '"'))
                                .timeout(TIMEOUT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isLessThan(300);
        try {
            return json.readTree(response.body());
        } catch (IOException e) {
            throw new AssertionError(response.body(), e);
        }
    }

    @Override
    public void close() {
        adminKafka.close();
        adminRemoting.close();
        adminClient.close();
        fixture.close();
    }
}
