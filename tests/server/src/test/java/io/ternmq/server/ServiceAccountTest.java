package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.SearchPath;
import io.ternmq.pem.Pem;
import io.ternmq.pem.TlsCredentials;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with the tokens of a real Kubernetes API server, which has its own CA and its default access rules. */
@Tag("soak")
class ServiceAccountTest {
    private static final List<Process> PROGRAMS = new ArrayList<>();

    @TempDir
    private static Path folder;

    private static String issuer;
    private static HttpClient http;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(
                Stream.of("etcd", "kube-apiserver", "openssl")
                        .allMatch(program -> SearchPath.find(program).isPresent()),
                "needs etcd, kube-apiserver and openssl; run bench/soak keycloak");
        String request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ";
        for (String command : List.of(
                request + "-keyout ca.key -out ca.crt -subj /CN=ca",
                request
                        + "-keyout tls.key -out tls.crt -subj /CN=api -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1",
                "openssl genrsa -out accounts.key 2048")) {
            assertThat(run(command).waitFor()).as(command).isZero();
        }
        Files.writeString(folder.resolve("tokens.csv"), "test-token,tester,1,system:masters\n");
        int port = FreePorts.take(1);
        issuer = "https://127.0.0.1:" + port;
        http = HttpClient.newBuilder()
                .sslContext(new TlsCredentials(null, Pem.certificates(folder.resolve("ca.crt"))).newContext())
                .build();
        String etcd = "http://127.0.0.1:" + FreePorts.take(1);
        run("etcd --data-dir=etcd --unsafe-no-fsync --listen-client-urls=" + etcd + " --advertise-client-urls=" + etcd
                + " --listen-peer-urls=http://127.0.0.1:" + FreePorts.take(1));
        Process api = run("kube-apiserver --etcd-servers=" + etcd + " --secure-port=" + port
                + " --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
                + " --tls-cert-file=tls.crt --tls-private-key-file=tls.key --token-auth-file=tokens.csv"
                + " --service-account-issuer=" + issuer + " --service-account-key-file=accounts.key"
                + " --service-account-signing-key-file=accounts.key --service-cluster-ip-range=10.0.0.0/24"
                + " --authorization-mode=RBAC --enable-priority-and-fairness=false");
        patiently()
                .until(() -> !api.isAlive()
                        || send(HttpRequest.newBuilder(URI.create(issuer + "/readyz")))
                                        .statusCode()
                                == 200);
        assertThat(api.isAlive())
                .as(Files.readString(folder.resolve("kube-apiserver.log")))
                .isTrue();
        for (String namespace : List.of("mq", "shop", "payroll")) {
            create("namespaces", "{metadata: {name: " + namespace + "}}");
            create("namespaces/" + namespace + "/serviceaccounts", "{metadata: {name: app}}");
        }
        Files.writeString(folder.resolve("token"), token("mq", ""));
    }

    @AfterAll
    static void stop() {
        PROGRAMS.forEach(program -> program.destroyForcibly().onExit().join());
    }

    @Test
    void podsGetTheRightsOfTheirNamespaceOrAccount(@TempDir Path data) throws Exception {
        try (ServerFixture server = start(data, "oidc.workload.token-file=" + folder.resolve("token"))) {
            asAdmin(server, data, "user create oidc-workload-group:shop");
            asAdmin(server, data, "grant add oidc-workload-group:shop --send shop-*");
            asAdmin(server, data, "user create oidc-group:payroll --role operator");
            String payroll = token("payroll", "ternmq");

            patiently()
                    .untilAsserted(() -> assertThat(response(server, payroll)).contains("has no rights"));
            assertThat(response(server, token("shop", ""))).contains("mount a projected token");
            Path mounted = Files.writeString(data.resolve("mounted"), token("shop", "ternmq"));
            try (TernMQ queue = PatientClient.at("tern://" + server.address())
                    .set("oauth.token-file", mounted.toString())
                    .open()) {
                queue.send(Message.to("shop-orders").body("from a pod"));
                assertThatThrownBy(() -> queue.send(Message.to("payroll").body("forged")))
                        .hasMessageContaining("'oidc-workload:system:serviceaccount:shop:app' may not");
            }
            asAdmin(server, data, "user create oidc-workload:system:serviceaccount:payroll:app --role reader");
            assertThat(response(server, payroll)).contains("shop-orders");
        }
    }

    @Test
    void theKeysCanComeFromAnAddressOfTheirOwn(@TempDir Path data) throws Exception {
        try (ServerFixture server = start(
                data,
                "oidc.workload.token-file=" + folder.resolve("token"),
                "oidc.workload.keys-url=" + issuer + "/openid/v1/jwks")) {
            String token = token("shop", "ternmq");
            patiently().untilAsserted(() -> assertThat(response(server, token)).contains("[shop] has no rights"));
        }
    }

    @Test
    void aServerWithoutATokenSaysWhatIsMissing(@TempDir Path data) {
        try (ServerFixture server = start(data, "flush.mode=async")) {
            patiently()
                    .untilAsserted(() ->
                            assertThat(asAdmin(server, data, "health --json")).contains("HTTP 403", "oidc.workload"));
        }
    }

    private static ServerFixture start(Path data, String... more) {
        List<String> settings = new ArrayList<>(List.of(
                "access=required",
                "oidc.workload.issuer=" + issuer,
                "oidc.workload.audience=ternmq",
                "oidc.workload.trust=" + folder.resolve("ca.crt")));
        settings.addAll(List.of(more));
        return ServerFixture.start(data, settings.toArray(String[]::new));
    }

    private static String response(ServerFixture server, String token) throws Exception {
        return new HttpApi(server.server().httpPorts().get(0), token)
                .send("GET", "topics", "")
                .body();
    }

    private static String asAdmin(ServerFixture server, Path data, String command) {
        var tern = new CommandRun();
        String line = command + " --timeout 30s --connect " + server.address() + " --credentials "
                + data.resolve("admin.credentials");
        int status = tern.run(line.split(" ", -1));
        assertThat(status == 0 || command.startsWith("health")).as(tern.err()).isTrue();
        return tern.out();
    }

    /** Asks for a token as the kubelet does. Without an audience, it is one for the API server. */
    private static String token(String namespace, String audience) throws Exception {
        String created = create(
                "namespaces/" + namespace + "/serviceaccounts/app/token", "{spec: {audiences: [" + audience + "]}}");
        return new ObjectMapper().readTree(created).at("/status/token").asText();
    }

    private static String create(String path, String yaml) throws Exception {
        HttpResponse<String> response = send(HttpRequest.newBuilder(URI.create(issuer + "/api/v1/" + path))
                .header("Content-Type", "application/yaml")
                .POST(HttpRequest.BodyPublishers.ofString(yaml)));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return response.body();
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(
                request.header("Authorization", "Bearer test-token").build(), HttpResponse.BodyHandlers.ofString());
    }

    private static Process run(String command) throws IOException {
        String[] words = command.split(" ", -1);
        Process program = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(words[0] + ".log").toFile())
                .start();
        PROGRAMS.add(program);
        return program;
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }
}
