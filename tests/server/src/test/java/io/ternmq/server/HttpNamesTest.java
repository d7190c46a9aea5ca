package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Credentials;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.runtime.EngineMQ;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names with dots, keys with spaces and names that are in use, in the REST API. */
class HttpNamesTest {
    private static final String MESSAGES = "topics/order.created/messages";

    private ServerFixture fixture;
    private HttpApi api;

    @BeforeEach
    void start(@TempDir Path directory) {
        fixture = ServerFixture.start(directory);
        api = new HttpApi(fixture.server().httpPorts().get(0), "");
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void namesAreShownUnescapedAndKeysKeepTheirSpaces() throws Exception {
        assertThat(sendRaw(MESSAGES + "?key=4.2", "fast")).contains("\"topic\":\"order.created\"");
        sendRaw(MESSAGES + "?single-key=order%2042", "one key");
        sendRaw("topics/order%252Ecreated/messages?key=order%2042", "two keys");
        api.text("POST", MESSAGES, "{\"body\": \"array\", \"keys\": [\"a b\", \"c\"]}");
        assertThat(api.send("POST", MESSAGES, "{\"body\": \"x\", \"keys\": [\" \"]}")
                        .body())
                .contains("keys: ' '");
        assertThat(api.send("POST", MESSAGES, "{\"body\": \"x\", \"key\": \"a\", \"keys\": [\"b\"]}")
                        .body())
                .contains("the same as keys");

        for (String query : List.of("?key=order%2042", "?key=order%2042&text=key")) {
            assertThat(api.get(MESSAGES + query).findValuesAsText("body")).containsExactly("one key");
        }
        assertThat(api.get(MESSAGES + "?key=order").findValuesAsText("body")).containsExactly("two keys");
        JsonNode array = api.get(MESSAGES + "?key=a%20b").at("/items/0");
        assertThat(array.get("key") + " " + array.get("keys")).isEqualTo("\"a b c\" [\"a b\",\"c\"]");

        api.text("PUT", "groups/shop.billing", "{\"retriesMax\": 0}");
        JsonNode taken = api.json("POST", "groups/shop.billing/take?topic=order.created&wait=30s", "")
                .at("/items/0");
        assertThat(taken.at("/message/topic").asText()).isEqualTo("order.created");
        api.text("POST", "leases/" + taken.get("lease").asText() + "/give-back", "");
        await().until(() -> !api.get("dead-letters").get("items").isEmpty());
        api.text("PUT", "schedules/daily", "{\"every\": \"24h\", \"topic\": \"order.created\", \"keys\": [\"a b\"]}");
        api.text("POST", "definitions", api.text("GET", "definitions", ""));

        for (String path : List.of(
                "topics?text=r.c",
                "topics/order.created",
                "groups",
                "groups/shop.billing",
                "dead-letters/messages",
                "schedules/daily",
                "definitions",
                "audit",
                "/metrics")) {
            assertThat(api.text("GET", path, ""))
                    .as(path)
                    .containsAnyOf("order.created", "shop.billing")
                    .doesNotContain("%2E");
        }
        assertThat(api.get("schedules/daily").get("keys")).hasToString("[\"a b\"]");
        assertThat(api.send("GET", "topics/no.such", "").body()).contains("no.such");
    }

    private String sendRaw(String path, String body) throws Exception {
        HttpResponse<String> response = api.client()
                .send(
                        api.request("POST", path, "")
                                .POST(BodyPublishers.ofString(body))
                                .build(),
                        BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return response.body();
    }

    @Test
    void aGrantCoversExactlyItsNamesInEitherSpelling() throws Exception {
        api.text("PUT", "users/ada", "{\"role\": \"admin\", \"secret\": \"ada's secret\", \"password\": \"lovelace\"}");
        HttpApi ada = asAda();
        JsonNode user = ada.json("PUT", "users/shop", """
                {"secret": "shop's secret", "grants": [
                    {"kind": "topic", "pattern": "order.*", "rights": ["send", "receive"]},
                    {"kind": "group", "pattern": "shop.billing", "rights": ["receive"]}]}""");
        assertThat(user.findValuesAsText("pattern")).containsExactly("order.*", "shop.billing");
        HttpApi shop = new HttpApi(
                api.port(),
                ada.json("POST", "tokens", "{\"user\": \"shop\"}").get("token").asText());
        assertThat(shop.get("login").findValuesAsText("pattern")).containsExactly("order.*", "shop.billing");

        Map.of("order.paid", 201, "order%252Epaid", 201, "orders", 403, "order-paid", 403, "order:paid", 403)
                .forEach((topic, status) -> assertThat(
                                status(shop, "topics/" + topic + "/messages", "{\"body\": \"x\"}"))
                        .as(topic)
                        .isEqualTo(status));
        assertThat(status(shop, "groups/shop.billing/take?topic=order.paid", ""))
                .isEqualTo(200);
        assertThat(shop.send("POST", "groups/shop.other/take?topic=order.paid", "")
                        .body())
                .contains("may not consume as a member of the group 'shop.other'");
        try (TernMQ mq = PatientClient.at("tern://" + fixture.address())
                .credentials(new Credentials("shop", "shop's secret"))
                .open()) {
            assertThat(EngineMQ.engineOf(mq).readable("order%2Epaid").get())
                    .as("RocketMQ's protocol")
                    .isNotEmpty();
            assertThat(mq.send(Message.to("order.paid").body("x")).partition().topic())
                    .isEqualTo("order.paid");
        }

        ada.text("DELETE", "users/shop/grants?kind=topic&pattern=order.*", "");
        assertThat(status(shop, "topics/order.paid/messages", "{\"body\": \"x\"}"))
                .isEqualTo(403);
    }

    private HttpApi asAda() throws Exception {
        String cookie = api.send("POST", "login", "{\"user\": \"ada\", \"password\": \"lovelace\"}")
                .headers()
                .firstValue("set-cookie")
                .orElseThrow();
        var request = api.request("POST", "tokens", "{\"user\": \"ada\"}")
                .header("Cookie", cookie.substring(0, cookie.indexOf(';')));
        String body =
                api.client().send(request.build(), BodyHandlers.ofString()).body();
        return new HttpApi(
                api.port(), new ObjectMapper().readTree(body).get("token").asText());
    }

    private static int status(HttpApi caller, String path, String json) {
        try {
            return caller.send("POST", path, json).statusCode();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aPutThatMayOnlyCreateDoesNotOverwrite() throws Exception {
        for (List<String> row : List.of(
                List.of("topics/a.b", "{\"partitions\": 1}", "{\"partitions\": 2}"),
                List.of("groups/a.b", "{\"retriesMax\": 1}", "{\"retriesMax\": 2}"),
                List.of(
                        "schedules/a",
                        "{\"every\": \"1h\", \"topic\": \"a\"}",
                        "{\"every\": \"2h\", \"topic\": \"a\"}"),
                List.of("alerts/rules/a", "{\"watch\": \"disk\"}", "{\"watch\": \"damage\"}"),
                List.of(
                        "alerts/channels/a",
                        "{\"kind\": \"webhook\", \"enabled\": false, \"url\": \"http://127.0.0.1:" + api.port()
                                + "/a\"}",
                        "{\"kind\": \"slack\"}"))) {
            assertThat(create(row.get(0), row.get(1))).as(row.get(0)).isEqualTo(200);
            JsonNode created = api.get(row.get(0));
            assertThat(create(row.get(0), row.get(2))).as(row.get(0)).isEqualTo(412);
            assertThat(api.get(row.get(0))).isEqualTo(created);
        }
    }

    private int create(String path, String json) throws Exception {
        return api.client()
                .send(
                        api.request("PUT", path, json)
                                .header("If-None-Match", "*")
                                .build(),
                        BodyHandlers.ofString())
                .statusCode();
    }
}
