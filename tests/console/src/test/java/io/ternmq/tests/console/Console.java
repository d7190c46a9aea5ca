package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TransactionChecker;
import io.ternmq.embedded.EmbeddedNode;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.StoreServer;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingsReader;
import io.ternmq.web.WebOptions;
import io.ternmq.web.WebServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A queue in this process with its console, on ports that are free. */
final class Console implements AutoCloseable {

    private static final AtomicInteger DATABASES = new AtomicInteger();

    /** The broker port of each cluster by its data directory, because a restart needs the same ports. */
    private static final Map<String, Integer> CLUSTER_PORTS = new ConcurrentHashMap<>();

    private static final int PORTS_OF_THREE_SHARDS = 30;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final int port;
    private final Supplier<TernMQ> clients;
    private final boolean isEmbedded;
    private final Runnable stop;

    enum Setup {
        SERVER,
        CLUSTER,
        POSTGRESQL,
        MYSQL,
        EMBEDDED;

        boolean isDatabase() {
            return this == POSTGRESQL || this == MYSQL;
        }
    }

    private int kafkaPort;

    private Console(int port, Supplier<TernMQ> clients, boolean isEmbedded, Runnable stop) {
        this.port = port;
        this.clients = clients;
        this.isEmbedded = isEmbedded;
        this.stop = stop;
    }

    /** @param settings more of them, as {@code key=value}; an embedded queue takes only host and HTTP port */
    static Console start(Setup setup, Path folder, String... settings) throws IOException {
        SettingsReader reader = new SettingsReader()
                .value(ServerSetting.DATA_DIR, folder.toString(), "test")
                .value(ServerSetting.NAME_SERVER_PORT, "0", "test")
                .value(ServerSetting.BROKER_PORT, "0", "test")
                .value(ServerSetting.GRPC_PORT, "0", "test")
                .value(ServerSetting.KAFKA_PORT, "0", "test")
                .value(ServerSetting.MQTT_PORTS, "0", "test")
                .value(ServerSetting.HTTP_PORTS, "0", "test");
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            reader.text(setting.substring(0, equals), setting.substring(equals + 1), "test");
        }
        return switch (setup) {
            case SERVER -> {
                TernServer server = TernServer.start(reader.settings());
                var console = new Console(
                        server.httpPorts().get(0),
                        () -> open("tern://127.0.0.1:" + server.nameServerPort()),
                        false,
                        server::close);
                console.kafkaPort = server.kafkaPort();
                yield console;
            }
            case CLUSTER -> cluster(reader);
            case POSTGRESQL -> database(reader, DatabaseKind.POSTGRESQL);
            case MYSQL ->
                database(reader, DatabaseKind.MYSQL.isInstalled() ? DatabaseKind.MYSQL : DatabaseKind.MARIADB);
            case EMBEDDED -> embedded(reader.settings(), folder);
        };
    }

    /** Returns 0 unless this is a standalone server. */
    int kafkaPort() {
        return kafkaPort;
    }

    /** One node, which replicates two shards through Raft. */
    private static Console cluster(SettingsReader reader) throws IOException {
        int port = CLUSTER_PORTS.computeIfAbsent(
                reader.settings().get(ServerSetting.DATA_DIR), directory -> FreePorts.take(PORTS_OF_THREE_SHARDS) + 3);
        ClusteredServer node = ClusteredServer.start(reader.text("broker.port", "" + port, "test")
                .text("http.port", "" + (port - 3), "test")
                .text("grpc.enabled", "false", "test")
                .text("mqtt.enabled", "false", "test")
                .text("cluster.nodes", "127.0.0.1:" + port, "test")
                .text("cluster.shards", "2", "test")
                .text("cluster.election-timeout", "5s", "test")
                .settings());
        String address = "tern://127.0.0.1:" + port;
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
            try (var in = URI.create("http://127.0.0.1:" + (port - 3) + "/health/ready")
                            .toURL()
                            .openStream();
                    var second = new Socket(InetAddress.getLoopbackAddress(), port + 10)) {
                return in.read() >= 0 && second.isConnected();
            }
        });
        return new Console(port - 3, () -> open(address), false, node::close);
    }

    private static Console database(SettingsReader reader, DatabaseKind kind) throws IOException {
        String url = DatabaseServer.shared(kind).createDatabase("console" + DATABASES.incrementAndGet());
        StoreServer server = StoreServer.start(
                reader.value(ServerSetting.STORE_URL, url, "test").settings());
        return new Console(server.httpPorts().get(0), () -> open(url), false, server::close);
    }

    private static Console embedded(ServerConfig config, Path folder) {
        TernMQ mq = open("file:" + folder);
        EmbeddedNode queue = EmbeddedNode.of(mq).orElseThrow();
        var options = new WebOptions(
                config.get(ServerSetting.HOST),
                config.get(ServerSetting.HTTP_PORTS).ports().get(0),
                folder,
                Set.of(),
                "test",
                null);
        WebServer web = WebServer.start(options, queue);
        return new Console(web.port(), () -> mq, true, () -> {
            web.close();
            mq.close();
        });
    }

    private static TernMQ open(String address) {
        TernMQBuilder client = TernMQ.at(address);
        if (address.startsWith("tern:")) {
            client.set("request.timeout", "60s").set("connect.timeout", "60s");
        }
        return client.transactions("shop", prepared -> TransactionChecker.Decision.UNKNOWN)
                .open();
    }

    int port() {
        return port;
    }

    /** @param place behind the #, such as {@code topics/orders} */
    String page(String place) {
        return "http://127.0.0.1:" + port + "/#/" + place;
    }

    /** Makes a request of the REST API, which must succeed. */
    ObjectNode rest(String method, String path, String json) {
        HttpResponse<String> response = request(method, path, json);
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        try {
            return (ObjectNode) Browser.JSON.readTree(response.body().isEmpty() ? "{}" : response.body());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a request that must be rejected as invalid, and returns the reason. */
    String rejection(String method, String path, String json) {
        HttpResponse<String> response = request(method, path, json);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        return response.body();
    }

    private HttpResponse<String> request(String method, String path, String json) {
        return HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(json))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /** Returns the queue as an application has it, to be given to {@link #disconnect}. */
    TernMQ connect() {
        return clients.get();
    }

    void disconnect(TernMQ mq) {
        if (!isEmbedded) {
            mq.close();
        }
    }

    @Override
    public void close() {
        stop.run();
    }
}
