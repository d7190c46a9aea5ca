package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What users may do by HTTP, once there are some. They are made once: bcrypt takes its time for each password. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpAccessTest {
    private static final Set<String> FOR_ALL = Set.of(
            "GET /health",
            "GET /health/live",
            "GET /health/ready",
            "GET /api/v1/login",
            "POST /api/v1/login",
            "DELETE /api/v1/login");
    private static final Set<String> FOR_EVERY_USER =
            Set.of("GET /api/v1/health", "GET /api/v1/problems", "GET /api/v1/quotas", "GET /api/v1/openapi.json");
    private static final Set<Integer> REFUSED = Set.of(400, 403, 404);

    private final HttpClient client = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();

    private ServerFixture fixture;
    private String admin;

    @BeforeAll
    void makeUsers(@TempDir Path folder) throws IOException, InterruptedException {
        fixture = ServerFixture.start(folder);
        assertThat(send("PUT", "/api/v1/users/ada", "{\"role\": \"admin\", \"password\": \"lovelace\"}")
                        .statusCode())
                .isEqualTo(200);
        admin = cookie("ada", "lovelace");
        make("{\"role\": \"reader\", \"password\": \"reads it\"}", "rita");
        make("{\"role\": \"operator\", \"password\": \"operates\"}", "otto");
        make("{\"password\": \"sells it\"}", "shop");
    }

    private void make(String user, String name) throws IOException, InterruptedException {
        assertThat(send("PUT", "/api/v1/users/" + name, user, "Cookie", admin).statusCode())
                .isEqualTo(200);
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @Test
    void noRouteServesAnUnauthorizedCaller() throws IOException, InterruptedException {
        String application = "Bearer " + token("shop");
        String reader = "Bearer " + token("rita");
        String operator = "Bearer " + token("otto");
        JsonNode paths = json.readTree(
                        send("GET", "/api/v1/openapi.json", "", "Cookie", admin).body())
                .get("paths");
        assertThat(paths.size()).isGreaterThan(50);
        for (Map.Entry<String, JsonNode> path : paths.properties()) {
            for (Map.Entry<String, JsonNode> described : path.getValue().properties()) {
                String method = described.getKey().toUpperCase(Locale.ROOT);
                String route = method + " " + path.getKey();
                String target = path.getKey().replaceAll("\\{\\w+}", "x");
                if (FOR_ALL.contains(route)) {
                    continue;
                }
                assertThat(send(method, target, "").statusCode()).as(route).isEqualTo(401);
                assertThat(send(method, target, "", "Authorization", "Bearer tern_wrong")
                                .statusCode())
                        .as(route)
                        .isEqualTo(401);
                assertThat(send(method, target, "", "Authorization", application)
                                .statusCode())
                        .as(route)
                        .isIn(FOR_EVERY_USER.contains(route) ? Set.of(200) : REFUSED);
                if (!method.equals("GET")) {
                    assertThat(send(method, target, "", "Authorization", reader).statusCode())
                            .as(route)
                            .isIn(REFUSED);
                }
                if (path.getKey().matches("/api/v1/(users|tokens).*")) {
                    assertThat(send(method, target, "", "Authorization", operator)
                                    .statusCode())
                            .as(route)
                            .isIn(REFUSED);
                }
            }
        }
    }

    @Test
    void metricsNeedNoRightToReadMessages() throws IOException, InterruptedException {
        make("""
                {"grants": [{"kind": "topic", "pattern": "*", "rights": ["view"]},
                            {"kind": "group", "pattern": "*", "rights": ["view"]}]}""", "prometheus");
        String token = "Bearer " + token("prometheus");

        assertThat(send("GET", "/metrics", "", "Authorization", token).body()).contains("ternmq_writable");
        assertThat(send("GET", "/api/v1/topics/orders/messages", "", "Authorization", token)
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void anApplicationDoesWhatItWasGranted() throws IOException, InterruptedException {
        String orders = "/api/v1/topics/orders/messages";
        String token = "Bearer " + token("shop");
        assertThat(send("PUT", "/api/v1/topics/orders", "", "Cookie", admin).statusCode())
                .isEqualTo(200);
        for (int i = 0; i < 2; i++) { // by the framework, and past it
            assertThat(send("POST", orders, "x", "Authorization", token).statusCode())
                    .isEqualTo(403);
        }
        String grant = "{\"kind\": \"topic\", \"pattern\": \"ord*\", \"rights\": [\"send\"]}";
        assertThat(send("PUT", "/api/v1/users/shop/grants", grant, "Cookie", admin)
                        .statusCode())
                .isEqualTo(200);
        for (int i = 0; i < 2; i++) {
            assertThat(send("POST", orders, "x", "Authorization", token).statusCode())
                    .isEqualTo(201);
        }
        assertThat(send("GET", orders, "", "Authorization", token).statusCode()).isEqualTo(403);
        assertThat(send("DELETE", "/api/v1/users/shop/grants?kind=topic&pattern=ord*", "", "Cookie", admin)
                        .statusCode())
                .isEqualTo(200);
        assertThat(send("POST", orders, "x", "Authorization", token).statusCode())
                .isEqualTo(403);
    }

    @Test
    void aSessionEndsWithItsPassword() throws IOException, InterruptedException {
        String session = cookie("otto", "operates");
        assertThat(session).startsWith("tern-session=");
        assertThat(send("GET", "/api/v1/login", "", "Cookie", session).body())
                .contains("\"name\":\"otto\"", "\"role\":\"operator\"");
        assertThat(send("GET", "/api/v1/topics", "", "Cookie", session).statusCode())
                .isEqualTo(200);
        make("{\"password\": \"another one\"}", "otto");
        assertThat(send("GET", "/api/v1/topics", "", "Cookie", session).statusCode())
                .isEqualTo(401);
        assertThat(send("POST", "/api/v1/login", "{\"user\": \"otto\", \"password\": \"operates\"}")
                        .statusCode())
                .isEqualTo(401);
        assertThat(send("GET", "/api/v1/users/otto", "", "Cookie", cookie("otto", "another one"))
                        .body())
                .doesNotContain("another one", "$2");
    }

    @Test
    void loginOverTlsGetsASecureSession() throws Exception {
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(null, new TrustManager[] {new Everybody()}, null);
        HttpClient encrypting = HttpClient.newBuilder().sslContext(trusting).build();
        String api = "https://127.0.0.1:" + fixture.server().httpPorts().get(0) + "/api/v1/";
        HttpResponse<String> begun = encrypting.send(
                HttpRequest.newBuilder(URI.create(api + "login"))
                        .POST(HttpRequest.BodyPublishers.ofString("{\"user\": \"ada\", \"password\": \"lovelace\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        String cookie = begun.headers().firstValue("set-cookie").orElseThrow();
        assertThat(cookie).contains("; Secure");
        String own = cookie.substring(0, cookie.indexOf(';'));
        for (int i = 0; i < 2; i++) { // by the framework, and past it
            assertThat(encrypting
                            .send(
                                    HttpRequest.newBuilder(URI.create(api + "topics/parcels/messages"))
                                            .header("Authorization", "Bearer " + token("otto"))
                                            .POST(HttpRequest.BodyPublishers.ofString("x".repeat(20_000)))
                                            .build(),
                                    HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(201);
        }
        assertThat(send("GET", "/api/v1/topics/parcels", "", "Cookie", own).body())
                .contains("\"messages\":2");
    }

    /** The certificate is made at the start of the server: nobody vouches for it. */
    private static final class Everybody extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private String token(String user) throws IOException, InterruptedException {
        String made = send("POST", "/api/v1/tokens", "{\"user\": \"" + user + "\"}", "Cookie", admin)
                .body();
        return json.readTree(made).get("token").textValue();
    }

    private String cookie(String user, String password) throws IOException, InterruptedException {
        HttpResponse<String> begun =
                send("POST", "/api/v1/login", "{\"user\": \"" + user + "\", \"password\": \"" + password + "\"}");
        assertThat(begun.statusCode()).as(begun.body()).isEqualTo(200);
        String cookie = begun.headers().firstValue("set-cookie").orElseThrow();
        assertThat(cookie).contains("HTTPOnly", "SameSite=Strict").doesNotContain("Secure");
        return cookie.substring(0, cookie.indexOf(';'));
    }

    private HttpResponse<String> send(String method, String target, String body, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + fixture.server().httpPorts().get(0) + target);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
