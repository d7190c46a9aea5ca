package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs Keycloak with the realm {@code acme}, in a directory of its own that shares the installed libraries. */
final class KeycloakProcess implements AutoCloseable {
    static final String NEEDS = "needs a built Keycloak in KEYCLOAK_HOME; run bench/soak keycloak";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern ACTION = Pattern.compile("<form[^>]* action=\"([^\"]*)\"");
    private static final Pattern CODE = Pattern.compile("name=\"code\" value=\"([^\"]*)\"");
    private static final int PAGES_MAX = 10;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;
    private final Process process;

    KeycloakProcess(Path home, Path realm) throws IOException {
        Path installed = Path.of(System.getenv("KEYCLOAK_HOME"));
        Path script = Files.createDirectories(home.resolve("bin")).resolve("kc.sh");
        Files.copy(installed.resolve("bin/kc.sh"), script);
        Files.createSymbolicLink(home.resolve("lib"), installed.resolve("lib"));
        Files.createDirectories(home.resolve("providers"));
        Files.copy(realm, Files.createDirectories(home.resolve("data/import")).resolve(realm.getFileName()));
        int port = FreePorts.take(1);
        this.address = "http://127.0.0.1:" + port;
        Path log = home.resolve("log");
        var builder = new ProcessBuilder(
                        "sh",
                        script.toString(),
                        "start",
                        "--optimized",
                        "--import-realm",
                        "--cache=local",
                        "--http-enabled=true",
                        "--http-host=127.0.0.1",
                        "--http-port=" + port,
                        "--hostname=" + address,
                        "--bootstrap-admin-username=admin",
                        "--bootstrap-admin-password=admin")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
        // Keycloak would look for SSSD on the machine's message bus.
        builder.environment().put("DBUS_SYSTEM_BUS_ADDRESS", "unix:path=" + home.resolve("no-bus"));
        this.process = builder.start();
        try {
            await().atMost(Duration.ofMinutes(10))
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> !process.isAlive()
                            || send(HttpRequest.newBuilder(URI.create(issuer())))
                                            .statusCode()
                                    == 200);
            assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        } catch (RuntimeException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    static boolean isInstalled() {
        return System.getenv("KEYCLOAK_HOME") != null;
    }

    String issuer() {
        return address + "/realms/acme";
    }

    String tokenUrl() {
        return issuer() + "/protocol/openid-connect/token";
    }

    /** Gets a token by the client credentials grant. */
    String token(String client) throws Exception {
        return token(
                tokenUrl(), "grant_type=client_credentials&client_id=%1$s&client_secret=%1$s-secret".formatted(client));
    }

    private String token(String url, String form) throws Exception {
        String body = send(post(URI.create(url), form)).body();
        assertThat(body).contains("access_token");
        return JSON.readTree(body).get("access_token").asText();
    }

    /** Calls the realm's admin API. Single quotes in the body stand for double ones. */
    JsonNode admin(String method, String path, String body) throws Exception {
        String token = token(
                address + "/realms/master/protocol/openid-connect/token",
                "grant_type=password&client_id=admin-cli&username=admin&password=admin");
        HttpResponse<String> response = send(HttpRequest.newBuilder(URI.create(address + "/admin/realms/acme/" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))));
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return JSON.readTree(response.body());
    }

    /**
     * Does what a person does in a browser: signs in, and confirms every form.
     *
     * @return the address outside Keycloak to which it redirects, or else that of its last page
     */
    URI signIn(String url, String user, String password) throws Exception {
        // Java's CookieManager would not send secure cookies to http://127.0.0.1, as browsers do.
        Map<String, String> cookies = new HashMap<>();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            HttpResponse<String> page = send(request.header("Cookie", String.join("; ", cookies.values())));
            assertThat(page.statusCode()).as(page.body()).isLessThan(400);
            for (String cookie : page.headers().allValues("Set-Cookie")) {
                cookies.put(cookie.substring(0, cookie.indexOf('=')), cookie.split(";", -1)[0]);
            }
            URI next = page.headers()
                    .firstValue("Location")
                    .map(page.uri()::resolve)
                    .orElse(null);
            Matcher action = ACTION.matcher(page.body());
            if (next != null && next.toString().startsWith(address + "/")) {
                request = HttpRequest.newBuilder(next);
            } else if (next != null || !action.find()) {
                return next == null ? page.uri() : next;
            } else {
                Matcher code = CODE.matcher(page.body());
                request = post(
                        page.uri().resolve(action.group(1).replace("&amp;", "&")),
                        code.find()
                                ? "accept=Yes&code=" + code.group(1)
                                : "username=" + user + "&password=" + password);
            }
        }
        throw new AssertionError("Keycloak does not accept the sign-in of " + user);
    }

    private static HttpRequest.Builder post(URI url, String form) {
        return HttpRequest.newBuilder(url)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        var _ = process.destroyForcibly().onExit().join();
    }
}
