package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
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

/** A quota holds for the whole cluster, whichever nodes a user's clients connect to. */
@Tag("slow")
class ClusterQuotaTest {
    private static final String LARGE = "x".repeat(60_000);

    private final List<ClusteredServer> nodes = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(ClusteredServer::close);
    }

    @Test
    void whatAUserDoesThroughOneNodeCountsOnTheOther(@TempDir Path directory) throws Exception {
        List<Integer> ports = NodePorts.find(2);
        Files.writeString(directory.resolve("secret"), "s".repeat(32));
        ports.stream()
                .map(port -> CompletableFuture.runAsync(
                        () -> start(directory, port, ports), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
        Clusters.awaitLeaders(nodes);
        HttpApi admin = logInAsAdministrator(ports.get(0) - 3);
        admin.json("PUT", "users/shop", "{\"role\": \"operator\"}");
        String token = admin.json("POST", "tokens", "{\"user\": \"shop\"}")
                .path("token")
                .asText();
        List<HttpApi> shop =
                ports.stream().map(port -> new HttpApi(port - 3, token)).toList();
        admin.json("PUT", "users/shop/quota", "{\"partitions\": 16, \"storedBytes\": 100000}");
        patiently()
                .until(() -> nodes.stream()
                        .allMatch(node -> node.node().authentication().quotas().exist()));

        // Partitions: the first send creates eight in each shard.
        patiently().until(() -> send(shop.get(0), "orders?broker=broker-a-shard-1", LARGE) == 201);
        for (HttpApi api : shop) {
            assertThat(send(api, "more?broker=broker-a-shard-1", "one")).isEqualTo(507);
        }

        // Stored bytes: neither shard alone has 100,000.
        assertThat(send(shop.get(1), "orders?broker=broker-a", LARGE)).isEqualTo(201);
        for (String broker : List.of("broker-a", "broker-a-shard-1")) {
            patiently().until(() -> send(shop.get(0), "orders?broker=" + broker, "one") == 507);
        }
        shop.get(1).json("POST", "topics/orders/purge", "");
        patiently().until(() -> send(shop.get(0), "orders?broker=broker-a-shard-1", "one") == 201);

        // Schedules: the leader learns from either node who has stored one by a grant.
        admin.json("PUT", "users/team", "{}");
        admin.json("PUT", "users/team/quota", "{\"storedBytes\": 50}");
        admin.json(
                "PUT",
                "users/team/grants",
                "{\"kind\": \"topic\", \"pattern\": \"orders\", \"rights\": [\"send\", \"receive\", \"manage\"]}");
        String teamToken = admin.json("POST", "tokens", "{\"user\": \"team\"}")
                .path("token")
                .asText();
        String schedule = "{\"topic\": \"orders\", \"body\": \"tick\", \"every\": \"365d\", \"paused\": true}";
        for (int port : ports) {
            var team = new HttpApi(port - 3, teamToken);
            patiently().until(() -> team.send("PUT", "schedules/tick", schedule).statusCode() < 300);
            patiently().until(() -> team.send("POST", "schedules/tick/run", "").statusCode() == 507);
        }

        // Connections: a long poll on one node takes the only one.
        admin.json("PUT", "topics/idle", "{}");
        var poll = shop.get(0)
                .client()
                .sendAsync(
                        shop.get(0)
                                .request("POST", "groups/billing/take?wait=60s&topic=idle", "")
                                .build(),
                        BodyHandlers.discarding());
        patiently()
                .until(() ->
                        admin.get("users/shop/quota").at("/used/connections").asInt() == 1
                                && admin.send("GET", "groups/billing", "").statusCode() == 200);
        admin.json("PUT", "users/shop/quota", "{\"connections\": 1}");
        patiently().until(() -> shop.get(1).send("GET", "topics", "").statusCode() == 429);
        admin.json("POST", "topics/idle/messages", "{\"body\": \"wake up\"}");
        assertThat(poll.join().statusCode()).isEqualTo(200);
        patiently().until(() -> shop.get(1).send("GET", "topics", "").statusCode() == 200);

        // Rates: the node that does not store the message learns of it.
        admin.json("PUT", "users/shop/quota", "{\"bytesIn\": 100}");
        for (HttpApi api : shop) {
            patiently()
                    .until(() -> api.get("users/shop/quota").at("/own/bytesIn").asInt() == 100);
        }
        patiently().until(() -> {
            var _ = send(shop.get(0), "orders?broker=broker-a-shard-1", LARGE);
            return nodes.stream()
                    .map(node -> node.node().authentication())
                    .allMatch(users -> users.quotas().sendWaitMs(users.currentPrincipal("shop")) > 60_000);
        });
        assertThat(send(shop.get(1), "orders?broker=broker-a", "one")).isEqualTo(429);
    }

    private static int send(HttpApi api, String target, String body) throws Exception {
        return api.send("POST", "topics/" + target.replace("?", "/messages?"), "{\"body\": \"" + body + "\"}")
                .statusCode();
    }

    private HttpApi logInAsAdministrator(int port) throws Exception {
        var open = new HttpApi(port, "");
        patiently()
                .until(() -> open.send("PUT", "users/ada", "{\"role\": \"admin\", \"password\": \"lovelace\"}")
                                .statusCode()
                        == 401);
        patiently()
                .until(() -> nodes.stream()
                        .allMatch(node -> node.node().authentication().sessionKey().length > 0));
        String cookie = patiently()
                .until(
                        () -> open.send("POST", "login", "{\"user\": \"ada\", \"password\": \"lovelace\"}")
                                .headers()
                                .firstValue("Set-Cookie"),
                        Optional::isPresent)
                .orElseThrow()
                .split(";", 2)[0];
        var request = open.request("POST", "tokens", "{\"user\": \"ada\"}")
                .header("Cookie", cookie)
                .build();
        String created = open.client().send(request, BodyHandlers.ofString()).body();
        var admin = new HttpApi(
                port, new ObjectMapper().readTree(created).path("token").asText());
        patiently().until(() -> admin.send("GET", "users", "").statusCode() == 200);
        return admin;
    }

    private void start(Path directory, int port, List<Integer> ports) {
        try {
            Path data = Files.createDirectories(directory.resolve("n" + port));
            nodes.add(ClusteredServer.start(ServerFixture.settings(
                    data,
                    "broker.port=" + port,
                    "http.port=" + (port - 3),
                    "grpc.enabled=false",
                    "mqtt.enabled=false",
                    "kafka.enabled=false",
                    "cluster.nodes=127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1),
                    "cluster.shards=2",
                    "cluster.election-timeout=5s",
                    "cluster.secret-file=" + directory.resolve("secret"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
    }
}
