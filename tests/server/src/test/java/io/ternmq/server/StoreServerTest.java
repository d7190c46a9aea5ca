package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.settings.SettingException;
import io.ternmq.web.WebOptions;
import io.ternmq.web.WebServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Several servers over one database, as behind a load balancer, beside an application that uses the tables. */
@Tag("soak")
class StoreServerTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String ADA = "{\"user\":\"ada\",\"password\":\"a good one\"}";

    @TempDir
    private Path folder;

    private DatabaseServers servers;
    private StoreServer first;
    private StoreServer second;
    private HttpApi a;
    private HttpApi b;

    private void start(DatabaseServer database) throws IOException {
        servers = new DatabaseServers(database, folder);
        first = servers.start();
        second = servers.start();
        a = DatabaseServers.api(first, "");
        b = DatabaseServers.api(second, "");
    }

    @AfterEach
    void stop() {
        if (servers != null) {
            servers.close();
        }
    }

    @ParameterizedTest
    @MethodSource("io.ternmq.server.DatabaseServers#kinds")
    void anyServerSettlesTheLeasesOfAnother(DatabaseKind kind) throws Exception {
        start(DatabaseServer.shared(kind));
        a.text("PUT", "topics/orders", "{\"partitions\":1}");
        a.text("PUT", "groups/billing", "{\"retriesMax\":1}");
        a.text("POST", "topics/orders/messages/batch", "{\"messages\":[{\"body\":\"good\"},{\"body\":\"bad\"}]}");
        JsonNode taken = take(a, "count=2&lease=1h");
        String good = "leases/"
                + b.json("POST", lease(taken, 0) + "/extend?lease=2h", "")
                        .get("lease")
                        .asText();
        a.text("POST", lease(taken, 0) + "/acknowledge", "");
        assertThat(a.send("POST", good + "/give-back", "").statusCode()).isEqualTo(409);
        b.text("POST", lease(taken, 1) + "/give-back?delay=0s", "");

        JsonNode again = take(a, "count=2");
        assertThat(again.findValuesAsText("body")).containsExactly("bad");
        servers.stop(first);
        b.text("POST", lease(again, 0) + "/give-back", "");
        assertThat(b.get("groups/billing/dead-letters").findValuesAsText("body"))
                .containsExactly("bad");
        b.text("POST", "topics/orders/messages", "{\"body\":\"last\"}");
        JsonNode last = take(b, "count=9");
        assertThat(last.findValuesAsText("body")).containsExactly("last");
        b.text("POST", lease(last, 0) + "/acknowledge", "");
        await().atMost(PATIENCE)
                .until(() -> b.get("groups/billing").get("lagMessages").asInt() == 0);

        b.text("POST", "groups/billing/reset", "{\"topic\":\"orders\",\"to\":\"earliest\"}");
        JsonNode replayed = take(b, "count=1");
        assertThat(replayed.findValuesAsText("body")).containsExactly("good");
        b.text("POST", lease(replayed, 0) + "/acknowledge", "");
        String forged = lease(replayed, 0).replaceFirst("\\.", "A.");
        assertThat(b.send("POST", forged + "/acknowledge", "").statusCode()).isEqualTo(400);
    }

    @Test
    void aReceiveWithoutAWaitFindsWhatIsStored() throws Exception {
        startOne();
        a.text("PUT", "topics/orders", "{\"partitions\":2}");
        for (String wait : List.of("&wait=30s", "", "&wait=1ms", "&wait=10ms", "")) {
            a.text("POST", "topics/orders/messages", "{\"body\":\"order\"}");
            String take = "groups/billing/take?topic=orders&lease=1h" + wait;

            assertThat(a.json("POST", take, "").findValuesAsText("body"))
                    .as(take)
                    .containsExactly("order");
            assertThat(a.json("POST", "groups/billing/take?topic=orders", "").get("items"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("io.ternmq.server.DatabaseServers#kinds")
    void aPythonScriptConsumesWhatAnApplicationSends(DatabaseKind kind) throws Exception {
        start(DatabaseServer.shared(kind));
        try (TernMQ application = TernMQ.open(servers.url())) {
            for (int i = 0; i < 20; i++) {
                application.send(Message.to("orders").key("k" + i).body("order " + i));
            }
        }
        String page = Files.readString(Path.of("..", "..", "docs", "operate", "databases.md"));
        String script =
                page.split("```python\n", 2)[1].split("```", 2)[0].replace("localhost:8080", "127.0.0.1:" + a.port());
        Path output = folder.resolve("output");
        Process python = new ProcessBuilder(Programs.assumeInstalled("python3"), "-u", "-c", script)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(Files.readAllLines(output))
                            .hasSize(20)
                            .doesNotHaveDuplicates()
                            .allMatch(line -> line.matches("order \\d+")));
            await().atMost(PATIENCE)
                    .until(() -> b.get("groups/billing").get("lagMessages").asInt() == 0);
        } finally {
            python.destroy();
        }
        assertThat(b.text("GET", "/metrics", "")).contains("rocketmq_consumer_lag_messages", "jvm_memory_used_bytes");
        try (TernMQ application = TernMQ.open(servers.url())) {
            application.send(Message.to("orders").delay(Duration.ofHours(1)));
            application.admin().deleteTopic("orders");
        }
        assertThat(List.of(a, b))
                .allSatisfy(server -> assertThat(server.text("GET", "/metrics", ""))
                        .containsPattern("ternmq_discarded_messages_total\\S*\"topic-deleted\"\\S* 1(\\.0)?\n"));
        assertThat(b.text("GET", "settings", "")).contains("store.url").doesNotContain("?user=", "&user=");
    }

    @Test
    void usersApplyOnEveryServerAndRightsAreCheckedAtDelivery() throws Exception {
        start(DatabaseServer.shared(DatabaseKind.POSTGRESQL));
        for (String topic : List.of("orders", "secret")) {
            a.text("PUT", "topics/" + topic, "{\"partitions\":1}");
        }
        a.text("PUT", "users/ada", "{\"role\":\"admin\",\"password\":\"a good one\"}");
        await().atMost(PATIENCE).until(() -> b.send("GET", "topics", "").statusCode() == 401);
        HttpApi admin = b.logIn("ada", "a good one");
        admin.text("PUT", "users/shop", """
                {"grants": [{"kind": "topic", "pattern": "orders", "rights": ["receive"]},
                            {"kind": "group", "pattern": "billing", "rights": ["receive"]}]}""");
        HttpApi shop = DatabaseServers.api(
                first,
                admin.json("POST", "tokens", "{\"user\":\"shop\",\"label\":\"t\"}")
                        .get("token")
                        .asText());
        first.backend().evaluateAlerts(); // which reads the users now

        assertThat(shop.get("topics?all").findValuesAsText("name")).containsExactly("orders");
        shop.get("topics/orders/messages");
        for (String denied : List.of(
                "GET topics/secret",
                "GET topics/secret/messages",
                "GET topics/TERN_AUDIT/messages",
                "GET groups/other",
                "GET groups/other/dead-letters",
                "GET audit",
                "GET users",
                "GET alerts",
                "PUT topics/orders",
                "DELETE groups/billing",
                "POST topics/orders/messages",
                "POST groups/billing/take?topic=secret",
                "POST groups/other/take?topic=orders")) {
            String[] request = denied.split(" ", 2);
            assertThat(shop.send(request[0], request[1], "").statusCode())
                    .as(denied)
                    .isEqualTo(403);
        }
        assertThat(admin.send("POST", "topics/TERN_AUDIT/messages", "{\"body\":\"\"}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(admin.text("GET", "topics/TERN_AUDIT", "")).contains("retention.time", "retention.size");
        assertThat(admin.send("DELETE", "users/ada", "").body()).contains("at least one administrator");

        var waiting = shop.client()
                .sendAsync(
                        shop.request("POST", "groups/billing/take?topic=orders&wait=60s", "")
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> admin.send("GET", "groups/billing", "").body().contains("\"members\":1"));
        admin.text("PUT", "users/shop", "{\"grants\":[]}");
        admin.text("POST", "topics/orders/messages", "{\"body\":\"confidential\"}");
        assertThat(waiting.get().statusCode()).isEqualTo(403);
        HttpApi adminOfFirst = DatabaseServers.api(first, admin.token());
        assertThat(take(adminOfFirst, "count=1").findValuesAsText("attempt")).containsExactly("1");
        assertThat(adminOfFirst.get("audit?text=shop").findValuesAsText("action"))
                .contains("user put", "token create", "group delete");
    }

    @Test
    void aDeadLetterNeedsTheRightOnItsOriginalTopic() throws Exception {
        startOne();
        a.text("PUT", "groups/billing", "{\"retriesMax\":0}");
        for (String topic : List.of("salaries", "orders")) {
            a.text("PUT", "topics/" + topic, "{\"partitions\":1}");
            a.text("POST", "topics/" + topic + "/messages?key=k", "{\"body\":\"one of the " + topic + "\"}");
            String lease = a.json("POST", "groups/billing/take?wait=30s&topic=" + topic, "")
                    .findPath("lease")
                    .asText();
            a.text("POST", "leases/" + lease + "/give-back", "");
            await().atMost(PATIENCE)
                    .until(() -> a.send("GET", "groups/billing/dead-letters", "")
                            .body()
                            .contains("one of the " + topic));
        }
        String hidden = a.get("groups/billing/dead-letters?text=salaries")
                .findPath("id")
                .asText();
        a.text("PUT", "users/ada", "{\"role\":\"admin\",\"password\":\"a good one\"}");
        HttpApi admin = a.logIn("ada", "a good one");
        admin.text("PUT", "users/shop", """
                {"grants": [{"kind": "topic", "pattern": "orders", "rights": ["receive"]},
                            {"kind": "group", "pattern": "*", "rights": ["receive"]}]}""");
        HttpApi shop = DatabaseServers.api(
                first,
                admin.json("POST", "tokens", "{\"user\":\"shop\"}").get("token").asText());

        String messages = "topics/%25DLQ%25billing/messages";
        for (String list : List.of(
                messages,
                messages + "?limit=1",
                messages + "?key=k",
                "groups/billing/dead-letters",
                "dead-letters/messages?group=billing")) {
            assertThat(shop.text("GET", list, ""))
                    .as(list)
                    .contains("one of the orders")
                    .doesNotContain("salaries");
        }
        for (String one : List.of(messages + "/" + hidden, "groups/billing/dead-letters/" + hidden)) {
            assertThat(admin.text("GET", one, "")).contains("salaries");
            assertThat(shop.send("GET", one, "").statusCode()).isEqualTo(404);
        }
        assertThat(shop.send("POST", "groups/web/take?wait=30s&topic=%25DLQ%25billing", "")
                        .statusCode())
                .isEqualTo(403);
    }

    private void startOne() throws IOException {
        servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder);
        first = servers.start();
        a = DatabaseServers.api(first, "");
    }

    private static void assertRejected(HttpResponse<String> response, int status, String detail) {
        assertThat(response.body()).contains(detail);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    @Test
    void rejectsOversizedPropertiesAndGrowthBeyondTheCatalogLimits() throws Exception {
        startOne();
        assertRejected(a.send("POST", "topics/orders/messages", withProperties(50_000)), 413, "at most 8192");
        a.text("POST", "topics/orders/messages", withProperties(2_000));
        assertThat(take(a, "count=1").findValuesAsText("p1999")).containsExactly("v");

        DatabaseServer.executeAt(
                servers.url(),
                "INSERT INTO tern_grp (name, attempts) SELECT 'g' || n, 1 FROM generate_series(1, 9998) n");
        a.text("PUT", "groups/last", "{}");
        assertRejected(a.send("PUT", "groups/more", "{}"), 400, "at most 10000;");
        assertRejected(a.send("POST", "groups/more/take?topic=orders", ""), 400, "at most 10000;");
        a.text("PUT", "groups/billing", "{\"retriesMax\":1}");

        DatabaseServer.executeAt(servers.url(), "INSERT INTO tern_topic (name, partitions) VALUES ('wide', 1)");
        DatabaseServer.executeAt(
                servers.url(),
                "INSERT INTO tern_part (topic, no, log, first, earlier) SELECT id, n, 0, 0, ''"
                        + " FROM tern_topic, generate_series(0, 99999) n WHERE name = 'wide'");
        assertRejected(a.send("PUT", "topics/more", "{}"), 400, "at most 100000;");
        assertRejected(a.send("PUT", "topics/orders", "{\"partitions\":99}"), 400, "at most 100000;");
        assertRejected(a.send("POST", "topics/more/messages", "{\"body\":\"\"}"), 400, "at most 100000;");
        a.text("PUT", "topics/orders", "{}");
        a.text("POST", "topics/orders/messages", "{\"body\":\"\"}");
        try (TernMQ application = TernMQ.open(servers.url())) {
            application.send(Message.to("more").body("from an application"));
        }
        assertThat(a.get("topics/more/messages").findValuesAsText("body")).containsExactly("from an application");
    }

    private static String withProperties(int count) {
        return IntStream.range(0, count)
                .mapToObj(n -> "\"p" + n + "\":\"v\"")
                .collect(Collectors.joining(",", "{\"body\":\"\",\"properties\":{", "}}"));
    }

    @Test
    void rejectsWritesToInternalTopicsAndAccessToRepliesByWildcard() throws Exception {
        startOne();
        String replies = "topics/%25REPLY%25";
        DatabaseServer.executeAt(servers.url(), "INSERT INTO tern_topic (name, partitions) VALUES ('%REPLY%', 1)");
        DatabaseServer.executeAt(
                servers.url(),
                "INSERT INTO tern_part (topic, no, log, first, earlier) SELECT id, 0, 0, 0, ''"
                        + " FROM tern_topic WHERE name = '%REPLY%'");
        a.text("PUT", "groups/billing", "{\"retriesMax\":0}");
        String id = a.json("POST", "topics/orders/messages", "{\"body\":\"\"}")
                .findValuesAsText("id")
                .get(0);
        a.text("POST", lease(take(a, "count=1"), 0) + "/give-back", "");
        for (String topic : List.of("TERN_AUDIT", "%REPLY%")) {
            String target = "{\"topic\":\"" + topic + "\"";
            for (String path : List.of(
                    "topics/orders/messages/" + id + "/resend", "groups/billing/dead-letters/" + id + "/redrive")) {
                assertRejected(a.send("POST", path, target + "}"), 403, "not internal");
            }
            assertRejected(a.send("PUT", "schedules/tick", target + ",\"every\":\"1h\"}"), 403, "not internal");
        }
        assertRejected(a.send("POST", replies + "/messages", "{\"body\":\"\"}"), 403, "not internal");
        assertRejected(a.send("POST", "groups/billing/take?topic=%25REPLY%25", ""), 403, "not internal");

        a.text("PUT", "users/ada", "{\"role\":\"admin\",\"password\":\"a good one\"}");
        HttpApi admin = a.logIn("ada", "a good one");
        admin.text("PUT", "users/shop", """
                {"grants": [{"kind": "topic", "pattern": "*", "rights": ["send", "receive", "manage"]}]}""");
        HttpApi shop = DatabaseServers.api(
                first,
                admin.json("POST", "tokens", "{\"user\":\"shop\",\"label\":\"t\"}")
                        .get("token")
                        .asText());
        shop.get("topics/orders/messages");
        assertRejected(shop.send("GET", replies + "/messages", ""), 403, "may not");
        assertRejected(shop.send("PUT", replies, "{\"partitions\":2}"), 403, "may not");
        assertRejected(shop.send("DELETE", replies, ""), 403, "may not");
    }

    @Test
    void aUsersLoginHoldsOnEveryServerButOnlyATokenMakesAnOwner() throws Exception {
        start(DatabaseServer.shared(DatabaseKind.POSTGRESQL));
        String token = "the token of this console";
        try (TernMQ application = TernMQ.open(servers.url());
                WebServer console = WebServer.start(
                        new WebOptions("127.0.0.1", 0, folder, Set.of(), "test", token),
                        EngineMQ.engineOf(application))) {
            HttpApi guarded = new HttpApi(console.port(), "");
            assertThat(status(guarded, cookie(a, "{\"name\":\"anybody\"}"))).isEqualTo(401);
            assertThat(status(guarded, cookie(guarded, "{\"token\":\"" + token + "\"}")))
                    .isEqualTo(200);

            a.text("PUT", "users/ada", "{\"role\":\"admin\",\"password\":\"a good one\"}");
            await().atMost(PATIENCE).until(() -> b.send("GET", "topics", "").statusCode() == 401);
            String ada = cookie(a, ADA);
            assertThat(status(b, ada)).isEqualTo(200);
            await().atMost(PATIENCE).until(() -> status(guarded, ada) == 200);

            new HttpApi(console.port(), token).text("PUT", "users/ada", "{\"password\":\"a better one\"}");
            await().atMost(PATIENCE).until(() -> status(b, ada) == 401);
        }
    }

    @Test
    void joinedSendsAreNeverListedAsDelayed() throws Exception {
        servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder);
        try (TernMQ application = TernMQ.open(servers.url());
                Connection connection = DriverManager.getConnection(servers.url())) {
            application.send(Message.to("orders").body("later").delay(Duration.ofHours(1)));
            connection.setAutoCommit(false);
            FutureTask<Boolean> sending = new FutureTask<>(() -> {
                for (int i = 0; i < 500; i++) {
                    application.joining(connection).send(Message.to("orders").body("now"));
                    connection.commit();
                }
                return true;
            });
            new Thread(sending).start();
            TimerAdmin timers = EngineMQ.engineOf(application).serverAdmin().timers();
            do {
                assertThat(timers.next("", "", 10).messages()).hasSize(1);
                assertThat(timers.counts()).containsEntry("orders", 1L);
            } while (!sending.isDone());
            assertThat(sending.get()).isTrue();
        }
    }

    private static String cookie(HttpApi api, String login) throws Exception {
        return api.send("POST", "login", login)
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow()
                .split(";", 2)[0];
    }

    private static int status(HttpApi api, String cookie) throws Exception {
        HttpRequest request =
                api.request("GET", "topics", "").header("Cookie", cookie).build();
        return api.client()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    /** Returns a token of the administrator. */
    @Test
    void anAlertIsNotifiedOnceHoweverManyServersRun() throws Exception {
        start(DatabaseServer.shared(DatabaseKind.POSTGRESQL));
        List<String> notified = new CopyOnWriteArrayList<>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            notified.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
        try {
            first.backend().evaluateAlerts(); // takes the lease
            b.text(
                    "PUT",
                    "alerts/channels/hook",
                    "{\"kind\":\"webhook\",\"url\":\"http://127.0.0.1:"
                            + webhook.getAddress().getPort() + "/\"}");
            b.text("PUT", "alerts/rules/behind", "{\"watch\":\"lag-messages\",\"above\":0,\"lasting\":\"0s\"}");
            fallBehind("billing");
            await().atMost(PATIENCE).until(() -> {
                second.backend().evaluateAlerts();
                first.backend().evaluateAlerts();
                return !notified.isEmpty() && b.text("GET", "alerts", "").contains("billing");
            });

            servers.stop(first);
            fallBehind("mailer");
            await().atMost(PATIENCE).until(() -> {
                second.backend().evaluateAlerts();
                return notified.toString().contains("mailer");
            });
            assertThat(notified)
                    .hasSize(2)
                    .as("the second one also lists the alert that still fires, but does not count it as new")
                    .allMatch(text -> text.contains(": 1 alert\""));
        } finally {
            webhook.stop(0);
        }
    }

    private void fallBehind(String group) throws Exception {
        b.text("POST", "topics/orders/messages", "{\"body\":\"\"}");
        b.text("PUT", "groups/" + group, "{}");
        b.text("POST", "groups/" + group + "/reset", "{\"topic\":\"orders\",\"to\":\"earliest\"}");
    }

    @Test
    void invalidConfigurationPreventsStartup() throws IOException {
        servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder);
        assertThatThrownBy(() -> servers.start("flush.mode=async"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("flush.mode: 'async'");
        assertThatThrownBy(() -> servers.start("store.settings=prefx=a"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("'prefx'");
        servers.start();
        DatabaseServer.executeAt(
                servers.url(),
                "INSERT INTO tern_entry (space, name, value, version) VALUES ('server', 'accounts', '{\"cut', 1)");
        assertThatThrownBy(servers::start).hasMessageContaining("server/accounts: corrupt");
    }

    @Test
    void anOutageOfTheDatabaseIsReportedAndHealsByItself() throws Exception {
        try (DatabaseServer database = DatabaseServer.durable(DatabaseKind.POSTGRESQL)) {
            start(database);
            a.text("POST", "topics/orders/messages", "{\"body\":\"\"}");
            String lease = lease(take(a, "lease=1h"), 0);
            database.kill();
            for (String path :
                    List.of("topics/orders/messages", "groups/billing/take?topic=orders", lease + "/acknowledge")) {
                assertThat(a.send("POST", path, "").statusCode()).as(path).isEqualTo(503);
            }
            await().atMost(PATIENCE)
                    .until(() -> a.send("GET", "/health/ready", "").statusCode() == 503);
            database.start();
            await().atMost(PATIENCE)
                    .until(() -> a.send("GET", "/health/ready", "").statusCode() == 200);
            b.text("POST", lease + "/acknowledge", "");
            b.text("POST", "topics/orders/messages", "{\"body\":\"after\"}");
            assertThat(take(a, "count=9").findValuesAsText("body")).containsExactly("after");
            await().atMost(PATIENCE)
                    .until(() -> !a.get("history?figure=lag").get("items").isEmpty());
            servers.stop(first);
            servers.stop(second);
        }
    }

    private static JsonNode take(HttpApi api, String query) throws Exception {
        return api.json("POST", "groups/billing/take?topic=orders&wait=30s&" + query, "")
                .get("items");
    }

    private static String lease(JsonNode taken, int index) {
        return "leases/" + taken.get(index).get("lease").asText();
    }
}
