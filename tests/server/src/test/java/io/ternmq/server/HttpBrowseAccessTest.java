package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A user with the receive right on one topic and one group browses that topic and that group's dead letters, and sees
 * nothing else. Everything else has "secret" in its name or body.
 */
class HttpBrowseAccessTest {
    private static final String API = "/api/v1/";
    private static final String SHOP = """
            {"grants": [{"kind": "topic", "pattern": "orders", "rights": ["receive"]},
                        {"kind": "group", "pattern": "billing", "rights": ["receive"]},
                        {"kind": "topic", "pattern": "outbox", "rights": ["send", "manage"]},
                        {"kind": "group", "pattern": "shipping", "rights": ["manage"]}]}""";

    /** The routes that succeed whatever topic, group and message they are asked for. */
    private static final Set<String> LISTS = Set.of(
            "/api/v1/kafka-transactions",
            "/health",
            "/health/live",
            "/health/ready",
            API + "login",
            API + "definitions",
            API + "topics",
            API + "groups",
            API + "dead-letters",
            API + "attention",
            API + "health",
            API + "problems",
            API + "quotas",
            API + "stats",
            API + "broker/stats",
            API + "nameserver/stats",
            API + "connections",
            API + "jobs",
            API + "schedules",
            API + "timed-messages",
            API + "timed-messages/all",
            API + "timed-messages/counts",
            API + "transactions");

    private final HttpClient client = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();

    private int port;
    private String[] admin = {};
    private String[] shop = {};

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aUserBrowsesOnlyWhatItMayReceive(int shards, @TempDir Path directory) throws Exception {
        int broker = NodePorts.find(1).get(0);
        try (ServerFixture fixture = ServerFixture.start(
                directory,
                "server.shards=" + shards,
                "broker.port=" + broker,
                "grpc.port=" + (broker - 1),
                "http.port=" + (broker - 3))) {
            port = fixture.server().httpPorts().get(0);
            JsonNode own = deadLetter("orders", "billing", "two books");
            JsonNode foreign = deadLetter("secret-topic", "secret-group", "secret salary");
            JsonNode sendOnly = deadLetter("outbox", "shipping", "secret parcel");
            ok(admin, "POST", "groups/billing/take?wait=30s&topic=secret-topic", "");
            JsonNode inOwnGroup = deadLetter("secret-bonus", "billing", "secret bonus");
            createUsers();

            seesItsOwn(own);
            isDenied(own, foreign, sendOnly);
            isDenied(own, inOwnGroup, sendOnly);
            noRouteRevealsAnythingElse(own, foreign);

            ok(admin, "DELETE", "users/shop/grants?kind=topic&pattern=orders", "");
            ok(admin, "DELETE", "users/shop/grants?kind=group&pattern=billing", "");
            await().untilAsserted(() -> {
                assertThat(status("topics/orders/messages")).isEqualTo(403);
                assertThat(status("groups/billing/dead-letters")).isEqualTo(403);
            });
        }
    }

    private void seesItsOwn(JsonNode own) throws Exception {
        assertThat(values("topics", "name")).containsExactly("orders", "outbox");
        assertThat(values("topics?all=true&sort=messages", "name"))
                .contains("orders", "%DLQ%billing")
                .isSubsetOf("orders", "outbox", "%DLQ%billing", "%RETRY%billing");
        assertThat(values("groups?sort=lag", "name")).containsExactlyInAnyOrder("billing", "shipping");
        assertThat(values("dead-letters", "group")).containsExactly("billing");
        assertThat(values("login", "pattern")).containsExactlyInAnyOrder("orders", "billing", "outbox", "shipping");
        assertThat(values("groups/billing", "topic")).contains("orders");
        for (String target : List.of(
                "topics/orders/messages",
                "topics/orders/messages?key=k",
                "topics/orders/messages?text=books",
                "topics/orders/messages/" + own.at("/original/id").asText(),
                "topics/orders/messages/" + own.at("/original/offsetId").asText(),
                "topics/orders/messages/export",
                "topics/%25DLQ%25billing/messages/" + own.at("/dead/offsetId").asText(),
                "topics/%25DLQ%25billing/messages",
                "topics/%25DLQ%25billing/messages?key=k",
                "groups/billing/dead-letters",
                "groups/billing/dead-letters/" + own.at("/dead/offsetId").asText(),
                "topics/orders/messages/" + own.at("/original/id").asText() + "/trace",
                "messages?text=k",
                "dead-letters/messages?group=billing",
                "dead-letters/export?group=billing")) {
            assertThat(ok(shop, "GET", target, "").body())
                    .as(target)
                    .contains("two books")
                    .doesNotContain("secret");
        }
    }

    private void isDenied(JsonNode own, JsonNode foreign, JsonNode sendOnly) throws Exception {
        String ownId = own.at("/original/offsetId").asText();
        for (String target : List.of(
                "topics/secret-topic/messages",
                "topics/missing/messages", // the same status, so that names cannot be probed
                "topics/outbox/messages",
                "topics/outbox/messages?key=k",
                "topics/outbox/messages/export",
                "topics/outbox/messages/" + sendOnly.at("/original/offsetId").asText(),
                "topics/%25DLQ%25shipping/messages",
                "groups/missing/dead-letters",
                "groups/shipping/dead-letters",
                "groups/shipping/dead-letters/" + sendOnly.at("/dead/offsetId").asText(),
                "dead-letters/messages",
                "dead-letters/messages?group=shipping",
                "dead-letters/export",
                "dead-letters/export?group=secret-group",
                "topics/outbox/messages/" + sendOnly.at("/original/offsetId").asText() + "/trace",
                "events?tail=outbox",
                "events",
                "audit")) {
            assertThat(status(target)).as(target).isEqualTo(403);
        }
        for (String id : foreign.findValuesAsText("offsetId")) {
            assertThat(status("topics/orders/messages/" + id)).isEqualTo(404);
            assertThat(status("groups/billing/dead-letters/" + id)).isEqualTo(404);
        }
        for (String change : List.of(
                "POST topics/orders/messages/" + ownId + "/resend",
                "POST groups/billing/dead-letters/redrive",
                "POST groups/billing/dead-letters/" + own.at("/dead/offsetId").asText() + "/redrive",
                "DELETE groups/billing/dead-letters")) {
            String[] parts = change.split(" ", -1);
            assertThat(send(shop, parts[0], API + parts[1], "").statusCode())
                    .as(change)
                    .isEqualTo(403);
        }
    }

    private void noRouteRevealsAnythingElse(JsonNode own, JsonNode foreign) throws Exception {
        JsonNode paths =
                json.readTree(ok(admin, "GET", "openapi.json", "").body()).get("paths");
        assertThat(paths.size()).isGreaterThan(50);
        for (Map.Entry<String, JsonNode> path : paths.properties()) {
            // The API's description is a fixed text, which has the word "secret".
            if (!path.getValue().has("get") || path.getKey().equals(API + "openapi.json")) {
                continue;
            }
            String ofOwn = fill(path.getKey(), "orders", "billing", own);
            assertThat(send(shop, "GET", ofOwn, "").body().toLowerCase(Locale.ROOT))
                    .as(ofOwn)
                    .doesNotContain("secret");
            if (!LISTS.contains(path.getKey())) {
                String ofOthers = fill(path.getKey(), "secret-topic", "secret-group", foreign);
                assertThat(send(shop, "GET", ofOthers, "").statusCode())
                        .as(ofOthers)
                        .isIn(400, 403, path.getKey().endsWith("{schedule}") ? 404 : 403);
            }
        }
    }

    private static String fill(String path, String topic, String group, JsonNode message) {
        return path.replace("{topic}", topic)
                .replace("{group}", group)
                .replace("{id}", message.at("/original/id").asText())
                .replaceAll("\\{\\w+}", "x");
    }

    /** Sends a message and has the group reject it; returns the "original" and the "dead" letter. */
    private JsonNode deadLetter(String topic, String group, String body) throws Exception {
        ok(admin, "PUT", "topics/" + topic, "");
        ok(admin, "PUT", "groups/" + group, "{\"retriesMax\": 0}");
        ok(admin, "POST", "topics/" + topic + "/messages?key=k", body);
        String lease = first("POST", "groups/" + group + "/take?wait=30s&topic=" + topic)
                .get("lease")
                .asText();
        ok(admin, "POST", "leases/" + lease + "/give-back", "");
        JsonNode dead = await().atMost(Duration.ofSeconds(30))
                .until(
                        () -> first("GET", "dead-letters/messages"),
                        newest -> newest.toString().contains(body));
        return json.valueToTree(
                Map.of("original", first("GET", "topics/" + topic + "/messages"), "dead", dead.get("message")));
    }

    private void createUsers() throws Exception {
        ok(admin, "PUT", "users/ada", "{\"role\": \"admin\", \"password\": \"lovelace\"}");
        String cookie = ok(admin, "POST", "login", "{\"user\": \"ada\", \"password\": \"lovelace\"}")
                .headers()
                .firstValue("set-cookie")
                .orElseThrow();
        admin = new String[] {"Cookie", cookie.substring(0, cookie.indexOf(';'))};
        ok(admin, "PUT", "users/shop", SHOP);
        String token = json.readTree(
                        ok(admin, "POST", "tokens", "{\"user\": \"shop\"}").body())
                .get("token")
                .asText();
        shop = new String[] {"Authorization", "Bearer " + token};
    }

    private JsonNode first(String method, String target) throws Exception {
        return json.readTree(ok(admin, method, target, "").body()).at("/items/0");
    }

    private List<String> values(String target, String field) throws Exception {
        return json.readTree(ok(shop, "GET", target, "").body()).findValuesAsText(field);
    }

    private int status(String target) throws Exception {
        return send(shop, "GET", API + target, "").statusCode();
    }

    private HttpResponse<String> ok(String[] login, String method, String target, String body) throws Exception {
        HttpResponse<String> response = send(login, method, API + target, body);
        assertThat(response.statusCode()).as(target + ": " + response.body()).isBetween(200, 299);
        return response;
    }

    private HttpResponse<String> send(String[] login, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (login.length > 0) {
            request.headers(login);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
