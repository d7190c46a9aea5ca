package io.ternmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.server.ChildJvm;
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

    private static final String HEAP = "128m";

    private final Path folder;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String authorization = "";
    private Process process;
    private JsonNode addresses;

    SmallServer(Path folder) throws IOException {
        this(folder, HEAP, ChildJvm.CLASS_PATH);
    }

    /** Starts with another heap or version; a {@link #restart} is always this version with 128 MB. */
    SmallServer(Path folder, String heap, String classPath) throws IOException {
        this.folder = folder;
        start(heap, classPath);
    }

    private void start(String heap, String classPath) throws IOException {
        Path out = folder.resolve("out");
        List<String> command = ChildJvm.command(
                heap,
                classPath,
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
                "--set=mqtt.topic-aliases-max=64");
        if (classPath.equals(ChildJvm.CLASS_PATH)) {
            command.add("--set=mqtt.topics-max=1000000");
            command.add("--set=kafka.port=0");
            // On a slow machine, the first connections would end before the last ones reach a limit.
            command.add("--set=connection.idle-timeout=1h");
        }
        if (heap.equals(HEAP)) { // More than the heap could hold.
            command.addAll(List.of("--set=mqtt.sessions-max=25000", "--set=mqtt.retained-max=100000"));
        }
        process = new ProcessBuilder(command)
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
        start(HEAP, ChildJvm.CLASS_PATH);
    }

    void assertHealthy() throws IOException {
        // A reached limit is logged as an error, and these tests reach the limits on purpose.
        assertThat(Files.readString(folder.resolve("out")) + log().replace("ERROR problems: Problem limit-reached", ""))
                .doesNotContain("OutOf", " ERROR ", "\tat ");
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
        HttpResponse<String> response = request(method, path, body);
        return response.statusCode() < 300 ? null : response.statusCode() + " " + response.body();
    }

    private HttpResponse<String> request(String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port("http") + "/api/v1/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(PATIENCE);
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Creates the first user, an administrator, and makes later HTTP requests with that user's token. */
    void createAdministrator(String name) throws IOException, InterruptedException {
        String password = "\"password\":\"a long enough password\"";
        assertThat(http("PUT", "users/" + name, "{\"role\":\"admin\"," + password + "}"))
                .isNull();
        String cookie = request("POST", "login", "{\"user\":\"" + name + "\"," + password + "}")
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow();
        HttpRequest token = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port("http") + "/api/v1/tokens"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"user\":\"" + name + "\"}"))
                .header("Cookie", cookie.substring(0, cookie.indexOf(';')))
                .build();
        String created = http.send(token, HttpResponse.BodyHandlers.ofString()).body();
        authorization = "Bearer "
                + new ObjectMapper().readTree(created).required("token").asText();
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
