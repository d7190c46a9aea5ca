package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.SecuredServer.TIMEOUT;
import static io.ternmq.server.authorization.SecuredServer.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request that is still open ends with the session or token that started it. */
class HttpSessionTest {
    private static final String ROTATION = "{'secret': 'the-new-secret', 'overlap': '10m'}";

    private static SecuredServer server;

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        server = new SecuredServer(data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "password"})
    void streamsAndLongPollsEndWhenACredentialChanges(String credential) throws Exception {
        try (Scene scene = operator()) {
            String cookie = logIn(scene);
            var events = events(scene, "Cookie", cookie);
            var take = server.request("POST", "/groups/" + scene.group + "/take?wait=30s&topic=" + scene.topic, "");
            var poll = server.userHttp.sendAsync(take.header("Cookie", cookie).build(), BodyHandlers.ofString());
            await().until(() -> Transport.isParked(scene, scene.topic));

            server.admin("PUT", scene.userPath(), "{'" + credential + "': 'after-a-leak'}");
            scene.publish(Scene.PAYLOAD);

            assertThat(poll.join().statusCode()).isEqualTo(401);
            assertThat(scene.take(scene.topic).path("attempt").asInt()).isEqualTo(1);
            assertRejected(events);
        }
    }

    @Test
    void streamsEndWithTheOverlapOrTheirToken() throws Exception {
        try (Scene scene = operator()) {
            server.admin("PUT", scene.userPath() + "/secret", ROTATION);
            var revoked = scene.newToken();
            var expiring =
                    server.admin("POST", "/tokens", "{'user': '" + scene.user.accessKey() + "', 'expiresIn': '5m'}");
            var streams = List.of(
                    events(
                            scene,
                            "Authorization",
                            "Bearer " + revoked.path("token").asText()),
                    events(
                            scene,
                            "Authorization",
                            "Bearer " + expiring.path("token").asText()),
                    events(scene, "Cookie", logIn(scene)));

            server.admin("DELETE", "/tokens/" + revoked.findPath("id").asText(), "");
            server.clockAheadMs.addAndGet(Duration.ofMinutes(10).toMillis());
            scene.publish(Scene.PAYLOAD);

            streams.forEach(HttpSessionTest::assertRejected);
        }
    }

    @Test
    void aStreamEndsWhenItsCookieExpires(@TempDir Path data) throws Exception {
        try (var own = new SecuredServer(data);
                var scene = new Scene(own, Scene.Right.GRANTED)) {
            own.admin("PUT", scene.userPath(), "{'role': 'reader'}");
            var events = events(scene, "Cookie", logIn(scene));

            own.clockAheadMs.addAndGet(Duration.ofDays(31).toMillis());

            assertRejected(events);
        }
    }

    @Test
    void aSessionSurvivesRepeatedRequestsForTheSameSecret() throws Exception {
        try (Scene scene = operator()) {
            server.admin("PUT", scene.userPath() + "/secret", ROTATION);
            var read = server.request("GET", "/topics", "").header("Cookie", logIn(scene));

            server.admin("PUT", scene.userPath() + "/secret", ROTATION);
            server.admin("PUT", scene.userPath(), "{'secret': 'the-new-secret'}");

            assertThat(server.userHttp
                            .send(read.build(), BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void signingOutEndsEveryCopyOfThatSessionAndNoOther() throws Exception {
        try (Scene scene = operator()) {
            server.admin("PUT", scene.userPath(), "{'role': 'reader'}");
            String cookie = logIn(scene);
            String other = logIn(scene);
            var events = events(scene, "Cookie", cookie);

            assertThat(status("DELETE", "/login", cookie)).isEqualTo(204);
            scene.publish(Scene.PAYLOAD);

            assertThat(status("GET", "/topics", cookie)).isEqualTo(401);
            assertThat(status("GET", "/topics", other)).isEqualTo(200);
            assertThat(status("GET", "/topics", logIn(scene))).isEqualTo(200);
            assertRejected(events);
        }
    }

    @Test
    void enablingAUserAgainRevivesNoSession() throws Exception {
        try (Scene scene = operator()) {
            for (int round = 0; round < 2; round++) {
                String cookie = logIn(scene);
                assertThat(status("GET", "/topics", cookie)).isEqualTo(200);

                server.admin("PUT", scene.userPath(), "{'enabled': false}");
                server.admin("PUT", scene.userPath(), "{'enabled': true}");

                assertThat(status("GET", "/topics", cookie)).isEqualTo(401);
            }
        }
    }

    private static int status(String method, String path, String cookie) throws Exception {
        return server.userHttp
                .send(server.request(method, path, "").header("Cookie", cookie).build(), BodyHandlers.discarding())
                .statusCode();
    }

    private static Scene operator() {
        var scene = new Scene(server, Scene.Right.GRANTED);
        server.admin("PUT", scene.userPath(), "{'role': 'operator'}");
        return scene;
    }

    private static String logIn(Scene scene) throws Exception {
        String body =
                "{\"user\": \"%s\", \"password\": \"%s\"}".formatted(scene.user.accessKey(), scene.user.secretKey());
        var request = scene.server.request("POST", "/login", body).build();
        var response = scene.server.userHttp.send(request, BodyHandlers.discarding());
        return response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    }

    /** Opens an event stream. The result has its lines once it has ended. */
    private static CompletableFuture<List<String>> events(Scene scene, String header, String value) throws Exception {
        var request = scene.server.request("GET", "/events?tail=" + scene.topic, "");
        var response = scene.server.userHttp.send(request.header(header, value).build(), BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(200);
        Stream<String> lines = scene.closeLater(response.body());
        return CompletableFuture.supplyAsync(lines::toList, task -> new Thread(task).start());
    }

    private static void assertRejected(CompletableFuture<List<String>> events) {
        assertThat(events)
                .succeedsWithin(TIMEOUT)
                .asString()
                .contains("\"status\":401")
                .doesNotContain(Scene.PAYLOAD);
    }
}
