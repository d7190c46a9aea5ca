package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonObject;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that use the admin interface, across the ways a server can be set up. */
class AdminCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private ServerFixture server;
    private ServerCommands tern;

    private void start(String... settings) {
        server = ServerFixture.start(folder.resolve("data"), settings);
        tern = new ServerCommands(server.address());
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void alertsAreManagedThroughEitherPort(boolean byHttp) {
        start("http.enabled=" + byHttp);
        String way = byHttp
                ? " --http http://127.0.0.1:" + server.server().httpPorts().get(0)
                : " --connect " + server.address();

        assertThat(alert("rule behind --watch lag-seconds --above 60 --of billing* --lasting PT2M --json" + way))
                .isEqualTo(
                        "{\"name\":\"behind\",\"watch\":\"lag-seconds\",\"above\":60,\"of\":[\"billing*\"],\"except\":[],"
                                + "\"lasting\":\"2m\",\"repeat\":\"4h\",\"channels\":[],\"enabled\":true}\n");
        assertThat(alert("rules" + way))
                .containsPattern("behind +lag-seconds +60 +2m +4h +true")
                .containsPattern("damage +0 +0s");
        assertThat(alert("channel ops --kind webhook --url http://127.0.0.1:1/hook --off --json" + way))
                .contains("\"kind\":\"webhook\"", "\"hasSecret\":false", "\"enabled\":false")
                .doesNotContain("null");
        assertThat(alert("channels" + way)).contains("TOLD AT", "ops");
        String silence = JsonObject.read(alert("silence --lasting 2h --reason move --json" + way))
                .text("id", "");
        assertThat(alert("silences --json" + way)).contains(silence, "\"rule\":\"*\"", "\"reason\":\"move\"");
        assertThat(alert("delete silence " + silence + way)).isEqualTo("silence " + silence + " is deleted\n");
        assertThat(alert("delete rule no-consumer" + way)).isEqualTo("rule no-consumer is reset to its defaults\n");
        assertThat(alert("list --json" + way)).startsWith("[");

        assertThat(tern.alone(("alert delete channel nowhere" + way).split(" ")))
                .isEqualTo(ExitStatus.FAILED);
        assertThat(tern.err()).contains("nowhere");
        tern.succeed("audit");
        assertThat(tern.out()).containsSubsequence("alert rule set behind", "alert channel set ops");
    }

    private String alert(String words) {
        tern.succeedAlone(("alert " + words).split(" "));
        return tern.out();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void topicsGroupsTimersAndDeadLettersCoverAllShards(int shards) throws Exception {
        start(
                "server.shards=" + shards,
                "broker.port=" + NodePorts.find(1).get(0),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false");
        int count = 240;
        tern.succeed("topic create orders --queues 2");
        tern.succeed("topic list --json");
        assertThat(tern.out())
                .isEqualTo("[{\"topic\":\"orders\",\"queues\":" + 2 * shards + ",\"permission\":\"read-write\"}]\n");
        tern.succeed("pub orders --size 10 --count " + count);
        tern.succeed("topic describe orders --json");
        assertThat(tern.json().objects("queues").stream()
                        .map(queue -> queue.text("broker", ""))
                        .distinct())
                .hasSize(shards);

        failAll("billing", count);
        tern.succeed("dlq show billing --max 1000 --json");
        assertThat(tern.jsonLines())
                .hasSize(count)
                .allMatch(line -> line.text("failure", "").contains("no such account"));
        List<String> ids =
                tern.jsonLines().stream().map(line -> line.text("id", "")).toList();
        tern.succeed("dlq edit billing --id " + ids.get(count - 1) + " --body edited --key 42");
        tern.succeed("dlq redrive billing --id " + ids.get(1));
        tern.succeed("dlq redrive billing --all --rate 100000");
        assertThat(tern.out()).isEqualTo("redrove 238 dead letters of group billing (orders 238), 0 left\n");
        tern.succeed("list orders --max 1000 --json");
        assertThat(tern.bodies()).hasSize(2 * count).containsOnlyOnce("edited");
        assertThat(tern.out()).doesNotContain("FAILURE", "RETRY_TOPIC", "ORIGIN");
        tern.succeed("dlq purge billing --yes");
        assertThat(tern.out()).isEqualTo("purged 240 dead letters of group billing\n");

        tern.succeed("group reset billing --topic orders --to earliest --json");
        assertThat(tern.json().objects("queues")).hasSize(2 * shards);
        tern.succeed("group describe billing");
        assertThat(tern.out()).contains(" members, lag " + 2 * count + "\n");

        tern.succeed("pub orders --size 10 --count 6 --delay 1h --json");
        List<String> delayed =
                tern.jsonLines().stream().map(line -> line.text("id", "")).toList();
        tern.succeed("pub reminders --body later --delay 1h --json");
        String reminder = tern.json().text("id", "");
        tern.succeed("timer list reminders --all");
        assertThat(tern.out()).contains(reminder).doesNotContain(delayed);
        tern.succeed("timer cancel reminders " + reminder);
        tern.succeed("timer list reminders --all --json");
        assertThat(tern.out()).isEqualTo("[]\n");
        tern.succeed("timer list orders --all");
        assertThat(tern.out()).contains(delayed);
        delayed.forEach(id -> tern.succeed("timer move orders " + id + " --delay 2h"));
        tern.succeed("timer cancel orders " + String.join(" ", delayed));
        tern.succeed("timer list --json");
        assertThat(tern.out()).isEqualTo("[]\n");

        tern.succeed("audit --max 100");
        assertThat(tern.out())
                .containsSubsequence(
                        "topic set orders",
                        "dlq edit billing",
                        "dlq redrive billing",
                        "dlq purge billing",
                        "group reset billing",
                        "timer move",
                        "timer cancel");
    }

    @Test
    void aPauseIsShownUntilItEnds() throws Exception {
        start();
        tern.succeed("pub orders --body x");
        tern.succeed("group create billing");
        tern.succeed("group reset billing --topic orders --to earliest");

        tern.succeed("group pause billing");
        assertThat(tern.out()).isEqualTo("group billing is paused until it is resumed\n");
        tern.succeed("group list --json");
        assertThat(tern.out()).contains("\"paused\":\"yes\"");
        tern.succeed("group pause billing --for 2h");
        tern.succeed("group describe billing");
        assertThat(tern.out()).contains("paused until 2", "AGE");

        tern.succeed("group resume billing");
        tern.succeed("sub orders --group billing --count 1");
        tern.succeed("group resume billing");
        assertThat(tern.out()).contains("was not paused");
        tern.succeed("audit");
        assertThat(tern.out()).contains("group pause billing", "group resume billing");
    }

    @Test
    void aDryRunChangesNothingAndItsBoundsHold() throws Exception {
        start(
                "server.shards=2",
                "broker.port=" + NodePorts.find(1).get(0),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false");
        tern.succeed("topic create orders --partitions 3");
        tern.succeed("group create billing");
        tern.succeed("group reset billing --topic orders --to earliest");
        tern.succeed("pub orders --body x --count 6");
        tern.succeed("pub orders --body x --delay 1h");

        tern.succeed("topic set orders --retention 1h --dry-run");
        assertThat(tern.out()).contains("retention default -> 1h", "would delete 0 of 6 messages");
        tern.fail("topic set orders --retention soon --dry-run");
        tern.succeed("topic delete orders --dry-run");
        assertThat(tern.out()).contains("would be deleted with its 6 messages, 1 delayed messages");
        tern.succeed("group delete billing --dry-run");
        assertThat(tern.out()).contains("0=0,1=0,2=0", "would be deleted: 6 unconsumed messages");
        tern.succeed("group remove-topic billing orders --dry-run");
        tern.fail("group skip billing --topic orders --partition 1 --offset 99 --dry-run");
        tern.succeed("topic purge orders --dry-run --json");
        String before = tern.json().text("before", "");
        tern.succeed("group skip billing --topic orders --offset 0 --dry-run --partition " + before.charAt(0));
        tern.succeed("group reset billing --topic orders --to latest --dry-run --json");
        String offsets = tern.json().text("offsets", "");
        tern.succeed("pub orders --body later --count 4");

        tern.fail("topic delete orders --messages-max 7");
        tern.fail("group reset billing --topic orders --offsets " + offsets + ",3=0");
        tern.succeed("group reset billing --topic orders --offsets " + offsets);
        assertThat(tern.err())
                .contains("6 skipped", "to undo this: tern group reset billing --topic orders --offsets 0=0,1=0,2=0");
        tern.succeed("topic purge orders --yes --before " + before);
        assertThat(tern.out()).contains("purged 6 messages");
        tern.succeed("topic delete orders --messages-max 5");
        tern.succeed("audit --json");
        assertThat(tern.out()).contains("\"undo\":\"0=0,1=0,2=0\"", "\"purged\":\"6\"", "\"messages\":\"4\"");
    }

    @Test
    void aTopicIsRemovedFromAGroup() throws Exception {
        start();
        tern.succeed("pub orders --body x --count 3");
        tern.succeed("group create billing");
        tern.succeed("group reset billing --topic orders --to earliest");

        tern.succeed("group remove-topic billing orders");

        assertThat(tern.out()).contains("orders is removed from group billing, which had not consumed 3 messages");
        tern.fail("group remove-topic billing orders");
        assertThat(tern.err()).contains("topic: orders (expected: one that the group billing consumes)");
    }

    @Test
    void fairKeysAreSetListedMeasuredAndExported() throws Exception {
        start();
        tern.succeed("group create render");
        tern.fail("group set-key render acme --weight 2");
        assertThat(tern.err()).contains("expected: one with fair keys");
        tern.succeed("group set render --fair-by tenant --concurrency-per-key 1 --rate-per-key 1000");
        tern.succeed("group set-key render acme --weight 3 --rate 0.5 --consuming off");
        assertThat(tern.out()).contains("weight 1 -> 3, rate 1000 -> 0.5, consuming on -> off");
        tern.succeed("group set render --retries 3");
        var http = new HttpApi(server.server().httpPorts().get(0), "");
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.admin().putTopic("pages", 1);
            for (String tenant : List.of("acme", "acme", "\u001b[2J")) {
                mq.send(Message.to("pages").property("tenant", tenant));
            }
            assertThat(mq.receiver("render", "pages").open().receive(1, PATIENCE, PATIENCE))
                    .hasSize(1);
            tern.succeed("group keys render");
            assertThat(tern.out())
                    .containsPattern("acme +2 +0 +3 +1 +0.5 +off")
                    .doesNotContain("\u001b")
                    .hasLineCount(3);
            var scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + "/metrics"))
                    .build();
            assertThat(http.client()
                            .send(scrape, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .containsPattern("ternmq_fair_paused_lag_messages\\S+ 2")
                    .doesNotContain("acme");
        }
        String exported = http.text("GET", "definitions", "");
        tern.succeed("group set render --no-fair-keys");
        assertThat(tern.out()).contains("fair-by tenant -> none");
        http.text("POST", "definitions", exported);
        tern.succeed("group describe render");
        assertThat(tern.out()).contains("fair-by tenant, concurrency-per-key 1, rate-per-key 1000");
        tern.succeed("group set-key render acme --reset");
        assertThat(tern.out()).contains("weight 3 -> 1, rate 0.5 -> 1000");
    }

    @Test
    void aBlockedKeyIsListedAndItsMessageSkipped() {
        start();
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.send(Message.to("orders").orderingGroup("customer-7").body("poison"));
            mq.send(Message.to("orders").orderingGroup("customer-7").body("next"));
            Duration lease = Duration.ofMinutes(5);
            var receiver = mq.receiver("billing", "orders").ordered().open();
            var partition = receiver.receive(1, lease).get(0).message().partition();

            tern.succeed("group blocked billing");
            assertThat(tern.out())
                    .containsPattern("customer-7 +orders +" + partition.broker() + " +" + partition.id() + " +0 +1 +1");
            String skip =
                    "group skip billing --topic orders --broker " + partition.broker() + " --queue " + partition.id();
            tern.fail(skip + " --offset 7");
            tern.succeed(skip + " --offset 0");

            assertThat(receiver.receive(1, lease).get(0).message().text()).isEqualTo("next");
            tern.succeed("group blocked billing --json");
            assertThat(tern.out()).isEqualTo("[]\n");
        }
    }

    @Test
    void aCompressedDeadLetterIsRedrivenWhole() {
        start();
        String body = "large ".repeat(10_000);
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.send(Message.to("orders").body(body));
        }
        failAll("billing", 1);

        tern.succeed("dlq redrive billing --offset 0");

        tern.succeed("list orders --json");
        assertThat(tern.bodies()).containsExactly(body, body);
    }

    private void failAll(String group, int count) {
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.consumer(group)
                    .on("orders", order -> {
                        throw new IllegalStateException("no such account");
                    })
                    .retry(Retry.every(Duration.ofMillis(10)).attempts(1))
                    .start();
            await().atMost(PATIENCE).untilAsserted(() -> {
                tern.succeed("dlq list --json");
                assertThat(tern.out()).contains("\"deadLetters\":" + count + ",");
            });
        }
    }
}
