package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.SecuredServer.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.admin.Page;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one team leaves behind neither stops another team, nor hides that team's problems and messages. */
class LeftBehindTest {
    private static final int PREPARED_FLAG = 4;

    @TempDir
    private static Path data;

    private static SecuredServer server;

    @BeforeAll
    static void startServer() throws IOException {
        server = new SecuredServer(data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void anOfflineMqttSessionHoldsOnlyTopicsThatItsUserMayReceiveAndOnlyForItself() throws Exception {
        try (Scene shop = team();
                Scene payroll = team()) {
            leaveSession(shop, "#");
            assertThat(queued().names()).doesNotContain(QueuedTopics.ALL, payroll.topic);
            long shopSinceMs = queued().sinceMsOf(shop.topic);

            server.clockAheadMs.addAndGet(3_600_000);
            leaveSession(payroll, payroll.topic);

            assertThat(queued().sinceMsOf(payroll.topic)).isGreaterThan(queued().sinceMsOf(shop.topic) + 3_000_000);
            assertThat(queued().sinceMsOf(shop.topic)).isEqualTo(shopSinceMs);
        }
    }

    @Test
    void anOfflineMqttSessionDoesNotHoldATopicThatIsDeniedBesideAWildcardGrant() throws Exception {
        try (var shop = new Scene(server, Scene.Right.DENIED)) {
            server.admin("PUT", "/topics/" + shop.topic + "-open", "{'partitions': 1}");
            shop.grantTested("topic", shop.topic + "*", "receive");
            shop.withdraw();
            try (var device = new MqttClient(server)) {
                device.connect(shop.user, shop.topic, true).subscribe("#").disconnect();
            }

            server.admin("POST", "/topics/" + shop.topic + "-open/messages", "queued");
            awaitHold(shop.topic + "-open");
            server.admin("PUT", "/topics/" + shop.topic + "_later", "{'partitions': 1}");
            awaitHold(shop.topic + "_later");

            assertThat(queued().includes(shop.topic)).isFalse();
            server.admin("DELETE", shop.userPath(), ""); // its grant can match the topics of later tests
        }
    }

    @Test
    void sessionsOnManyTopicsHoldTheirCommonPrefixAndNoOtherTopics() {
        QueuedTopics held = QueuedTopics.of(IntStream.range(0, 4 * QueuedTopics.NAMES_MAX)
                .boxed()
                .collect(Collectors.toMap(i -> "shop-" + i, i -> new QueuedTopics.Holder("device", i))));

        assertThat(held.names()).hasSizeLessThanOrEqualTo(QueuedTopics.NAMES_MAX);
        assertThat(IntStream.range(0, 4 * QueuedTopics.NAMES_MAX)).allMatch(i -> held.sinceMsOf("shop-" + i) <= i);
        assertThat(held.sinceMsOf("payroll")).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLaterHoldOnAllTopicsKeepsTheEarlierHoldOnOne() {
        QueuedTopics held = QueuedTopics.of(Map.of(
                "shop", new QueuedTopics.Holder("till", 1), QueuedTopics.ALL, new QueuedTopics.Holder("audit", 2)));

        assertThat(List.of(held.sinceMsOf("shop"), held.sinceMsOf("payroll"))).containsExactly(1L, 2L);
    }

    @Test
    @Tag("slow")
    void forgottenGroupsHideNeitherTheProblemNorTheTraceOfAnotherGroup() throws Exception {
        try (Scene shop = team();
                Scene payroll = team()) {
            server.admin("PUT", "/topics/" + shop.topic, "{'attributes': {'retention.time': 'consumed'}}");
            shop.publish("old");
            for (int i = 0; i < 210; i++) {
                server.admin("PUT", "/groups/forgotten" + i, "");
                reset("forgotten" + i, shop.topic, "earliest");
            }
            reset(shop.group, shop.topic, "latest");
            server.clockAheadMs.addAndGet(10_000);
            String id = shop.publish("new").path("id").asText();
            payroll.publish("new");
            reset(payroll.group, payroll.topic, "earliest");
            server.clockAheadMs.addAndGet(120_000);

            await().untilAsserted(() -> assertThat(
                            server.admin("GET", "/problems", "").toString())
                    .contains(payroll.group + " lags", "problems-omitted", "of the kind no-consumer")
                    .doesNotContain(shop.group + " lags"));
            assertThat(get(shop, "/problems").toString())
                    .contains(shop.group + " lags by 1 message", "a group that you may not view lags in " + shop.topic)
                    .doesNotContain("forgotten", payroll.group);
            String trace = "/topics/" + shop.topic + "/messages/" + id + "/trace";
            assertThat(server.admin("GET", trace, "").path("truncated").asBoolean())
                    .isTrue();
            assertThat(get(shop, trace).path("groups").findValuesAsText("group"))
                    .containsExactly(shop.group);

            assertThat(server.adminClient.admin().messages(shop.topic).trace(id))
                    .hasSize(211)
                    .doesNotHaveDuplicates();
            shop.grant("group", "forgotten1*", "receive");
            try (TernMQ client = server.client(shop.user)) {
                assertThat(client.admin().messages(shop.topic).trace(id)).hasSize(112);
            }
        }
    }

    @Test
    @Tag("slow")
    void undecidedTransactionsDoNotHideThoseOfAnotherTeam() throws Exception {
        try (Scene shop = team();
                Scene payroll = team()) {
            RemotingClient forgetful = shop.closeLater(new RemotingClient(server, shop.user));
            for (int i = 0; i < Page.LIMIT_MAX; i++) {
                prepare(forgetful, shop.topic, 80_000);
            }
            prepare(payroll.closeLater(new RemotingClient(server, payroll.user)), payroll.topic, 86_000);

            assertThat(server.admin("GET", "/transactions?limit=1", "")
                            .path("truncated")
                            .asBoolean())
                    .isTrue();
            JsonNode own = get(payroll, "/transactions?limit=1");
            assertThat(own.path("items")).hasSize(1);
            assertThat(own.path("truncated").asBoolean()).isFalse();
        }
    }

    @Test
    void theLeasesOfAnotherTopicDoNotHideThoseThatAUserMayView() throws Exception {
        try (Scene shop = team();
                Scene payroll = team()) {
            for (Scene sender : List.of(shop, shop, payroll)) {
                sender.publish("leased");
                reset(payroll.group, sender.topic, "earliest");
            }
            for (Scene sender : List.of(shop, shop, payroll)) {
                server.admin("POST", "/groups/" + payroll.group + "/take?count=1&wait=30s&topic=" + sender.topic, "");
                server.clockAheadMs.addAndGet(10);
            }

            assertThat(get(payroll, "/groups/" + payroll.group + "/in-flight?limit=1")
                            .findValuesAsText("topic"))
                    .containsExactly(payroll.topic);
        }
    }

    @Test
    @Tag("slow")
    void theListOfDelayedMessagesSaysThatItWasCutAndAllCanBePagedThrough() throws Exception {
        try (Scene shop = team()) {
            int count = Page.LIMIT_MAX + 1;
            IntStream.range(0, count)
                    .mapToObj(i -> server.adminClient.sendAsync(
                            Message.to(shop.topic).body("later").delay(Duration.ofDays(2))))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(get(shop, "/timed-messages?limit=1000").path("truncated").asBoolean())
                    .isTrue();
            Set<String> handles = new HashSet<>();
            String cursor = "";
            do {
                JsonNode page = get(shop, "/timed-messages/all?limit=600&cursor=" + cursor);
                handles.addAll(page.findValuesAsText("handle"));
                cursor = page.path("next").asText();
            } while (!cursor.isEmpty());
            assertThat(handles).hasSize(count);
            assertThat(server.adminClient.admin().delayed(shop.topic).all()).hasSize(count);

            var tern = new CommandRun();
            String list = "timer list " + shop.topic + " --timeout 60s --connect " + server.fixture.address()
                    + " --credentials " + data.resolve("admin.credentials");
            assertThat(tern.run(list.split(" ", -1))).isZero();
            assertThat(tern.err()).contains("there may be more; --all");
            assertThat(tern.run((list + " --all").split(" ", -1))).isZero();
            assertThat(tern.out().lines().filter(line -> line.contains(shop.topic)))
                    .hasSize(count);
            assertThat(tern.out()).containsOnlyOnce("TOPIC");
        }
    }

    @Test
    @Tag("soak")
    void theDelayedMessagesOfAnotherTeamDoNotShortenTheListOfTheNextOnes() {
        try (Scene shop = team();
                Scene payroll = team();
                TernMQ client = server.client(payroll.user)) {
            client.send(Message.to(payroll.topic).body("first").delay(Duration.ofDays(3)));
            for (int i = 0; i < 51; i++) {
                IntStream.range(0, 1_000)
                        .mapToObj(each -> server.adminClient.sendAsync(
                                Message.to(shop.topic).body("later").delay(Duration.ofDays(4))))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            client.send(Message.to(payroll.topic).body("third").delay(Duration.ofDays(6)));
            client.send(Message.to(payroll.topic).body("second").delay(Duration.ofDays(5)));

            assertThat(client.admin().delayed(payroll.topic).next(2))
                    .map(entry -> entry.message().text())
                    .containsExactly("first", "second");
        }
    }

    private static void prepare(RemotingClient client, String topic, int firstCheckSeconds) {
        var properties = Map.of(
                "TRAN_MSG",
                "true",
                "PGROUP",
                topic,
                "CHECK_IMMUNITY_TIME_IN_SECONDS",
                Integer.toString(firstCheckSeconds));
        assertThat(client.send(RequestCode.SEND_MESSAGE_V2, topic, PREPARED_FLAG, properties, "half"))
                .isZero();
    }

    private static void reset(String group, String topic, String to) {
        server.admin("POST", "/groups/" + group + "/reset", "{'topic': '%s', 'to': '%s'}".formatted(topic, to));
    }

    private static JsonNode get(Scene team, String path) throws Exception {
        var request = server.request("GET", path, "")
                .header(
                        "Authorization",
                        "Bearer " + team.newToken().path("token").asText());
        HttpResponse<String> response = server.userHttp.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    private static void leaveSession(Scene team, String filter) throws IOException {
        try (var device = new MqttClient(server)) {
            device.connect(team.user, team.topic, true).subscribe(filter).disconnect();
        }
        team.publish("queued");
        awaitHold(team.topic);
    }

    private static void awaitHold(String topic) {
        await().until(() -> {
            server.clockAheadMs.addAndGet(500);
            return queued().includes(topic);
        });
    }

    private static QueuedTopics queued() {
        return HomeRows.queuedTopics(server.fixture.state());
    }

    private static Scene team() {
        var team = new Scene(server, Scene.Right.GRANTED);
        team.grant("topic", team.topic, "send', 'receive', 'manage");
        team.grant("group", team.group, "receive");
        return team;
    }
}
