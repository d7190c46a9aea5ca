package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real nginx with TLS in front of the server: under /mq/ with the recipe of docs/clients/http.md, under /bare/ with nothing but
 * proxy_pass. The client is curl, from another loopback address than the proxy's.
 */
@Tag("soak")
class ReverseProxyTest {
    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String CLIENT = "127.0.0.77";

    @TempDir
    private static Path folder;

    private static ServerFixture fixture;
    private static Process nginx;
    private static String direct;
    private static String origin;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(NGINX), "nginx is not installed");
        Programs.assumeInstalled("curl");
        Programs.assumeInstalled("openssl");
        fixture = ServerFixture.start(folder.resolve("data"), "access=off", "http.trusted-proxies=127.0.0.1");
        direct = "http://127.0.0.1:" + fixture.server().httpPorts().get(0);
        int port = NodePorts.find(1).get(0);
        origin = "https://127.0.0.1:" + port;
        run(List.of(("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=proxy"
                        + " -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem")
                .split(" ")));
        Matcher recipe = Pattern.compile("```nginx\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("..", "..", "docs", "clients", "http.md")));
        assertThat(recipe.find()).isTrue();
        Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid pid; error_log error.log; events {}
                http {
                    access_log off;
                    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
                    uwsgi_temp_path tmp; scgi_temp_path tmp;
                    server {
                        listen 127.0.0.1:%d ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem;
                        %s
                        location /bare/ { proxy_pass %s/; }
                    }
                }
                """.formatted(
                        port, recipe.group(1).replace("http://127.0.0.1:8080", direct), direct));
        nginx = new ProcessBuilder(NGINX.toString(), "-p", folder + "/", "-c", "nginx.conf", "-e", "error.log").start();
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(curl(origin + "/mq/health/ready")).contains("up"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (nginx != null) {
            nginx.destroyForcibly().waitFor();
        }
        if (fixture != null) {
            fixture.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mq", "/bare"})
    void eventsAreNotHeldBack(String prefix) throws Exception {
        Path events = Files.createTempFile(folder, "events", "");
        Process curl = new ProcessBuilder(command("-N", origin + prefix + "/api/v1/events"))
                .directory(folder.toFile())
                .redirectOutput(events.toFile())
                .start();
        try {
            await().atMost(PATIENCE).until(() -> Files.readString(events).contains("event: stats"));
            assertThat(Files.size(events)).as("less than fills nginx's buffer").isLessThan(2_000);
        } finally {
            curl.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mq", "/bare"})
    void theConsoleMayWriteAndOtherSitesMayNot(String prefix) throws Exception {
        String topic = origin + prefix + "/api/v1/topics/written";
        assertThat(curl("-XPUT", topic, "-HOrigin: " + origin, "-HSec-Fetch-Site: same-origin"))
                .contains("partitions");
        assertThat(curl("-XPUT", topic, "-HOrigin: https://other.example", "-HSec-Fetch-Site: cross-site"))
                .contains("\"status\":403");
        assertThat(curl("-XPUT", topic, "-HOrigin: https://other.example", "-HX-Forwarded-For: 127.0.0.1"))
                .contains("\"status\":403");
    }

    @Test
    void aBrowserWithoutFetchMetadataMayWrite() throws Exception {
        assertThat(curl("-XPUT", origin + "/mq/api/v1/topics/older", "-HOrigin: " + origin))
                .contains("partitions");
    }

    @Test
    void theCookieIsSecureAndLimitedToThePrefix() throws Exception {
        assertThat(curl("-i", origin + "/mq/api/v1/login", "-d{}"))
                .containsPattern("tern-session=.*Path=/mq/;.*Secure");
        assertThat(curl(
                        "-i",
                        origin + "/bare/api/v1/login",
                        "-d{}",
                        "-HOrigin: " + origin,
                        "-HSec-Fetch-Site: same-origin"))
                .containsPattern("tern-session=.*Secure");
        assertThat(curl(
                        "-i",
                        direct + "/api/v1/login",
                        "-d{}",
                        "-HX-Forwarded-Proto: https",
                        "-HX-Forwarded-Prefix: /x"))
                .contains("Path=/;")
                .doesNotContain("Secure");
    }

    @Test
    void theAuditLogNamesTheClientWhateverItClaims() throws Exception {
        curl("-XPUT", origin + "/mq/api/v1/topics/proxied", "-HX-Forwarded-For: 192.0.2.1");
        assertThat(curl(direct + "/api/v1/audit?text=proxied")).contains("\"from\":\"" + CLIENT + "\"");
        curl("-XPUT", direct + "/api/v1/topics/forged", "-HX-Forwarded-For: 192.0.2.1");
        assertThat(curl(direct + "/api/v1/audit?text=forged")).contains("\"from\":\"" + CLIENT + ":");
    }

    @Test
    void aLargeMessagePassesAndKeepsItsSender() throws Exception {
        Files.write(folder.resolve("large"), new byte[3_000_000]);
        String messages = origin + "/mq/api/v1/topics/large/messages";
        assertThat(curl(messages, "--data-binary", "@large")).contains("\"offset\":0");
        assertThat(curl(messages + "?body-max=0")).contains("\"bodyBytes\":3000000", "\"sender\":\"" + CLIENT);
    }

    @Test
    void escapesInPathAndQueryReachTheServerUnchanged() throws Exception {
        String messages = origin + "/mq/api/v1/topics/escaped/messages";
        String id = "a%2Fb%25%23%3F%20c";
        curl(messages + "?id=" + id, "-dx");
        assertThat(curl(messages + "/" + id + "?encoding=base64")).contains("\"id\":\"a/b%#? c\"", "eA==");
    }

    @Test
    void theOpenApiServerResolvesToThePrefix() throws Exception {
        String document = origin + "/mq/api/v1/openapi.json";
        String server =
                new ObjectMapper().readTree(curl(document)).at("/servers/0/url").asText();
        assertThat(URI.create(document).resolve(server)).hasToString(origin + "/mq/");
    }

    private static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("curl", "-sS", "-m60", "--noproxy", "*", "--cacert", "cert.pem", "--interface", CLIENT));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String curl(String... arguments) throws IOException, InterruptedException {
        return run(command(arguments));
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
