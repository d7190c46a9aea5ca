package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import java.io.IOException;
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
            page.sees(Producer.body(0));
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
            await().atMost(WAIT).ignoreExceptions().until(() -> deadLetterCount() > 1);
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
            await().atMost(WAIT).until(() -> deadLetterCount() == left);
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

    private void arriveMore() {
        int before = deadLetterCount();
        await().atMost(WAIT).until(() -> deadLetterCount() >= before + 10);
    }

    private int deadLetterCount() {
        return console.rest("GET", "groups/failer", "").get("deadLetters").asInt();
    }

    List<String> bodies() {
        List<String> bodies = new ArrayList<>();
        page.eval("[...document.querySelectorAll('td a.body')].map((cell) => cell.textContent)")
                .forEach(body -> bodies.add(body.asText()));
        return bodies;
    }
}
