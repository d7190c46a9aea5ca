package io.ternmq.tests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** While a producer is running, lists have no gaps, and no action does more than its dialog said. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FlowScenarios {
    static final Duration WAIT = Duration.ofMinutes(1);

    private Browser browser;
    Console console;
    TernMQ mq;
    Page page;

    abstract Console.Setup setup();

    @BeforeAll
    void open(@TempDir Path folder) throws IOException {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
        console = Console.start(setup(), folder.resolve("data"));
        mq = console.connect();
        page = browser.open(1280, 900);
    }

    @AfterAll
    void close() {
        if (browser != null) {
            browser.close();
        }
        if (mq != null) {
            console.disconnect(mq);
        }
        if (console != null) {
            console.close();
        }
    }

    @AfterEach
    void theBrowserLoggedNoError() {
        List<String> complaints = List.copyOf(page.complaints());
        page.leave();
        assertThat(complaints).isEmpty();
    }

    @Test
    void liveContinuesWhereTheListEndedAndObeysItsFilter() {
        mq.admin().putTopic("ticks", 4);
        try (var producer = new Producer(mq, "ticks")) {
            page.go(console.page("topics/ticks"));
            page.sees("{\"n\":"); // the first message may already have left the page
            producer.sendsMore();
            page.click("Live");
            producer.sendsMore();
            page.eval("location.reload()");
            producer.sendsMore();
            page.sees("Stored at");
            producer.sendsMore();
            int count = producer.stop();

            await().atMost(WAIT).untilAsserted(() -> {
                List<String> bodies = bodies();
                assertThat(bodies)
                        .hasSizeGreaterThanOrEqualTo(Math.min(count, 50))
                        .containsExactlyInAnyOrderElementsOf(IntStream.range(count - bodies.size(), count)
                                .mapToObj(Producer::body)
                                .toList());
            });
        }

        try (var producer = new Producer(mq, "ticks")) {
            page.choose("Search by", "JSON field");
            page.fill("JSON field", "n=3");
            await().atMost(WAIT).until(() -> bodies().equals(Collections.nCopies(2, Producer.body(3))));
            producer.sendsMore();
            mq.send(Message.to("ticks").body("{\"n\":3,\"late\":1}"));
            page.sees("late");
            assertThat(bodies()).hasSize(3);
        }
    }

    @Test
    void liveSaysWhenItIsBehind() {
        mq.send(Message.to("bursts").body("before"));
        page.go(console.page("topics/bursts?live=1"));
        page.sees("before");

        for (int i = 0; i < 4; i++) {
            mq.send(Collections.nCopies(1_000, Message.to("bursts").body("burst")));
        }
        page.sees("Live is behind.");
        mq.send(Message.to("bursts").body("after"));
        page.click("Jump to the newest");

        page.sees("after");
        page.seesNoMore("Live is behind.");
    }

    @Test
    void aPurgeDeletesOnlyWhatItsDialogCounted() {
        mq.admin().putTopic("purged", 4);
        try (var producer = new Producer(mq, "purged")) {
            page.go(console.page("topics/purged?order=oldest"));
            page.sees(Producer.body(0));
            page.click("Purge");
            int confirmed = page.number("Delete (\\d+) messages");
            producer.sendsMore();
            page.fill("Type purged to confirm", "purged");
            page.click("Delete " + confirmed + " messages");

            page.sees("Purged " + confirmed + " messages");
            page.seesNoMore(Producer.body(0));
            int left = producer.stop() - confirmed;
            assertThat(mq.admin().topic("purged").orElseThrow().messages()).isEqualTo(left);
        }
    }

    @Test
    void aSkipPassesOnlyWhatItsPreviewCounted() {
        mq.admin().putTopic("skipped", 4);
        try (var producer = new Producer(mq, "skipped")) {
            try (var receiver =
                    mq.receiver("skipper", "skipped").startAt(StartAt.EARLIEST).open()) {
                receiver.receive(1, WAIT, WAIT).getFirst().ack();
            }
            page.go(console.page("groups/skipper"));
            page.sees("Messages in"); // a row that loads later would move the button
            page.click("Latest");
            int confirmed = page.number("Skip (\\d+) messages");
            producer.sendsMore();
            page.click("Skip " + confirmed + " messages");

            page.sees("Skipped " + confirmed + " messages");
            int left = producer.stop() - confirmed - 1;
            assertThat(mq.admin().lag("skipper", "skipped").messages()).isEqualTo(left);
        }
    }

    @Test
    void deadLettersAreResolvedAndPurgedWithinTheirFilterAndTheirCount() {
        mq.admin().putTopic("failing", 4);
        var consumer = mq.consumer("failer")
                .startAt(StartAt.EARLIEST)
                .retry(Retry.every(Duration.ofMillis(10)).attempts(1))
                .on("failing", message -> {
                    throw new IllegalStateException(message.text().endsWith("0}") ? "timed out" : "malformed");
                })
                .start();
        try (consumer;
                var producer = new Producer(mq, "failing")) {
            await().atMost(WAIT).ignoreExceptions().until(() -> deadLetterCount("failer") > 1);
            page.go(console.page("dead-letters?group=failer&error=malformed"));
            page.sees("Show only these");
            page.click("Discard all");
            int discarded = page.number("Discard (\\d+) dead letter");
            arriveMore();
            page.click("Discard " + discarded + " message");
            page.sees(discarded + " of " + discarded + " resolved");
            assertThat(console.rest("GET", "groups/failer/dead-letters?limit=1000", "")
                            .get("items"))
                    .filteredOn(dead -> dead.get("redriven").asBoolean())
                    .hasSize(discarded)
                    .allMatch(dead -> dead.get("reason").asText().endsWith("malformed"));
            assertThat(page.text()).doesNotContain("Purge");

            page.go(console.page("dead-letters?group=failer"));
            page.click("Purge");
            int purged = page.number("Delete (\\d+) messages");
            arriveMore();
            page.fill("Type failer to confirm", "failer");
            page.click("Delete " + purged + " messages");

            page.sees("Deleted " + purged + " messages");
            int left = producer.stop() - purged;
            await().atMost(WAIT).until(() -> deadLetterCount("failer") == left);
            consumer.close();

            page.eval("location.reload()");
            page.click("Retry all (" + left + ")");
            page.click("Retry " + left + " messages");
            page.sees(left + " of " + left + " resolved");
            page.go(console.page("groups/failer"));
            page.sees("Messages in"); // a row that loads later would move the button
            page.click("Latest");
            page.sees("failer will skip " + left + " messages");
            page.click("Skip " + left + " messages");
            page.sees("Skipped " + left + " messages");
            page.sees("It has no lag.");

            page.go(console.page("changes?text=FAILER"));
            page.sees("purged=" + purged);
            assertThat(page.text()).contains("resolved=", "skipped=" + left);
        }
    }

    @Test
    void aDelayedMessageIsReadWholeAndNotRescheduledIntoThePast() {
        mq.admin().putTopic("reminders", 2);
        String id = mq.send(Message.to("reminders")
                        .property("region", "north")
                        .delay(Duration.ofHours(1))
                        .body("please pay " + "x".repeat(5_000) + " at once"))
                .id();
        page.go(console.page("timed?topic=reminders"));

        page.click("please pay");
        page.sees("x at once");
        assertThat(dialogText()).contains(id, "region", "north").doesNotContain("Offset");
        page.click("Reschedule");
        deliverAt("2020-01-01T12:00");
        page.click("Reschedule");
        page.sees("Deliver at: 2020-01-01 12:00 (expected: a time in the future");
        String handle = console.rest("GET", "timed-messages?topic=reminders", "")
                .findValue("handle")
                .asText();
        assertThat(console.rejection(
                        "POST",
                        "timed-messages/" + URLEncoder.encode(handle, UTF_8) + "/move",
                        "{\"deliverAt\": \"2020-01-01T12:00:00Z\"}"))
                .contains("deliverAt: 2020-01-01T12:00:00Z");

        deliverAt("");
        page.click("Reschedule");
        page.sees("Delivered");
        try (var receiver =
                mq.receiver("reminder", "reminders").startAt(StartAt.EARLIEST).open()) {
            assertThat(receiver.receive(1, WAIT, WAIT).getFirst().message().properties())
                    .containsOnlyKeys("region");
        }
    }

    private void deliverAt(String localTime) {
        page.sees("Leave empty to deliver now");
        page.eval("{ const field = document.querySelector('dialog [name=deliverAt]'); field.value = "
                + Page.quoted(localTime) + "; field.dispatchEvent(new Event('input')); }");
    }

    private String dialogText() {
        return page.eval("document.querySelector('dialog[open]')?.innerText ?? ''")
                .asText();
    }

    @Test
    void aCopyKeepsItsSendersPropertiesAndCreatesNoDeletedTopic() {
        // A database queue rejects the names that RocketMQ reserves.
        List<String> names =
                setup().isDatabase() ? List.of("TERN_ORDER", "kind") : List.of("CORRELATION_ID", "MSG_TYPE");
        String message = """
                {"body": "original", "properties": {"%s": "c-7", "%s": "order"}}""".formatted(names.get(0), names.get(1));
        String id = console.rest("POST", "topics/copied/messages", message)
                .get("id")
                .asText();
        page.go(console.page("topics/copied"));
        page.clickInRow("original");
        page.click("Edit and resend");
        page.click("Send");
        page.sees("Stored in partition");
        console.rest("POST", "topics/copied/messages/" + id + "/resend", "{}");

        JsonNode copies = console.rest("GET", "topics/copied/messages", "");
        assertThat(copies.findValuesAsText(names.get(0))).containsExactly("c-7", "c-7", "c-7");
        assertThat(copies.findValuesAsText(names.get(1))).containsExactly("order", "order", "order");

        page.click("Send message");
        page.sees("Send to copied");
        page.eval("history.back()");
        page.seesNoMore("Send to copied");

        page.click("Send message");
        page.sees("Send to copied");
        mq.admin().deleteTopic("copied");
        page.click("Send");
        await().atMost(WAIT)
                .until(() -> page.eval("document.querySelector('dialog .problem')?.innerText")
                        .asText()
                        .contains("copied"));
        assertThat(mq.admin().topic("copied")).isEmpty();
        wasRejected(404);
    }

    @Test
    void namesAndValuesThatCannotBeMeantAreRejected() {
        page.go(console.page("groups"));
        page.click("Create group");
        page.fill("Name", "spaced ");
        page.click("Create");
        page.sees("no space at its start or end");
        page.go(console.page("alerts?tab=silences"));
        page.click("Create silence");
        page.fill("Rule", "no-such-rule");
        page.click("Silence");
        page.sees("rule: no-such-rule");
        wasRejected(400);

        assertThat(console.rejection("POST", "topics", "{\"name\": \"..\"}")).contains("name: '..'");
        assertThat(console.rejection("PUT", "alerts/rules/full", "{\"watch\": \"disk\", \"above\": 150}"))
                .contains("above: 150");
        assertThat(console.rejection("PUT", "alerts/rules/full", "{\"watch\": \"disk\", \"of\": [\"billing\"]}"))
                .contains("of: billing");
        String channel = "{\"name\": \"moved\", \"kind\": \"webhook\", \"enabled\": false, \"url\": \"http://127.0.0.1:"
                + console.port() + "/";
        console.rest("PUT", "alerts/channels/moved", channel + "old\", \"secret\": \"s3cret\"}");
        assertThat(console.rejection(
                        "POST", "definitions/apply?preview=true", "{\"alertChannels\": [" + channel + "new\"}]}"))
                .contains("secret: missing");
        console.rest("DELETE", "alerts/channels/moved", "");
    }

    @Test
    void deadLettersAreSelectedByTheirExactErrorAndCountedAsTheyAre() {
        mq.admin().putTopic("charges", 2);
        mq.send(List.of(Message.to("charges").key("c0").body("timeout after charging")));
        for (int i = 1; i <= 4; i++) {
            mq.send(Message.to("charges").key("c" + i).body("timeout"));
        }
        try (var _ = mq.consumer("charger")
                .startAt(StartAt.EARLIEST)
                .retry(Retry.every(Duration.ofMillis(10)).attempts(1))
                .on("charges", message -> {
                    throw new IllegalStateException(message.text());
                })
                .start()) {
            await().atMost(WAIT).ignoreExceptions().until(() -> deadLetterCount("charger") == 5);
        }
        page.go(console.page("dead-letters?group=charger"));
        page.click("Show only these");
        page.sees("Retry all (4)");
        page.seesNoMore("after charging");

        page.clickInRow("c1");
        page.click("Edit and retry");
        page.click("Retry");
        page.sees("charger · 4 unresolved");
        page.sees("Resolved\nyes");
        page.click("Edit and retry");
        page.sees("1 is resolved already, and will be sent again.");
        page.click("Cancel");

        List.of("c1", "c2", "c3", "c4").forEach(key -> page.tick("Select " + key));
        page.eval(
                "[...document.querySelectorAll('.selection button')].find((one) => one.innerText === 'Discard').click()");
        page.sees("1 more is resolved already.");
        page.click("Discard 3 messages");
        page.sees("3 of 3 resolved");
        page.go(console.page("groups/charger"));
        page.sees("1 dead letter to resolve");

        assertThat(console.rest("GET", "groups/charger/dead-letters?left=true&limit=2", "")
                        .findValuesAsText("key"))
                .containsExactly("c0");
        page.go(console.page("dead-letters?group=charger&left=true"));
        page.sees("after charging");
        page.seesNoMore("Searching…");
        assertThat(page.text()).doesNotContain("The search is paused");
    }

    @Test
    void aGroupIsPausedAndResumedAndGetsNoForecastMeanwhile() {
        mq.admin().putTopic("halted", 2);
        mq.send(Collections.nCopies(3, Message.to("halted").body("x")));
        try (var receiver =
                mq.receiver("halter", "halted").startAt(StartAt.EARLIEST).open()) {
            receiver.receive(1, WAIT, WAIT).getFirst().ack();
        }
        page.go(console.page("groups/halter"));

        page.click("Pause for…");
        page.fill("Duration", "2h");
        page.click("Pause");
        page.sees("paused until ");
        page.sees("Not while it is paused.");
        assertThat(page.text()).doesNotContain("paused.until-ms", "Start a consumer");
        page.click("Resume");
        page.sees("Resumed halter");
        page.seesNoMore("paused until ");
        page.click("Pause");
        page.sees("Resume\n");

        page.go(console.page("changes?text=group+pause"));
        page.sees("duration ms=7200000");
    }

    @Test
    void liveDropsWhatAPurgeOrADeletionHasTaken() {
        mq.admin().putTopic("fleeting", 1);
        mq.send(Message.to("fleeting").body("purged"));
        page.go(console.page("topics/fleeting?live=1"));
        await().atMost(WAIT).until(() -> bodies().equals(List.of("purged")));

        mq.admin().purgeTopic("fleeting");
        page.sees("The topic is empty");
        mq.send(Message.to("fleeting").body("deleted"));
        await().atMost(WAIT).until(() -> bodies().equals(List.of("deleted")));

        mq.admin().deleteTopic("fleeting");
        mq.admin().putTopic("fleeting", 1);
        console.rest("POST", "topics/fleeting/messages", "{\"body\": \"new\"}");
        await().atMost(WAIT).until(() -> bodies().equals(List.of("new")));
        page.complaints().removeIf(complaint -> complaint.contains("status of 404")); // while there was no topic
    }

    @Test
    void aSearchFinishesByItselfAndEveryPartitionWithMessagesCanBeChosen() {
        mq.admin().putTopic("haystack", 3);
        for (int first = 0; first < 40_000; first += 5_000) {
            mq.send(IntStream.range(first, first + 5_000)
                    .mapToObj(n -> Message.to("haystack").body(Producer.body(n)))
                    .toList());
        }
        page.go(console.page("topics/haystack?by=field&q=n%3D7"));
        await().atMost(WAIT).until(() -> bodies().equals(List.of(Producer.body(7))));
        page.seesNoMore("Searching…");
        assertThat(bodies()).containsExactly(Producer.body(7));
        assertThat(page.eval(
                                "performance.getEntriesByType('resource').filter(({ name }) => name.includes('field=')).length")
                        .asInt())
                .isBetween(1, 10);
        assertThat(console.rest("GET", "topics/haystack/messages?field=n%3D7", "")
                        .path("unexamined")
                        .asInt())
                .isBetween(1, 39_999);

        for (String id : List.of("+", "export")) {
            page.go(console.page("topics/haystack?by=field&q=n%3D39999"));
            page.sees(Producer.body(39_999));
            page.go(console.page("topics/haystack?by=id&q=" + id));
            page.sees("Message not found");
        }

        mq.admin().putTopic("shrunk", 3);
        for (int i = 0; i < 30; i++) {
            mq.send(Message.to("shrunk").key("k" + i).body("x"));
        }
        console.rest("PUT", "topics/shrunk", "{\"totalPartitions\": 2}");
        page.go(console.page("topics/shrunk"));
        page.sees("k29");
        page.choose("Partition", "2");
        await().atMost(WAIT).until(() -> !bodies().isEmpty() && bodies().size() < 30);
        assertThat(page.text()).contains("2 : 0");
    }

    void wasRejected(int status) {
        await().atMost(WAIT).until(() -> !page.complaints().isEmpty());
        assertThat(page.complaints()).allMatch(complaint -> complaint.contains("status of " + status));
        page.leave();
    }

    private void arriveMore() {
        int before = deadLetterCount("failer");
        await().atMost(WAIT).until(() -> deadLetterCount("failer") >= before + 10);
    }

    private int deadLetterCount(String group) {
        return console.rest("GET", "groups/" + group, "").get("deadLetters").asInt();
    }

    List<String> bodies() {
        List<String> bodies = new ArrayList<>();
        page.eval("[...document.querySelectorAll('td a.body')].map((cell) => cell.textContent)")
                .forEach(body -> bodies.add(body.asText()));
        return bodies;
    }
}
