package io.ternmq.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.EngineSettings;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The URL and the secret of an alert channel are encrypted in the log. */
class AlertSecretsTest {
    private static final String DELIVERY = "/hook?key=robot-key Bearer bearer-secret";

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<String> deliveries = new CopyOnWriteArrayList<>();
    private HttpServer webhook;

    @TempDir
    private Path data;

    @BeforeEach
    void startWebhook() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            deliveries.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
    }

    @AfterEach
    void stopWebhook() {
        webhook.stop(0);
    }

    @Test
    void areNotOnDiskInPlainTextAndNeedTheKeyFile() throws Exception {
        try (ServerFixture server = start()) {
            assertThat(request(server, "PUT", "/ops", "{\"kind\": \"webhook\", " + secrets() + "}"))
                    .contains("ops");
        }
        assertThat(allFiles()).contains("sealedUrl").doesNotContain("robot-key", "bearer-secret");

        Path key = DataDirectory.secretKey(data);
        Path aside = Files.move(key, data.resolve("aside"));
        try (ServerFixture server = start()) {
            assertThat(request(server, "GET", "", "")).contains("ops", "key file: missing");
            assertThat(request(server, "POST", "/ops/test", "")).contains("\"delivered\":false", "key file: missing");
            assertThat(deliveries).isEmpty();

            Files.move(aside, key);
            assertThat(request(server, "POST", "/ops/test", "")).contains("\"delivered\":true");
        }
        assertThat(deliveries).containsExactly(DELIVERY);
    }

    @Test
    void aChannelThatAnEarlierVersionStoredInPlainTextKeepsWorking() throws Exception {
        store("{\"name\":\"ops\",\"kind\":\"WEBHOOK\"," + secrets()
                + ",\"keyword\":null,\"mail\":null,\"enabled\":true}");

        try (ServerFixture server = start()) {
            assertThat(request(server, "POST", "/ops/test", "")).contains("\"delivered\":true");
            assertThat(request(server, "PUT", "/ops", "{\"kind\": \"webhook\"}"))
                    .contains("ops");
        }
        assertThat(DataDirectory.secretKey(data)).as("the put has encrypted it").exists();
        try (ServerFixture server = start()) {
            assertThat(request(server, "POST", "/ops/test", "")).contains("\"delivered\":true");
        }
        assertThat(deliveries).containsExactly(DELIVERY, DELIVERY);
    }

    private String secrets() {
        return "\"url\":\"http://127.0.0.1:" + webhook.getAddress().getPort()
                + "/hook?key=robot-key\",\"secret\":\"bearer-secret\"";
    }

    private ServerFixture start() {
        return ServerFixture.start(data, "log.segment-size=1MiB");
    }

    private void store(String channel) throws IOException {
        try (Shard shard = Shard.open(
                EngineSettings.shard(ServerFixture.settings(data, "log.segment-size=1MiB")),
                DiskDirectory.open(DataDirectory.shard(data)),
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE,
                new ShardListener() {})) {
            shard.start();
            try (Broker broker = new Broker(
                    shard,
                    new Membership(SystemNanoClock.INSTANCE),
                    new CommittedReplies(),
                    SystemEpochClock.INSTANCE)) {
                SettingKey key = new SettingKey("TERN_ALERT_CHANNEL", "ops");
                String _ = new ShardAccess(broker).execute(outcome -> StateCommands.putSetting(key, channel, outcome));
            }
        }
    }

    private String allFiles() throws IOException {
        StringBuilder content = new StringBuilder();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                content.append(Files.readString(file, ISO_8859_1));
            }
        }
        return content.toString();
    }

    private String request(ServerFixture server, String method, String path, String body) throws Exception {
        URI uri =
                URI.create("http://127.0.0.1:" + server.server().httpPorts().get(0) + "/api/v1/alerts/channels" + path);
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
