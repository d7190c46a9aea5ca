package io.ternmq.tests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MQTT.js in Chromium, on a page that another server serves. */
final class MqttInBrowserTest {
    private static final String VERSION = "5.17.0";
    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** Results in what the subscriber has received, or in 'closed'. */
    private static final String EXCHANGE = """
            (async (url, protocolVersion, topic) => {
              const client = mqtt.connect(url, { protocolVersion, reconnectPeriod: 0, connectTimeout: 50000 });
              if (await new Promise((done) => client.on('connect', () => done(false)).on('close', () => done(true)))) return 'closed';
              await client.publishAsync(topic + '/kept', 'on', { qos: 1, retain: true });
              const received = [];
              const all = new Promise((done) => client.on('message', (name, body, packet) => {
                received.push(`${name.split('/')[1]} ${body.length} q${packet.qos}${packet.retain ? ' retained' : ''}`);
                if (received.length === 4) done();
              }));
              await client.subscribeAsync(topic + '/#', { qos: 2 });
              for (const qos of [0, 1, 2]) await client.publishAsync(topic + '/live', 'x'.repeat(1000 ** qos), { qos });
              await all;
              await client.endAsync();
              return received.sort().join(', ');
            })""";

    private static final String RECEIVED = "kept 2 q1 retained, live 1 q0, live 1000 q1, live 1000000 q2";

    @TempDir
    private static Path folder;

    private static Browser browser;
    private static HttpServer site;
    private static Console server;
    private static int exchanges;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        Path archive = Path.of("target", "mqtt-" + VERSION + ".tgz").toAbsolutePath();
        assumeTrue(
                Files.exists(archive)
                        || run(archive.getParent(), "npm", "pack", "--fetch-retries=1", "mqtt@" + VERSION),
                "MQTT.js is not checked, which needs npm and a registry");
        assertThat(run(folder, "tar", "xzf", archive.toString(), "package/dist/mqtt.min.js"))
                .isTrue();
        byte[] script = Files.readAllBytes(folder.resolve("package/dist/mqtt.min.js"));
        site = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        site.createContext("/", exchange -> {
            boolean isScript = exchange.getRequestURI().getPath().endsWith(".js");
            exchange.getResponseHeaders().add("Content-Type", isScript ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, 0);
            try (var out = exchange.getResponseBody()) {
                out.write(isScript ? script : "<script src=mqtt.js></script>Loaded".getBytes(UTF_8));
            }
        });
        site.start();
        server = Console.start(
                Console.Setup.SERVER,
                folder.resolve("data"),
                "mqtt.port=0",
                "access=off",
                "http.trusted-proxies=127.0.0.1",
                "mqtt.websocket-origins=" + origin("127.0.0.1"));
        browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
    }

    private static boolean run(Path directory, String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .directory(directory.toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (server != null) {
            server.close();
        }
        if (site != null) {
            site.stop(0);
        }
    }

    private static String origin(String host) {
        return "http://" + host + ":" + site.getAddress().getPort();
    }

    private static String exchange(String origin, String url, int version) {
        Page page = browser.open(400, 300);
        try {
            page.trustAnyCertificate();
            page.go(origin);
            page.sees("Loaded");
            return page.eval("%s('%s', %d, 'browser%d')".formatted(EXCHANGE, url, version, ++exchanges))
                    .asText();
        } finally {
            page.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"ws, 4", "ws, 5", "wss, 5"})
    void aTrustedPagePublishesAndSubscribes(String scheme, int version) {
        assertThat(exchange(origin("127.0.0.1"), scheme + "://127.0.0.1:" + server.port() + "/mqtt", version))
                .isEqualTo(RECEIVED);
    }

    @Test
    void aPageOfAnotherOriginCannotConnect() {
        assertThat(exchange(origin("localhost"), "ws://127.0.0.1:" + server.port() + "/mqtt", 5))
                .isEqualTo("closed");
    }

    @Test
    void theConsoleListsAndDeletesWhatAClientLeaves() throws IOException {
        Page page = browser.open(1280, 700);
        page.go(origin("127.0.0.1"));
        page.sees("Loaded");
        page.eval("""
                (async () => {
                  const client = await mqtt.connectAsync('ws://127.0.0.1:%d/mqtt', { clientId: '<b>boiler</b>', clean: false });
                  for (const room of ['hall', 'kitchen']) await client.publishAsync('heat/' + room, '21.5', { qos: 1, retain: true });
                  await client.subscribeAsync(['valves/+', 'alarms/#'], { qos: 1 });
                  await client.endAsync();
                })()""".formatted(server.port()));

        page.go(server.page("mqtt"));
        page.sees("<b>boiler</b>");
        page.screenshot(Path.of("target", "mqtt-sessions.png"));
        page.click("Subscriptions");
        page.sees("alarms/#");
        page.fill("Matches the topic", "valves/3");
        page.seesNoMore("alarms/#");
        page.click("Delete");
        page.sees("is not notified");
        page.click("Delete");
        page.sees("No subscriptions");

        page.click("Retained messages");
        page.fill("MQTT filter", "heat/+");
        page.sees("heat/kitchen");
        page.click("中文");
        page.sees("保留消息");
        page.screenshot(Path.of("target", "mqtt-retained.png"));
        page.click("删除所有匹配项");
        page.sees("删除 heat/+ 的 2 条保留消息？");
        page.click("删除");
        page.sees("已删除 2 条消息");

        page.click("English");
        page.click("Sessions");
        page.sees("<b>boiler</b>");
        page.click("Delete");
        page.sees("loses its subscriptions");
        page.click("Delete");
        page.sees("No sessions");
        assertThat(page.complaints()).isEmpty();
        page.close();
    }

    /** The page has the proxy's origin, which is not listed. */
    @Test
    void theDocumentedNginxRecipePassesWebSockets() throws Exception {
        assumeTrue(Files.exists(NGINX), "nginx is not installed");
        Matcher recipe = Pattern.compile("```nginx\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("..", "..", "docs", "clients", "http.md")));
        assertThat(recipe.find()).isTrue();
        int port = FreePorts.take();
        Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid pid; error_log error.log; events {}
                http {
                    access_log off;
                    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
                    uwsgi_temp_path tmp; scgi_temp_path tmp;
                    server { listen 127.0.0.1:%d; location / { proxy_pass %s; } %s }
                }
                """.formatted(
                        port, origin("127.0.0.1"), recipe.group(1).replace(":8080", ":" + server.port())));
        Process nginx =
                new ProcessBuilder(NGINX.toString(), "-p", folder + "/", "-c", "nginx.conf", "-e", "error.log").start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> new Socket(LOOPBACK, port).close());
            assertThat(exchange("http://127.0.0.1:" + port, "ws://127.0.0.1:" + port + "/mq/mqtt", 5))
                    .isEqualTo(RECEIVED);
        } finally {
            nginx.destroyForcibly().waitFor();
        }
    }
}
