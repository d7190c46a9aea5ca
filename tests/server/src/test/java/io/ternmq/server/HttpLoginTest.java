package io.ternmq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.SecretKeys;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What may happen while a login waits for its password hash. */
class HttpLoginTest {
    private static final int ADMIN_THREADS = 4;
    private static final int EVENT_LOOPS_MAX = 8;
    private static final String LOGIN = "{\"user\": \"ada\", \"password\": \"%s\"}";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> hashed = new CopyOnWriteArrayList<>();
    private final Semaphore hashesThatMayEnd = new Semaphore(0);
    private ServerFixture fixture;
    private int port;

    @BeforeEach
    void start(@TempDir Path data) {
        fixture = ServerFixture.start(data);
        port = fixture.server().httpPorts().get(0);
        fixture.server().node().configureAccess(AccessMode.AUTO, SecretKeys.NONE, new PausedHashing());
        putUser("root", "roots-password", "none");
    }

    @AfterEach
    void stop() {
        hashesThatMayEnd.release(2 * ADMIN_THREADS);
        fixture.close();
    }

    @Test
    void aCallerThatHasLeftCostsNoHash() throws Exception {
        putUser("ada", "lovelace", logInAsRoot());
        for (int i = 0; i < ADMIN_THREADS; i++) {
            var _ = logIn("busy-" + i);
        }
        await().until(() -> hashed.size() == ADMIN_THREADS);
        try (var impatient = new Socket(InetAddress.getLoopbackAddress(), port)) {
            impatient.setSoTimeout(60_000);
            String body = LOGIN.formatted("impatient");
            String head = "POST /api/v1/login HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length();
            impatient.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(UTF_8));
            impatient.shutdownOutput();
            assertThat(impatient.getInputStream().read()).isNegative();
        }
        awaitEventLoops();
        var _ = logIn("patient");

        hashesThatMayEnd.release();

        await().until(() -> hashed.size() > ADMIN_THREADS);
        assertThat(hashed).endsWith("patient").doesNotContain("impatient");
    }

    @Test
    void aPasswordThatChangesDuringItsHashOpensNoSession() {
        String root = logInAsRoot();
        putUser("ada", "lovelace", root);
        var login = logIn("LOVELACE"); // the spelling that was just set would need no hash
        await().until(() -> !hashed.isEmpty());

        putUser("ada", "after-a-leak", root);
        hashesThatMayEnd.release();

        assertThat(send("GET", "/topics", "", cookie(login.join())).join().statusCode())
                .isEqualTo(401);
    }

    /** An event loop closes a socket before it tells the request. New connections go to the loops in turn. */
    private void awaitEventLoops() throws Exception {
        for (int i = 0; i < EVENT_LOOPS_MAX; i++) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write("GET /api/v1/login HTTP/1.0\r\n\r\n".getBytes(UTF_8));
                assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
            }
        }
    }

    private String logInAsRoot() {
        var response = send("POST", "/login", "{\"user\": \"root\", \"password\": \"roots-password\"}", "none")
                .join();

        return cookie(response);
    }

    private void putUser(String name, String password, String cookie) {
        String user = "{\"role\": \"admin\", \"password\": \"" + password + "\"}";
        assertThat(send("PUT", "/users/" + name, user, cookie).join().statusCode())
                .isEqualTo(200);
    }

    private CompletableFuture<HttpResponse<String>> logIn(String password) {
        return send("POST", "/login", LOGIN.formatted(password), "none");
    }

    private static String cookie(HttpResponse<String> login) {
        return login.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path, String body, String cookie) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Cookie", cookie);
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private final class PausedHashing implements PasswordHashing {
        @Override
        public String hash(String password) {
            return password;
        }

        @Override
        public boolean matches(String password, String hash) {
            hashed.add(password);
            hashesThatMayEnd.acquireUninterruptibly();
            return password.equalsIgnoreCase(hash);
        }
    }
}
