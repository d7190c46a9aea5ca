package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TopicDescription;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for dead letters against a server in this process; each test has a topic and a group of its own. */
class DlqCommandsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ConnectionSettings SETTINGS =
            new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty());

    @TempDir
    private static Path folder;

    private static ServerFixture server;

    private final ServerCommands tern = new ServerCommands(server.address());

    @BeforeAll
    static void startServer() {
        server = ServerFixture.start(folder.resolve("data"));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void listsAndShowsDeadLettersWithWhereTheyCameFrom() {
        makeDeadLetters("shown", "g-shown", 3);
        tern.succeed("dlq list");
        assertThat(tern.out()).contains("GROUP", "DEAD LETTERS", "RESOLVED", "LEFT", "g-shown");
        tern.succeed("dlq list --json");
        assertThat(tern.out()).contains("{\"group\":\"g-shown\",\"deadLetters\":3,\"redriven\":0,\"left\":3}");
        tern.succeed("dlq show g-shown");
        assertThat(tern.out().lines())
                .hasSize(3)
                .allMatch(line -> line.startsWith("0/") && line.endsWith("  from=shown"));
        tern.succeed("dlq show g-shown --from-offset 1 --max 1 --json");
        assertThat(tern.json().text("body", "")).isEqualTo("m1");
        assertThat(tern.json().text("originTopic", "")).isEqualTo("shown");
        assertThat(tern.json().text("redriven", "")).isEqualTo("false");
    }

    @Test
    void redrivesAllToTheirTopicOnce() {
        makeDeadLetters("all", "g-all", 5);
        tern.succeed("dlq redrive g-all --all --rate 1000");
        assertThat(tern.out()).isEqualTo("redrove 5 dead letters of group g-all (all 5), 0 left\n");
        tern.succeed("sub all --group reader --from earliest --count 10 --json");
        assertThat(tern.bodies()).containsExactlyInAnyOrder("m0", "m1", "m2", "m3", "m4", "m0", "m1", "m2", "m3", "m4");
        assertThat(tern.jsonLines()).anySatisfy(line -> {
            assertThat(line.number("reconsumeTimes", -1)).isZero();
            assertThat(line.object("properties").text("REDRIVEN_FROM", "")).hasSize(32);
            assertThat(line.object("properties").text("RETRY_TOPIC", "none")).isEqualTo("none");
        });
        tern.succeed("dlq redrive g-all --all --json");
        assertThat(tern.json().number("redriven", -1)).isZero();
        makeDeadLetters("all", "g-all", 1);
        tern.succeed("dlq redrive g-all --all --json");
        assertThat(tern.json().number("redriven", -1)).isEqualTo(1);
        assertThat(tern.json().object("topics").number("all", 0)).isEqualTo(1);
        tern.succeed("dlq list --json");
        assertThat(tern.out()).contains("{\"group\":\"g-all\",\"deadLetters\":6,\"redriven\":6,\"left\":0}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leased", "ordered", "allocated"})
    void aRetryReachesOnlyItsGroupAndARedriveNamesTheOthers(String way) {
        String group = "billing-" + way;
        List<String> billed = new CopyOnWriteArrayList<>();
        List<String> mailed = new CopyOnWriteArrayList<>();
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.admin().putTopic(way, 2);
            ConsumerBuilder billing =
                    mq.consumer(group).retry(Retry.every(Duration.ofMillis(10)).attempts(1));
            switch (way) {
                case "ordered" -> billing.ordered();
                case "allocated" -> billing.allocate(AllocationStrategies.average());
                default -> billing.concurrency(1);
            }
            billing.on(way, order -> {
                        var _ = order.property("REDRIVEN_FROM").orElseThrow();
                        billed.add(order.topic() + " " + order.keys() + " " + order.attempt() + " " + order.text());
                    })
                    .start();
            mq.consumer("mailer-" + way)
                    .on(way, order -> mailed.add(order.text()))
                    .start();
            String id = mq.send(Message.to(way).key("42").body("first")).id();
            await().atMost(TIMEOUT).until(() -> deadLetterCount(mq, group) == 1 && mailed.size() == 1);

            tern.succeed("dlq retry " + group + " --all");
            assertThat(tern.out()).isEqualTo("retried 1 dead letters of group " + group + " (" + way + " 1), 0 left\n");
            assertThat(tern.err()).isEmpty();
            await().atMost(TIMEOUT).until(() -> billed.size() == 1);
            tern.succeed("dlq retry " + group + " --all --json");
            assertThat(tern.json().number("retried", -1)).isZero();
            tern.succeed("dlq edit " + group + " --retry --body edited --id " + id);
            await().atMost(TIMEOUT).until(() -> billed.size() == 2);
            assertThat(billed).containsExactly(way + " [42] 1 first", way + " [42] 1 edited");
            assertThat(mq.admin().topic(way).orElseThrow().messages()).isEqualTo(1);

            // a topic lists a new group after a moment
            await().atMost(TIMEOUT).until(() -> mq.admin().lags(way).containsKey("mailer-" + way));
            tern.succeed("dlq redrive " + group + " --offset 0 --json");
            assertThat(tern.err()).contains("also reaches the other groups of topic " + way + ": mailer-" + way);
            assertThat(tern.out()).contains("\"otherGroups\":[\"mailer-" + way + "\"]");
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(mailed).containsExactly("first", "first"));
        }
    }

    private static long deadLetterCount(TernMQ mq, String group) {
        return mq.admin()
                .topic(mq.admin().deadLetterTopic(group))
                .map(TopicDescription::messages)
                .orElse(0L);
    }

    @Test
    void retriedDeadLettersOfAnOrderingGroupAreDeliveredInOrder() {
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            for (String step : List.of("created", "paid", "shipped")) {
                mq.send(Message.to("steps").orderingGroup("order-7").body(step));
            }
            Subscription failing = mq.consumer("g-steps")
                    .ordered()
                    .retry(Retry.every(Duration.ofMillis(10)).attempts(1))
                    .on("steps", step -> {
                        throw new IllegalStateException("down");
                    })
                    .start();
            await().atMost(TIMEOUT).until(() -> deadLetterCount(mq, "g-steps") == 3);
            failing.close();
            tern.succeed("dlq retry g-steps --all --rate 1000");

            try (Receiver receiver = mq.receiver("g-steps", "steps").ordered().open()) {
                Lease created = receiver.receive(1, TIMEOUT, TIMEOUT).get(0);
                assertThat(created.message().text()).isEqualTo("created");
                assertThat(receiver.receive(3, TIMEOUT, Duration.ZERO)).isEmpty();
                created.ack();
                assertThat(receiver.receive(3, TIMEOUT, TIMEOUT))
                        .extracting(lease -> lease.message().text())
                        .containsExactly("paid", "shipped");
            }
        }
    }

    @Test
    void aRetryNeedsItsGroupAndItsTopic() {
        makeDeadLetters("lost", "g-lost", 1);
        makeDeadLetters("kept", "g-lost", 1);
        tern.succeed("topic delete lost");
        tern.fail("dlq retry g-lost --offset 0");
        assertThat(tern.err()).contains("not retried: topic 'lost' does not exist");
        tern.misuse("dlq edit g-lost --offset 1 --retry --to other");

        tern.succeed("group delete g-lost");
        tern.fail("dlq retry g-lost --offset 1");
        assertThat(tern.err()).contains("group: g-lost (expected: one that exists)");
        tern.succeed("dlq list --json");
        assertThat(tern.out()).contains("{\"group\":\"g-lost\",\"deadLetters\":2,\"redriven\":0,\"left\":2}");
    }

    @Test
    void redrivesChosenOnesAndLaterOnlyTheRest() {
        List<String> ids = makeDeadLetters("chosen", "g-chosen", 4);
        tern.succeed("dlq redrive g-chosen --offset 2 --id " + ids.get(1));
        assertThat(tern.out()).isEqualTo("redrove 2 dead letters of group g-chosen (chosen 2), 2 left\n");
        tern.succeed("dlq show g-chosen --left --json");
        assertThat(tern.bodies()).containsExactly("m0", "m3");
        tern.succeed("dlq show g-chosen");
        assertThat(tern.out().lines().filter(line -> line.endsWith("  resolved")))
                .hasSize(2);
        tern.succeed("dlq redrive g-chosen --all --json");
        assertThat(tern.json().number("redriven", -1)).isEqualTo(2);
        tern.succeed("sub chosen --group reader --from earliest --count 8 --json");
        assertThat(tern.bodies()).containsExactlyInAnyOrder("m0", "m1", "m2", "m3", "m0", "m1", "m2", "m3");
        tern.fail("sub chosen --group reader --count 1 --wait 1s");
        tern.fail("dlq redrive g-chosen --offset 4");
        assertThat(tern.err()).contains("no dead letter at offset 4 of group g-chosen (expected: 0..3)");
        tern.fail("dlq redrive g-chosen --id 00112233445566778899AABBCCDDEEFF");
        assertThat(tern.err()).contains("no dead letter with id");
    }

    @Test
    void aChosenOneIsSentAgainWhenItIsResolved() {
        makeDeadLetters("twice", "g-twice", 1);
        for (int i = 0; i < 2; i++) {
            tern.succeed("dlq redrive g-twice --offset 0");
            assertThat(tern.out()).isEqualTo("redrove 1 dead letters of group g-twice (twice 1), 0 left\n");
        }
        tern.succeed("list twice --json");
        assertThat(tern.bodies()).containsExactly("m0", "m0", "m0");
        tern.succeed("topic delete twice");
        tern.fail("dlq retry g-twice --offset 0");
        assertThat(tern.err()).contains("not retried: topic 'twice' does not exist");
    }

    @Test
    void pubSetsAPriorityAndAnId() {
        DatabaseCommandsTest.sendsWithAPriorityAndAnId(tern);
    }

    @Test
    void pubNamesADuplicateAndListAndTraceFindMessages() {
        DatabaseCommandsTest.namesADuplicateAndStoresARepairedDeadLetter(tern, "tern://" + server.address());
        DatabaseCommandsTest.searchesAndTraces(tern);
    }

    @Test
    void deadLetterOfADeletedTopicIsReportedAndKept() {
        makeDeadLetters("gone", "g-gone", 2);
        makeDeadLetters("stays", "g-gone", 1);
        tern.succeed("topic delete gone");
        tern.fail("dlq redrive g-gone --all");
        assertThat(tern.out()).isEqualTo("redrove 1 dead letters of group g-gone (stays 1), 2 left\n");
        assertThat(tern.err()).contains("offset 0  ", "offset 1  ", "not redriven: topic 'gone' does not exist");
        tern.succeed("topic create gone --queues 1");
        tern.fail("dlq redrive g-gone --all");
        assertThat(tern.err()).contains("its topic 'gone' was deleted");
        tern.succeed("dlq redrive g-gone --all --to gone --json");
        assertThat(tern.json().number("redriven", -1)).isEqualTo(2);
        assertThat(tern.json().number("left", -1)).isZero();
    }

    @Test
    void purgesForGoodAndForgetsWhatWasRedriven() {
        makeDeadLetters("purged", "g-purged", 3);
        tern.succeed("dlq redrive g-purged --offset 0 --offset 2");
        tern.misuse("dlq purge g-purged");
        assertThat(tern.err()).contains("purging the dead letters of group 'g-purged' needs a confirmation; add --yes");
        tern.succeed("dlq purge g-purged --yes --json");
        assertThat(tern.json().number("purged", -1)).isEqualTo(3);
        tern.succeed("dlq show g-purged");
        assertThat(tern.out()).isEmpty();
        makeDeadLetters("purged", "g-purged", 3);
        tern.succeed("dlq redrive g-purged --all --json");
        assertThat(tern.json().number("redriven", -1)).isEqualTo(3);
    }

    @Test
    void aDryRunChangesNothingAndItsPlanLeavesLaterDeadLettersAlone() {
        makeDeadLetters("planned", "g-planned", 2);
        tern.succeed("dlq discard g-planned --all --dry-run");
        assertThat(tern.out())
                .containsPattern("2 +planned +\\(none reported\\)")
                .contains("would discard 2 dead letters");
        tern.succeed("dlq retry g-planned --offset 1 --dry-run");
        assertThat(tern.out()).endsWith("would retry 1 dead letters of group g-planned\n");
        tern.succeed("dlq purge g-planned --dry-run --json");
        assertThat(tern.out()).contains("\"count\":2,\"left\":2");
        String plan = " --plan " + tern.json().text("plan", "");
        makeDeadLetters("planned", "g-planned", 1);

        tern.misuse("dlq discard g-planned --all" + plan);
        tern.succeed("dlq discard g-planned --all --yes" + plan);
        assertThat(tern.out()).isEqualTo("discarded 2 dead letters of group g-planned (planned 2), 1 left\n");
        tern.succeed("dlq purge g-planned --yes" + plan);
        assertThat(tern.out()).isEqualTo("purged 2 dead letters of group g-planned\n");
        tern.succeed("audit --json");
        assertThat(tern.out()).contains("\"action\":\"dlq discard\",\"subject\":\"g-planned\"");

        tern.succeed("topic delete %DLQ%g-planned");
        makeDeadLetters("planned", "g-planned", 3);
        tern.fail("dlq purge g-planned --yes" + plan);
        assertThat(tern.err()).contains("older than a purge");
    }

    @Test
    void aPurgeLeavesNoTopicOfADeletedGroup() {
        makeDeadLetters("ended", "g-ended", 1);
        tern.succeed("group delete g-ended");

        tern.succeed("dlq purge g-ended --yes");

        tern.fail("dlq show g-ended");
        assertThat(tern.err()).contains("group 'g-ended' has no dead letters");
    }

    @Test
    void aLineOfAnExportThatCannotBeSentIsNamedAndStopsNoOther() throws IOException {
        List<String> ids = makeDeadLetters("filed", "g-filed", 4);
        tern.succeed("dlq export g-filed");
        List<String> lines = tern.out().lines().toList();
        Path file = Files.write(
                folder.resolve("filed.jsonl"),
                List.of(
                        lines.get(3).replace("\"tag\":\"\"", "\"tag\":\"mended\""),
                        lines.get(2).replace("\"id\":\"" + ids.get(2), "\"id\":\"other"),
                        lines.get(1).replace("\"offsetId\":\"", "\"offsetId\":\"0"),
                        lines.get(0)));

        tern.fail("dlq redrive g-filed --file " + file);
        assertThat(tern.out()).isEqualTo("redrove 2 dead letters of group g-filed (filed 2), 2 left\n");
        assertThat(tern.err())
                .contains(
                        "line 2: id: 'other' (expected: its own", ids.get(1) + "  not redriven: the group has no such");
        tern.succeed("list filed --json");
        assertThat(tern.jsonLines())
                .filteredOn(line -> line.text("tag", "").equals("mended"))
                .extracting(line -> line.text("body", ""))
                .containsExactly("m3");

        tern.fail("dlq redrive g-filed --file " + file);
        assertThat(tern.err()).contains("skipped 2 dead letters that are resolved already");
        tern.fail("dlq redrive g-filed --to nowhere --dry-run --file " + file);
        assertThat(tern.err()).contains("topic 'nowhere' does not exist");
    }

    @Test
    void anEditThatWouldBeLostIsRejectedAndARepeatedLineIsSkipped() throws IOException {
        makeDeadLetters("rekeyed", "g-rekeyed", 1);
        tern.succeed("dlq export g-rekeyed");
        String line = tern.out();
        Path file = folder.resolve("rekeyed.jsonl");

        Files.writeString(file, line.replaceFirst("\"keys\":\"[^\"]*", "\"keys\":\"new"));
        tern.fail("dlq redrive g-rekeyed --file " + file);
        assertThat(tern.err()).contains("keys: 'new' (expected: the same in each of keyList, keys");

        Files.writeString(
                file,
                line.replaceFirst("\"keyList\":\\[[^]]*", "\"keyList\":[\"new\"")
                        .repeat(2));
        tern.succeed("dlq redrive g-rekeyed --file " + file);
        assertThat(tern.err()).contains("skipped 1 dead letters");
        tern.succeed("list rekeyed --key new --json");
        assertThat(tern.jsonLines()).hasSize(1);
    }

    @Test
    void recreatedDeadLetterTopicHasNoRedriveMarks() {
        makeDeadLetters("again", "g-again", 3);
        tern.succeed("dlq redrive g-again --all --rate 1000");
        tern.succeed("topic delete %DLQ%g-again");
        makeDeadLetters("again", "g-again", 4);
        tern.succeed("dlq list --json");
        assertThat(tern.out()).contains("{\"group\":\"g-again\",\"deadLetters\":4,\"redriven\":0,\"left\":4}");
        tern.succeed("dlq redrive g-again --all --rate 1000 --json");
        assertThat(tern.json().number("redriven", -1)).isEqualTo(4);
    }

    @Test
    void asksAPersonBeforeItPurges() {
        makeDeadLetters("asked", "g-asked", 1);
        assertThat(purgeWithAnswer("g-asked", "no\n")).isEqualTo(ExitStatus.FAILED);
        tern.succeed("dlq show g-asked");
        assertThat(purgeWithAnswer("g-asked", "yes\n")).isEqualTo(ExitStatus.OK);
        tern.succeed("dlq show g-asked");
        assertThat(tern.out()).isEmpty();
    }

    @Test
    void asksAPersonBeforeItDeletesATopic() {
        tern.succeed("topic create doomed");
        assertThat(runWithAnswer("topic", "delete", "doomed", "no\n")).isEqualTo(ExitStatus.FAILED);
        tern.succeed("topic describe doomed");
        assertThat(runWithAnswer("topic", "delete", "doomed", "yes\n")).isEqualTo(ExitStatus.OK);
        tern.fail("topic describe doomed");
    }

    private static int purgeWithAnswer(String group, String answer) {
        return runWithAnswer("dlq", "purge", group, answer);
    }

    private static int runWithAnswer(String area, String command, String name, String answer) {
        var in = new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8));
        var console = new Console(
                in,
                new PrintWriter(new StringWriter()),
                new PrintWriter(new StringWriter()),
                true,
                false,
                OutputReader.IMMEDIATE);
        return Main.run(List.of(area, command, name, "--connect", server.address()), console);
    }

    /** Sends messages m0, m1, … and hands each back as a consumer does that gives up. @return their ids */
    private List<String> makeDeadLetters(String topic, String group, int count) {
        List<String> ids = new ArrayList<>();
        HostPort address = HostPort.parse(server.address()).orElseThrow();
        try (var connections = new Connections(SETTINGS, SystemNanoClock.INSTANCE)) {
            ServerConnection broker = connections.to(address);
            String heartbeat = "{\"clientID\":\"test\",\"consumerDataSet\":[{\"groupName\":\"" + group + "\"}]}";
            Awaiting.get(new Call(RequestCode.HEART_BEAT, "join", TIMEOUT.toMillis())
                    .body(heartbeat.getBytes(StandardCharsets.UTF_8))
                    .expect(broker));
            for (int i = 0; i < count; i++) {
                tern.succeed("pub " + topic + " --json --body m" + i);
                ids.add(tern.json().text("id", ""));
                long position =
                        OffsetMessageId.decode(tern.json().text("offsetId", "")).position();
                Awaiting.get(new Call(RequestCode.CONSUMER_SEND_MSG_BACK, "give up", TIMEOUT.toMillis())
                        .field("group", group)
                        .field("offset", position)
                        .field("delayLevel", -1)
                        .field("originTopic", topic)
                        .expect(broker));
            }
        }
        return ids;
    }
}
