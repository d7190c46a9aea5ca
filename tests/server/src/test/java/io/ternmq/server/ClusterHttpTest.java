package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with three shards, all of which it leads: by HTTP they look like one queue. */
class ClusterHttpTest {
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final int PORTS_APART = 10;
    private static final int REQUEST_BYTES_MAX = 8 * 1024 * 1024;
    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1", "broker-a-shard-2");

    @TempDir
    private static Path folder;

    private static ClusteredServer server;
    private static int httpPort;
    private static String token = "";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void start() throws Exception {
        int port = NodePorts.find(1).get(0);
        httpPort = port - 3;
        server = ClusteredServer.start(ServerFixture.settings(
                folder,
                "broker.port=" + port,
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.port=" + httpPort,
                "cluster.nodes=127.0.0.1:" + port,
                "cluster.election-timeout=10s", // a busy machine shall not lose the lead
                "cluster.shards=3"));
        for (int shard = 0; shard < BROKERS.size(); shard++) {
            int at = shard;
            await().atMost(LONGEST)
                    .ignoreExceptions()
                    .until(() -> new ClusterHttpTest().get(at, "/api/v1/topics").has("items"));
        }
        await().atMost(LONGEST) // a shard that was silent is not asked for a moment
                .until(() -> !new ClusterHttpTest().get(0, "/api/v1/topics").has("missing"));
        var test = new ClusterHttpTest();
        String administrator = "{\"role\": \"admin\", \"password\": \"a good one\"}";
        assertThat(test.send("PUT", 2, "/api/v1/users/ada", administrator).statusCode())
                .isEqualTo(200);
        String cookie = test.client
                .send(
                        HttpRequest.newBuilder(uri(0, "/api/v1/login"))
                                .POST(HttpRequest.BodyPublishers.ofString(
                                        "{\"user\": \"ada\", \"password\": \"a good one\"}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow()
                .split(";", 2)[0];
        HttpResponse<String> made = test.client.send(
                HttpRequest.newBuilder(uri(0, "/api/v1/tokens"))
                        .header("Cookie", cookie)
                        .POST(HttpRequest.BodyPublishers.ofString("{\"user\": \"ada\", \"label\": \"test\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        token = new ObjectMapper().readTree(made.body()).get("token").asText();
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @TestFactory
    Stream<DynamicTest> keepsTheContractOfASingleServer() throws Exception {
        return new HttpContract(new HttpApi(httpPort + PORTS_APART, token), BROKERS.size()).tests();
    }

    @Test
    void aTopicCombinesItsPartsFromAllShards() throws Exception {
        sendToEach("orders", 3);
        JsonNode topic = get(0, "/api/v1/topics/orders");
        assertThat(topic.get("messages").intValue()).isEqualTo(9);
        assertThat(topic.has("missing")).isFalse();
        assertThat(get(0, "/api/v1/topics?sort=messages").findValuesAsText("name"))
                .contains("orders");
        assertThat(Set.copyOf(get(0, "/api/v1/topics/orders/partitions").findValuesAsText("broker")))
                .containsExactlyInAnyOrderElementsOf(BROKERS);
        assertThat(get(1, "/api/v1/topics/orders").get("messages").intValue())
                .as("at any shard's port")
                .isEqualTo(9);
        assertThat(json(send("PUT", 0, "/api/v1/topics/orders", "{\"partitions\": 3}"))
                        .get("messages")
                        .intValue())
                .as("in the answer to a change")
                .isEqualTo(9);
        assertThat(get(0, "/api/v1/topics/orders?broker=broker-a-shard-1")
                        .get("messages")
                        .intValue())
                .isEqualTo(3);

        JsonNode deleted = new ObjectMapper()
                .readTree(send("DELETE", 0, "/api/v1/topics/orders", "").body());
        assertThat(deleted.get("messages").intValue()).isEqualTo(9);
        for (int shard = 0; shard < BROKERS.size(); shard++) {
            assertThat(send("GET", shard, "/api/v1/topics/orders", "").statusCode())
                    .isEqualTo(404);
        }
    }

    @Test
    void sendsGoToAllShardsInTurn() throws Exception {
        makeTopic("spread", "{\"partitions\": 2}");
        for (String path : List.of("spread/messages", "spread/messages?tag=a", "spread/messages?delay=1h")) {
            for (int shard = 0; shard < BROKERS.size(); shard++) {
                int at = shard;
                await("%s at shard %d".formatted(path, shard))
                        .atMost(LONGEST) // one that was silent when it started is passed over for a moment
                        .untilAsserted(() -> assertThat(brokersOfSends(at, path, BROKERS.size()))
                                .containsExactlyInAnyOrderElementsOf(BROKERS));
            }
        }
        assertThat(get(0, "/api/v1/stats").get("timedMessages").intValue()).isPositive();
    }

    /** Another shard is asked once more when its answer was lost: it must know the message by its id. */
    @Test
    void aShardStoresAMessageOnceThatIsHandedToItTwice() throws Exception {
        makeTopic("twice", "{\"partitions\": 2}");
        for (int i = 0; i < 6; i++) {
            JsonNode first = sent(0, "twice/messages?id=order-" + i, "x");
            assertThat(sent(0, "twice/messages?id=order-" + i, "x")).isEqualTo(first);
        }
    }

    @Test
    void relatedMessagesAreSentToOneShard() throws Exception {
        makeTopic("together", "{\"partitions\": 2, \"attributes\": {\"deduplication.window\": \"10m\"}}");
        String messages = "together/messages";
        JsonNode inPartition = sent(1, messages + "?partition=1", "x");
        assertThat(inPartition.get("partition").intValue()).isEqualTo(1);
        assertThat(inPartition.get("broker").asText()).isEqualTo("broker-a");
        Set<String> used = new HashSet<>();
        for (int key = 0; key < 12; key++) {
            Set<JsonNode> places = new HashSet<>();
            for (int shard = 0; shard < BROKERS.size(); shard++) {
                JsonNode receipt = sent(shard, messages + "?ordering-key=customer-" + key, "x");
                places.add(((ObjectNode) receipt).retain("broker", "partition"));
            }
            assertThat(places).hasSize(1);
            used.add(places.iterator().next().get("broker").asText());
        }
        assertThat(used).containsExactlyInAnyOrderElementsOf(BROKERS);

        for (int i = 0; i < 6; i++) {
            JsonNode first = sent(0, messages + "?id=order-" + i, "x");
            assertThat(sent(2, messages + "?id=order-" + i, "x"))
                    .isEqualTo(((ObjectNode) first).put("duplicate", true));
        }

        JsonNode batch = json(send(
                "POST",
                0,
                "/api/v1/topics/" + messages + "/batch",
                "{\"messages\": [{\"body\": 1}, {\"body\": 2}, {\"body\": 3}]}"));
        assertThat(Set.copyOf(batch.findValuesAsText("broker"))).hasSize(1);
        assertThat(Set.copyOf(batch.findValuesAsText("id"))).hasSize(3);
    }

    @Test
    void eachShardTakesTheLargestBatch() throws Exception {
        makeTopic("large", "{\"partitions\": 1}");
        String message = "{\"body\":\"" + "x".repeat(2_000) + "\"}";
        int count = (REQUEST_BYTES_MAX - 100) / (message.length() + 1);
        String batch = "{\"messages\":[" + String.join(",", Collections.nCopies(count, message)) + "]}";
        Set<String> used = new HashSet<>();
        for (int i = 0; i < BROKERS.size(); i++) {
            HttpResponse<String> sent = send("POST", 0, "/api/v1/topics/large/messages/batch", batch);
            assertThat(sent.statusCode()).as(sent.body()).isEqualTo(201);
            used.add(json(sent).get("items").get(0).get("broker").asText());
        }
        assertThat(used).containsExactlyInAnyOrderElementsOf(BROKERS);
    }

    @Test
    void aTimedMessageIsCancelledWhereverItLies() throws Exception {
        makeTopic("timed", "{\"partitions\": 1}");
        for (int i = 0; i < BROKERS.size(); i++) {
            String handle =
                    sent(0, "timed/messages?delay=1h", "x").get("handle").asText();
            assertThat(send("DELETE", 0, "/api/v1/timed-messages/" + handle, "").statusCode())
                    .isBetween(200, 204);
        }
        assertThat(get(0, "/api/v1/timed-messages").findValuesAsText("topic")).doesNotContain("timed");
    }

    @Test
    void aCompactedTopicHasOneNewestMessageOfAKey() throws Exception {
        makeTopic("prices", "{\"partitions\": 1, \"compacted\": true}");
        String first = sent(0, "prices/messages?key=book", "x").get("broker").asText();
        for (int shard = 0; shard < BROKERS.size(); shard++) {
            assertThat(sent(shard, "prices/messages?key=book", "x")
                            .get("broker")
                            .asText())
                    .isEqualTo(first);
        }
    }

    @Test
    void pagesHaveTheMessagesOfAllShardsOnceAndInTheirOrder() throws Exception {
        List<String> sent = sendToEach("pages", 5);
        List<String> seen = new ArrayList<>();
        List<Instant> stored = new ArrayList<>();
        String cursor = "";
        while (cursor != null) {
            JsonNode page = get(0, "/api/v1/topics/pages/messages?order=oldest&limit=4&cursor=" + cursor);
            seen.addAll(page.findValuesAsText("body"));
            page.findValuesAsText("stored").forEach(time -> stored.add(Instant.parse(time)));
            cursor = page.has("next") ? page.get("next").asText() : null;
        }
        assertThat(seen).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(stored).isSorted();

        JsonNode last =
                get(0, "/api/v1/topics/pages/messages?limit=1").get("items").get(0);
        for (String id : List.of(last.get("id").asText(), last.get("offsetId").asText())) {
            assertThat(get(0, "/api/v1/topics/pages/messages/" + id).get("body").asText())
                    .isEqualTo(last.get("body").asText());
        }
        assertThat(send("GET", 0, "/api/v1/topics/pages/messages/export?order=oldest", "")
                        .body()
                        .lines())
                .hasSize(sent.size());
    }

    @Test
    void aGroupConsumesFromAllShards() throws Exception {
        List<String> sent = sendToEach("work", 2);
        List<String> taken = new ArrayList<>();
        while (taken.size() < sent.size()) {
            JsonNode messages = new ObjectMapper()
                    .readTree(send("POST", 0, "/api/v1/groups/workers/take?topic=work&wait=10s", "")
                            .body());
            for (JsonNode message : messages.get("items")) {
                taken.add(message.get("message").get("body").asText());
                String lease = message.get("lease").asText();
                assertThat(send("POST", 0, "/api/v1/leases/" + lease + "/acknowledge", "")
                                .statusCode())
                        .isEqualTo(204);
            }
        }
        assertThat(taken).containsExactlyInAnyOrderElementsOf(sent);
        await().atMost(LONGEST)
                .until(() -> get(0, "/api/v1/groups/workers").get("lagMessages").intValue() == 0);

        String reset = "{\"topic\": \"work\", \"to\": \"earliest\"}";
        JsonNode done = new ObjectMapper()
                .readTree(send("POST", 0, "/api/v1/groups/workers/reset", reset).body());
        assertThat(done.get("again").intValue()).isEqualTo(sent.size());
        assertThat(get(0, "/api/v1/groups/workers").get("lagMessages").intValue())
                .isEqualTo(sent.size());
    }

    @Test
    @Timeout(240)
    void eventsTellOfNewMessagesInAllShards() throws Exception {
        sendToEach("followed", 1);
        HttpRequest events = HttpRequest.newBuilder(uri(0, "/api/v1/events?tail=followed"))
                .header("Authorization", "Bearer " + token)
                .build();
        Set<String> told = new HashSet<>();
        try (Stream<String> lines =
                client.send(events, HttpResponse.BodyHandlers.ofLines()).body()) {
            Iterator<String> line = lines.iterator();
            while (!told.containsAll(BROKERS)) {
                String next = line.next();
                if (next.equals("event: stats")) {
                    sendToEach("followed", 1); // again and again: what came before it was asked is not told
                } else if (next.startsWith("data: [")) {
                    told.addAll(new ObjectMapper()
                            .readTree(next.substring("data: ".length()))
                            .findValuesAsText("broker"));
                }
            }
        }
        assertThat(told).containsExactlyInAnyOrderElementsOf(BROKERS);
    }

    @Test
    void deadLettersAreShownAndSentAgainWithTheirShard() throws Exception {
        send("PUT", 0, "/api/v1/groups/faulty", "{\"retriesMax\": 0}");
        List<String> sent = sendToEach("broken", 1);
        for (int taken = 0; taken < sent.size(); ) {
            JsonNode messages = new ObjectMapper()
                    .readTree(send("POST", 0, "/api/v1/groups/faulty/take?topic=broken&wait=10s", "")
                            .body());
            for (JsonNode message : messages.get("items")) {
                String lease = message.get("lease").asText();
                send("POST", 0, "/api/v1/leases/" + lease + "/give-back", "");
                taken++;
            }
        }
        String export = "/api/v1/dead-letters/export?format=csv&group=faulty";
        await().atMost(LONGEST)
                .until(() -> send("GET", 0, export, "").body().lines().count() == 1 + sent.size());
        assertThat(send("GET", 0, export, "").body().lines().skip(1))
                .extracting(line -> line.replaceAll(".*,([^,]+),\\d+$", "$1"))
                .containsExactlyInAnyOrderElementsOf(BROKERS);

        String job = json(send("POST", 0, "/api/v1/groups/faulty/dead-letters/redrive", "{}"))
                .get("id")
                .asText();
        await().atMost(LONGEST)
                .until(() -> get(0, "/api/v1/jobs/" + job).get("done").intValue() == sent.size());
        assertThat(get(0, "/api/v1/jobs/" + job + "/outcomes").findValuesAsText("broker"))
                .containsExactlyInAnyOrderElementsOf(BROKERS);
    }

    @Test
    void firstShardsResourcesCanBeChangedThroughAnyNode() throws Exception {
        send("PUT", 2, "/api/v1/alerts/rules/far-behind", "{\"watch\": \"lag-messages\", \"above\": 5}");
        assertThat(get(0, "/api/v1/alerts/rules/far-behind").get("above").intValue())
                .isEqualTo(5);

        send(
                "PUT",
                1,
                "/api/v1/users/eve",
                "{\"grants\": [{\"kind\": \"topic\", \"pattern\": \"eves\", \"rights\": [\"receive\"]}]}");
        String eve = tokenOf("eve");
        sendToEach("eves", 1);
        sendToEach("others", 1);
        assertThat(send("GET", 0, "/api/v1/topics/eves", "", eve).body()).contains("\"messages\":3");
        assertThat(send("GET", 0, "/api/v1/topics/others", "", eve).statusCode())
                .isEqualTo(403);
        assertThat(send("DELETE", 0, "/api/v1/topics/eves", "", eve).statusCode())
                .isEqualTo(403);
        assertThat(send("GET", 0, "/api/v1/topics/eves", "", "nobody's").statusCode())
                .isEqualTo(401);
    }

    /** A new operation can be restricted to one shard, or is about one server or the first shard alone. */
    @Test
    void operationsLimitedToOneShardAreListed() throws Exception {
        Set<String> ofTheFirst = Set.of(
                "alerts",
                "backups",
                "definitions",
                "host",
                "kafka-transactions",
                "key-values",
                "login",
                "mqtt",
                "openapi.json",
                "quotas",
                "schedule-times",
                "schedules",
                "server",
                "settings",
                "tokens",
                "users");
        List<String> others = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path :
                get(0, "/api/v1/openapi.json").get("paths").properties()) {
            String part = path.getKey().replace("/api/v1/", "").replaceAll("/.*", "");
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                if (!ofTheFirst.contains(part)
                        && !method.getValue().findValuesAsText("name").contains("broker")) {
                    others.add(method.getKey() + " " + path.getKey());
                }
            }
        }
        assertThat(others)
                .containsExactlyInAnyOrder(
                        "post /api/v1/admin/calls", // the body names the shard
                        "get /api/v1/broker/info",
                        "delete /api/v1/cluster/nodes/{node}", // in all shards
                        "post /api/v1/cluster/nodes/{node}/lead",
                        "get /api/v1/cluster/shards",
                        "put /api/v1/cluster/shards",
                        "put /api/v1/cluster/replicas",
                        "get /api/v1/cluster/upgrade",
                        "put /api/v1/cluster/upgrade",
                        "get /api/v1/nameserver/brokers",
                        "get /api/v1/problems", // of all shards
                        "get /health",
                        "get /health/live",
                        "get /health/ready",
                        "get /version");
    }

    @Test
    void metricsOfAllShardsStandOnOnePage() throws Exception {
        sendToEach("measured", 1);
        String metrics = send("GET", 0, "/metrics", "").body();
        assertThat(metrics.lines()
                        .filter(line ->
                                line.startsWith("rocketmq_messages_in_total") && line.contains("topic=\"measured\"")))
                .hasSize(BROKERS.size());
        assertThat(metrics.lines().filter(line -> line.startsWith("ternmq_shard_up")))
                .hasSize(BROKERS.size())
                .allMatch(line -> line.endsWith(" 1"));
        assertThat(metrics.lines().filter(line -> line.startsWith("# TYPE")))
                .as("each metric stands in one place")
                .doesNotHaveDuplicates();
        assertThat(metrics.lines().filter(line -> line.startsWith("process_uptime_seconds{")))
                .as("one process")
                .hasSize(1);
    }

    /** @return the bodies, in the order in which they were stored */
    private List<String> sendToEach(String topic, int each) throws Exception {
        makeTopic(topic, "{\"partitions\": 2}");
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < each * BROKERS.size(); i++) {
            String body = topic + " " + i;
            String path = "/api/v1/topics/" + topic + "/messages?broker=" + BROKERS.get(i % BROKERS.size());
            assertThat(send("POST", 0, path, body).statusCode()).isEqualTo(201);
            sent.add(body);
        }
        return sent;
    }

    private void makeTopic(String name, String settings) throws Exception {
        HttpResponse<String> made = send("PUT", 0, "/api/v1/topics/" + name, settings);
        assertThat(made.statusCode()).as(made.body()).isEqualTo(200);
        assertThat(json(made).has("missing")).isFalse();
    }

    private JsonNode sent(int shard, String path, String body) throws Exception {
        HttpResponse<String> sent = send("POST", shard, "/api/v1/topics/" + path, body);
        assertThat(sent.statusCode()).as(sent.body()).isEqualTo(201);
        return json(sent);
    }

    private List<String> brokersOfSends(int shard, String path, int count) throws Exception {
        List<String> brokers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            brokers.add(sent(shard, path, "hello").get("broker").asText());
        }
        return brokers;
    }

    private static JsonNode json(HttpResponse<String> answer) throws IOException {
        return new ObjectMapper().readTree(answer.body());
    }

    private JsonNode get(int shard, String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = send("GET", shard, path, "");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }

    private String tokenOf(String user) throws IOException, InterruptedException {
        String wanted = "{\"user\": \"" + user + "\", \"label\": \"test\"}";
        return new ObjectMapper()
                .readTree(send("POST", 1, "/api/v1/tokens", wanted).body())
                .get("token")
                .asText();
    }

    private HttpResponse<String> send(String method, int shard, String path, String body)
            throws IOException, InterruptedException {
        return send(method, shard, path, body, token);
    }

    private HttpResponse<String> send(String method, int shard, String path, String body, String shown)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri(shard, path)).method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!shown.isEmpty()) {
            request.header("Authorization", "Bearer " + shown);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static URI uri(int shard, String path) {
        return URI.create("http://127.0.0.1:" + (httpPort + shard * PORTS_APART) + path);
    }
}
