package io.ternmq.server;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a login on one node means for the others. No user has a secret, so nothing else creates {@code access.key}. */
@Tag("slow")
class SecuredClusterTest {
    private final List<ClusteredServer> nodes = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(ClusteredServer::close);
    }

    @Test
    void aSessionItsEndAndAVerifiedPasswordReachEveryNode(@TempDir Path directory) throws Exception {
        List<Integer> ports = NodePorts.find(2);
        Files.writeString(directory.resolve("secret"), "s".repeat(32));
        ports.stream()
                .map(port -> CompletableFuture.runAsync(
                        () -> start(directory, port, ports), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
        Clusters.awaitLeaders(nodes);
        List<HttpApi> apis =
                ports.stream().map(port -> new HttpApi(port - 3, "")).toList();
        patiently()
                .until(() -> apis.get(0)
                                .send("PUT", "users/ada", "{\"role\": \"admin\", \"password\": \"lovelace\"}")
                                .statusCode()
                        == 401);
        patiently()
                .until(() -> nodes.stream()
                        .allMatch(node -> node.node().authentication().sessionKey().length > 0));

        String cookie = patiently()
                .until(
                        () -> apis.get(0)
                                .send("POST", "login", "{\"user\": \"ada\", \"password\": \"lovelace\"}")
                                .headers()
                                .firstValue("Set-Cookie"),
                        Optional::isPresent)
                .orElseThrow()
                .split(";", 2)[0];

        apis.forEach(api -> awaitStatus(api, "GET", "topics", cookie, 200));
        patiently()
                .until(() -> nodes.stream()
                        .noneMatch(node -> node.node().authentication().needsPasswordHash("ada")));
        awaitStatus(apis.get(1), "DELETE", "login", cookie, 204);
        apis.forEach(api -> awaitStatus(api, "GET", "topics", cookie, 401));
    }

    private void start(Path directory, int port, List<Integer> ports) {
        try {
            nodes.add(ClusteredServer.start(ServerFixture.settings(
                    directory.resolve("n" + port),
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "kafka.enabled=false",
                    "cluster.nodes=127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1),
                    "cluster.election-timeout=5s",
                    "cluster.secret-file=" + directory.resolve("secret"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitStatus(HttpApi api, String method, String path, String cookie, int status) {
        var request = api.request(method, path, "").header("Cookie", cookie).build();
        patiently()
                .until(() ->
                        api.client().send(request, BodyHandlers.discarding()).statusCode() == status);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
    }
}
