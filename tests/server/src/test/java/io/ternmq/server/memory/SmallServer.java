package io.ternmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.server.cli.Main;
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

/** A server process with 128 MB of heap that exits if it runs out, and the clients that a test has opened to it. */
final class SmallServer implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Path folder;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Process process;
    private JsonNode addresses;

    SmallServer(Path folder) throws IOException {
        this.folder = folder;
        start();
    }

    private void start() throws IOException {
        Path out = folder.resolve("out");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:MaxDirectMemorySize=96m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-Dio.netty.leakDetection.level=disabled",
                        "-Dio.netty.tryReflectionSetAccessible=true",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "server",
                        "--json",
                        "--data=" + folder.resolve("data"),
                        "--set=nameserver.port=0",
                        "--set=broker.port=0",
                        "--set=grpc.port=0",
                        "--set=http.port=0",
                        "--set=mqtt.port=0",
                        "--set=flush.mode=async",
                        "--set=log.checkpoint-size=4MiB",
                        "--set=connection.count-max=1000000",
                        "--set=mqtt.topic-aliases-max=64")
                .redirectOutput(out.toFile())
                .redirectError(folder.resolve("log").toFile())
                .start();
        await().atMost(PATIENCE)
                .until(() -> !process.isAlive() || Files.readString(out).endsWith("\n"));
        assertHealthy();
        addresses = new ObjectMapper().readTree(out.toFile());
    }

    /** Kills the process, so that the start also replays the log. */
    void restart() throws Exception {
        close();
        start();
    }

    void assertHealthy() throws IOException {
        assertThat(Files.readString(folder.resolve("out")) + log()).doesNotContain("OutOf", " ERROR ", "\tat ");
        assertThat(process.isAlive()).isTrue();
    }

    String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    /** @param protocol mqtt, broker, grpc or http */
    int port(String protocol) {
        String address = addresses.path(protocol).asText();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    <T extends AutoCloseable> T closeLater(T client) {
        clients.add(client);
        return client;
    }

    MqttSocket mqtt() throws IOException {
        return closeLater(new MqttSocket(port("mqtt")));
    }

    MqttSocket mqtt(String clientId, byte[] properties) throws IOException {
        return closeLater(MqttSocket.connected(port("mqtt"), clientId, properties));
    }

    RemotingSocket remoting() throws IOException {
        return closeLater(new RemotingSocket(port("broker")));
    }

    /** @return the status and body of an error; null for a success */
    String http(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port("http") + "/api/v1/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(PATIENCE)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() < 300 ? null : response.statusCode() + " " + response.body();
    }

    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        try {
            closeClients();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
