package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.protocol.net.CannotListenException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may ask by HTTP, on which port, and for what. */
class HttpTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void everythingThatTheDescriptionHasIsThere() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder)) {
            JsonNode paths = new ObjectMapper()
                    .readTree(send(fixture, "GET", "/api/v1/openapi.json", "").body())
                    .get("paths");
            assertThat(paths.size()).isGreaterThan(40);
            for (Map.Entry<String, JsonNode> path : paths.properties()) {
                for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                    // no operation is begun with a parameter that it does not know
                    String target = path.getKey().replaceAll("\\{\\w+}", "1") + "?nonsense=1";
                    HttpResponse<String> answer = send(fixture, method.getKey().toUpperCase(Locale.ROOT), target, "");
                    assertThat(answer.body()).as(method.getKey() + " " + target).contains("\"field\":\"nonsense\"");
                }
            }
        }
    }

    @Test
    void pagesOfOtherSitesChangeNothing() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder)) {
            String topic = "/api/v1/topics/orders";
            assertThat(send(fixture, "PUT", topic, "", "Origin", "http://elsewhere.example")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(send(fixture, "PUT", topic, "", "Origin", "null").statusCode())
                    .isEqualTo(403);
            assertThat(send(fixture, "PUT", topic, "", "Sec-Fetch-Site", "cross-site")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(send(fixture, "GET", topic, "").statusCode()).isEqualTo(404);
            String own = "http://127.0.0.1:" + fixture.server().httpPorts().get(0);
            assertThat(send(fixture, "PUT", topic, "", "Origin", own).statusCode())
                    .isEqualTo(200);
            assertThat(send(fixture, "GET", topic, "").headers().map())
                    .doesNotContainKey("access-control-allow-origin");
        }
    }

    @Test
    void otherMachinesNeedTheToken() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder, "server.host=0.0.0.0", "server.advertise=127.0.0.1")) {
            String token = Files.readString(folder.resolve("http-token")).strip();
            assertThat(send(fixture, "GET", "/api/v1/topics", "").statusCode()).isEqualTo(401);
            assertThat(send(fixture, "GET", "/api/v1/topics", "", "Authorization", "Bearer " + token)
                            .statusCode())
                    .isEqualTo(200);
            assertThat(send(fixture, "GET", "/api/v1/topics", "", "Authorization", "Bearer x" + token)
                            .statusCode())
                    .isEqualTo(401);
            assertThat(send(fixture, "GET", "/health/ready", "").statusCode()).isEqualTo(200);
            assertThat(send(fixture, "GET", "/api/v1/health", "", "Authorization", "Bearer " + token)
                            .body())
                    .doesNotContain("open-access");
        }
    }

    @Test
    void connectionsBeyondTheMemoryBudgetAreClosedUntilOthersEnd() throws IOException {
        try (var fixture = ServerFixture.start(folder, "memory.budget-size=8MiB")) {
            List<Socket> sockets = new ArrayList<>();
            try {
                for (int i = 0; i < 500; i++) {
                    sockets.add(new Socket(
                            InetAddress.getLoopbackAddress(),
                            fixture.server().httpPorts().get(0)));
                }
                Socket last = sockets.get(sockets.size() - 1);
                last.setSoTimeout(60_000);
                assertThat(last.getInputStream().read()).isEqualTo(-1);
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
            await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> send(fixture, "GET", "/api/v1/topics", "").statusCode() == 200);
        }
    }

    @Test
    void optionalPortFallsBackToAnotherIfItIsTaken() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            try (var fixture = ServerFixture.start(folder, "http.port=" + taken.getLocalPort() + "?")) {
                assertThat(fixture.server().httpPorts()).hasSize(1).doesNotContain(taken.getLocalPort(), 0);
            }
            assertThatThrownBy(() -> ServerFixture.start(folder, "http.port=" + taken.getLocalPort())
                            .close())
                    .isInstanceOf(CannotListenException.class);
        }
    }

    private HttpResponse<String> send(
            ServerFixture fixture, String method, String target, String body, String... headers)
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
