package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators do by HTTP, as the console does it for them. */
class HttpAdministrationTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void aBrowserShowsTheTokenOnceAndIsKnownByName() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder, "server.host=0.0.0.0", "server.advertise=127.0.0.1")) {
            String token = Files.readString(folder.resolve("http-token")).strip();
            assertThat(ask(fixture, "GET", "/api/v1/login", "").body()).contains("\"mayAsk\":false");
            assertThat(ask(fixture, "POST", "/api/v1/login", "{\"token\": \"wrong\"}")
                            .statusCode())
                    .isEqualTo(401);
            String login = "{\"token\": \"" + token + "\", \"name\": \"Li Wei\"}";
            String cookie = ask(fixture, "POST", "/api/v1/login", login)
                    .headers()
                    .firstValue("Set-Cookie")
                    .orElseThrow();
            assertThat(cookie)
                    .containsIgnoringCase("HttpOnly")
                    .containsIgnoringCase("SameSite=Strict")
                    .doesNotContain(token);
            String session = cookie.substring(0, cookie.indexOf(';'));
            assertThat(ask(fixture, "PUT", "/api/v1/topics/orders", "", "Cookie", session)
                            .statusCode())
                    .isEqualTo(200);
            assertThat(ask(fixture, "GET", "/api/v1/topics", "", "Cookie", session + "x")
                            .statusCode())
                    .isEqualTo(401);
            JsonNode deed = items(ask(fixture, "GET", "/api/v1/audit", "", "Cookie", session))
                    .get(0);
            assertThat(deed.get("who").asText()).isEqualTo("(setup token) Li Wei");
            assertThat(deed.get("action").asText()).isEqualTo("topic set");
            assertThat(deed.get("subject").asText()).isEqualTo("orders");
            assertThat(deed.get("details").get("from").asText()).startsWith("127.0.0.1");
        }
    }

    @Test
    void theSetupTokenIsListedAndStaysRevokedWithItsSessions() throws IOException, InterruptedException {
        String[] exposed = {"server.host=0.0.0.0", "server.advertise=127.0.0.1"};
        String[] bearer;
        try (var fixture = ServerFixture.start(folder, exposed)) {
            String token = Files.readString(folder.resolve("http-token")).strip();
            bearer = new String[] {"Authorization", "Bearer " + token};
            String login = "{\"token\": \"" + token + "\"}";
            String session = ask(fixture, "POST", "/api/v1/login", login)
                    .headers()
                    .firstValue("Set-Cookie")
                    .orElseThrow()
                    .split(";", 2)[0];
            ask(fixture, "PUT", "/api/v1/users/ada", "{\"role\": \"admin\", \"secret\": \"lovelace\"}", bearer);
            String asAda = " --timeout 60s --connect http://127.0.0.1:"
                    + fixture.server().httpPorts().get(0) + " --token "
                    + json(ask(fixture, "POST", "/api/v1/tokens", "{\"user\": \"ada\"}", bearer))
                            .get("token")
                            .asText();
            assertThat(tern("token list" + asAda)).contains("(setup token)");
            assertThat(tern("audit" + asAda)).containsPattern("\\(setup token\\).*user put");
            assertThat(tern("doctor" + asAda)).contains("http-token");

            assertThat(tern("token delete setup" + asAda)).contains("is deleted");

            assertThat(tern("token list" + asAda)).contains("ada").doesNotContain("setup", "revo");
            assertThat(ask(fixture, "GET", "/api/v1/topics", "", "Cookie", session)
                            .statusCode())
                    .isEqualTo(401);
            assertThat(ask(fixture, "POST", "/api/v1/login", login).statusCode())
                    .isEqualTo(401);
            assertThat(ask(fixture, "POST", "/api/v1/topics/orders/messages", "x", bearer)
                            .statusCode())
                    .isEqualTo(401);
        }
        try (var fixture = ServerFixture.start(folder, exposed)) {
            assertThat(ask(fixture, "GET", "/api/v1/topics", "", bearer).statusCode())
                    .isEqualTo(401);
        }
    }

    private static String tern(String commandLine) {
        var run = new CommandRun();
        var _ = run.run(commandLine.split(" ", -1));
        return run.out() + run.err();
    }

    @Test
    void putResumesAScheduleOnlyOnRequest() throws IOException, InterruptedException {
        String path = "/api/v1/schedules/nightly";
        String fields = "\"cron\": \"0 3 * * *\", \"form\": \"unix\", \"topic\": \"orders\", \"body\": \"x\"";
        try (var fixture = ServerFixture.start(folder)) {
            ask(fixture, "PUT", path, "{" + fields + "}");
            ask(fixture, "POST", path + "/pause", "");

            assertThat(ask(fixture, "PUT", path, "{" + fields + "}").body()).contains("\"paused\":true");
            assertThat(ask(fixture, "PUT", path, "{" + fields + ", \"paused\": false}")
                            .body())
                    .contains("\"paused\":false");
        }
    }

    @Test
    void supportsTheOperationsOfRocketMqsAdminTools() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder)) {
            for (int i = 0; i < 3; i++) {
                ask(fixture, "POST", "/api/v1/topics/orders/messages", "x");
            }
            ask(fixture, "PUT", "/api/v1/groups/billing", "");
            ask(fixture, "PUT", "/api/v1/groups/audit", "");
            ask(fixture, "POST", "/api/v1/groups/billing/reset", "{\"topic\": \"orders\", \"to\": \"latest\"}");
            ask(fixture, "POST", "/api/v1/groups/audit/reset", "{\"topic\": \"orders\", \"to\": \"earliest\"}");
            assertThat(json(ask(fixture, "GET", "/api/v1/groups/audit", ""))
                            .get("lagMessages")
                            .asInt())
                    .isEqualTo(3);
            assertThat(json(ask(fixture, "POST", "/api/v1/groups/audit/copy", "{\"from\": \"billing\"}"))
                            .get("lagMessages")
                            .asInt())
                    .isZero();

            String key = "/api/v1/key-values/ORDER_TOPIC_CONFIG/orders";
            assertThat(ask(fixture, "PUT", key, "{\"value\": \"broker-a:8\"}").statusCode())
                    .isEqualTo(200);
            assertThat(items(ask(fixture, "GET", "/api/v1/key-values/ORDER_TOPIC_CONFIG", ""))
                            .get(0)
                            .get("value")
                            .asText())
                    .isEqualTo("broker-a:8");
            assertThat(ask(fixture, "DELETE", key, "").statusCode()).isEqualTo(204);
            assertThat(ask(fixture, "DELETE", key, "").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void aMessageIsFollowedFromItsSenderToItsConsumer() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder)) {
            String sent = ask(fixture, "POST", "/api/v1/topics/orders/messages?key=42", "=1+1")
                    .body();
            String id = new ObjectMapper().readTree(sent).get("id").asText();
            String trace = "/api/v1/topics/orders/messages/" + id + "/trace";
            JsonNode taken = items(ask(fixture, "POST", "/api/v1/groups/billing/take?topic=orders&wait=10s", ""));
            JsonNode held = json(ask(fixture, "GET", trace, "")).get("groups").get(0);
            assertThat(held.get("standing").asText()).isEqualTo("held");
            assertThat(held.get("holder").asText()).startsWith("127.0.0.1:");
            assertThat(items(ask(fixture, "GET", "/api/v1/groups/billing/in-flight", "")))
                    .hasSize(1);
            int partition = new ObjectMapper().readTree(sent).get("partition").asInt();
            String skip = "{\"topic\": \"orders\", \"partition\": " + partition + ", \"offset\": 0}";
            assertThat(ask(fixture, "POST", "/api/v1/groups/billing/skip", skip).statusCode())
                    .isEqualTo(204);
            assertThat(json(ask(fixture, "GET", trace, ""))
                            .get("groups")
                            .get(0)
                            .get("standing")
                            .asText())
                    .isEqualTo("done");
            assertThat(taken).hasSize(1);
            assertThat(ask(fixture, "GET", "/api/v1/topics/orders/messages/export?format=csv", "")
                            .body())
                    .endsWith(",'=1+1\r\n");
        }
    }

    @Test
    void aNewServerHasWhatItsDefinitionsSay() throws IOException, InterruptedException {
        Path file = folder.resolve("definitions.json");
        Files.writeString(file, """
                {"topics": [{"name": "orders", "partitions": 3}], "groups": [{"name": "billing", "retriesMax": 2}],
                 "schedules": [{"name": "nightly", "cron": "0 3 * * *", "form": "unix", "timeZone": "UTC", "topic": "orders"}],
                 "alertRules": [{"name": "late", "watch": "lag-seconds", "above": 60}]}
                """);
        String setting = "data.definitions=" + file;
        String exported;
        try (var fixture = ServerFixture.start(folder.resolve("a"), setting)) {
            exported = ask(fixture, "GET", "/api/v1/definitions", "").body();
            assertThat(exported)
                    .contains("\"orders\"", "\"partitions\":3", "\"retriesMax\":2", "\"0 3 * * *\"", "\"late\"");
            assertThat(ask(fixture, "DELETE", "/api/v1/groups/billing", "").statusCode())
                    .isEqualTo(200);
        }
        try (var fixture = ServerFixture.start(folder.resolve("a"), setting)) {
            assertThat(items(ask(fixture, "GET", "/api/v1/groups", ""))).isEmpty();
            assertThat(ask(fixture, "POST", "/api/v1/definitions", exported).body())
                    .contains("\"topics\":1,\"groups\":1,\"schedules\":1");
            assertThat(ask(fixture, "GET", "/api/v1/definitions", "").body()).isEqualTo(exported);
            String onlyNames = """
                    {"topics": [{"name": "orders"}], "groups": [{"name": "billing"}],
                     "schedules": [{"name": "nightly"}], "alertRules": [{"name": "late"}]}
                    """;
            assertThat(ask(fixture, "POST", "/api/v1/definitions", onlyNames).statusCode())
                    .isEqualTo(200);
            assertThat(ask(fixture, "GET", "/api/v1/definitions", "").body()).isEqualTo(exported);
            assertThat(ask(fixture, "POST", "/api/v1/definitions", "{\"schedules\": [{\"name\": \"new\"}]}")
                            .statusCode())
                    .isEqualTo(400);
        }
        String twoTopics = """
                {"topics": [{"name": "orders"}, {"name": "ledger", "attributes": {"retention.time": "%s"}}]}
                """;
        Files.writeString(file, twoTopics.formatted("soon"));
        assertThatThrownBy(() -> ServerFixture.start(folder.resolve("b"), setting))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("definitions.json");
        Files.writeString(file, twoTopics.formatted("1y"));
        try (var fixture = ServerFixture.start(folder.resolve("b"), setting)) {
            assertThat(ask(fixture, "GET", "/api/v1/definitions", "").body()).contains("orders", "ledger");
        }
    }

    /** As their users typed them. */
    @Test
    void pathsOfLiteMqAndGoMqWork() throws IOException, InterruptedException {
        try (var fixture = ServerFixture.start(folder)) {
            assertThat(ask(fixture, "POST", "/api/v1/broker/topics/orders", "{\"partitions\": 4}")
                            .body())
                    .contains("\"partitions\":4");
            for (String path : new String[] {
                "/api/v1/health",
                "/health",
                "/api/v1/broker/info",
                "/api/v1/broker/stats",
                "/api/v1/broker/topics",
                "/api/v1/nameserver/stats",
                "/api/v1/nameserver/brokers",
                "/version"
            }) {
                assertThat(ask(fixture, "GET", path, "").statusCode()).as(path).isEqualTo(200);
            }
            String published = "{\"topic\": \"orders\", \"body\": \"several words\", \"qos\": 1, \"retain\": 0}";
            assertThat(ask(fixture, "POST", "/pub", published).statusCode()).isEqualTo(201);
            assertThat(ask(fixture, "GET", "/messages?topic=orders", "").body()).contains("several words");
            assertThat(ask(fixture, "DELETE", "/api/v1/broker/topics/orders", "")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(ask(fixture, "GET", "/api/v1/broker/topics", "").body()).doesNotContain("orders");
        }
    }

    private static JsonNode json(HttpResponse<String> answer) throws IOException {
        return new ObjectMapper().readTree(answer.body());
    }

    private static JsonNode items(HttpResponse<String> answer) throws IOException {
        return json(answer).get("items");
    }

    private HttpResponse<String> ask(
            ServerFixture fixture, String method, String target, String body, String... headers)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + fixture.server().httpPorts().get(0) + target);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
