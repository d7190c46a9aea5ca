package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose shards lose their leaders one after the other: by HTTP it works on with those that are left. */
@Tag("soak")
class ShardOutageTest {
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final String MESSAGES = "/api/v1/topics/orders/messages";

    private static final String ONCE = "/api/v1/topics/once";

    @TempDir
    private Path folder;

    private int httpPort;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void messagesAreSentAndTakenWhileAnyShardIsLed() throws Exception {
        int port = NodePorts.find(1).get(0);
        httpPort = port - 3;
        try (ClusteredServer server = ClusteredServer.start(ServerFixture.settings(
                folder,
                "broker.port=" + port,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.port=" + httpPort,
                "cluster.nodes=127.0.0.1:" + port,
                "cluster.election-timeout=10s", // a busy machine shall not lose the lead
                "cluster.shards=3"))) {
            await().atMost(LONGEST).ignoreExceptions().until(() -> {
                HttpResponse<String> made = send("PUT", "/api/v1/topics/orders", "{\"partitions\": 1}");
                return made.statusCode() == 200 && !made.body().contains("missing");
            });

            assertThat(send("PUT", ONCE, "{\"partitions\": 1, \"attributes\": {\"deduplication.window\": \"1h\"}}")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(send("POST", ONCE + "/messages?id=a&broker=broker-a-shard-1", "x")
                            .statusCode())
                    .isEqualTo(201);

            server.shard(1).startedNode().close();
            assertThat(send("POST", ONCE + "/messages?id=a&broker=broker-a", "x")
                            .body())
                    .contains("cannot check 'once' for duplicates", "broker-a-shard-1");
            assertThat(send("GET", ONCE + "?broker=broker-a", "").body()).contains("\"messages\":0");
            await().atMost(LONGEST) // another shard that was silent when it started is passed over for a moment, too
                    .untilAsserted(() -> assertThat(brokersOf(6))
                            .contains("broker-a", "broker-a-shard-2")
                            .doesNotContain("broker-a-shard-1"));
            assertThat(send("POST", MESSAGES + "?broker=broker-a-shard-1", "x").body())
                    .contains("shard-silent", "broker-a-shard-1 has no leader");
            assertThat(send("GET", ONCE + "/plans/delete", "").body()).contains("shard-silent");
            assertThat(send("DELETE", ONCE + "?messages-max=0", "").body()).contains("nothing was changed");

            server.shard(0).startedNode().close();
            await("another shard at the port of the first one")
                    .atMost(LONGEST)
                    .ignoreExceptions()
                    .until(() -> send("GET", "/api/v1/topics/orders", "").statusCode() == 200);
            assertThat(brokersOf(3)).containsOnly("broker-a-shard-2");
            assertThat(send("GET", "/api/v1/topics/orders", "").body())
                    .contains("\"missing\":[\"broker-a\",\"broker-a-shard-1\"]");
            assertThat(send("POST", "/api/v1/groups/billing/take?topic=orders&wait=10s", "")
                            .body())
                    .contains("\"broker\":\"broker-a-shard-2\"");
            assertThat(send("PUT", "/api/v1/topics/orders", "{\"partitions\": 2}"))
                    .satisfies(refused -> {
                        assertThat(refused.statusCode()).isEqualTo(503);
                        assertThat(refused.body()).contains("broker-a: no leader");
                    });
        }
    }

    private List<String> brokersOf(int sends) throws IOException, InterruptedException {
        List<String> brokers = new ArrayList<>();
        for (int i = 0; i < sends; i++) {
            HttpResponse<String> sent = send("POST", MESSAGES, "message " + i);
            assertThat(sent.statusCode()).as(sent.body()).isEqualTo(201);
            brokers.add(sent.body().replaceAll("(?s).*\"broker\":\"([^\"]*)\".*", "$1"));
        }
        return brokers;
    }

    private HttpResponse<String> send(String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
