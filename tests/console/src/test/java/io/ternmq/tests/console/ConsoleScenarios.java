package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A browser does on each page what people come for, while the programs of a shop use the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleScenarios {
    private static final String AXE = "/META-INF/resources/webjars/axe-core/4.6.3/axe.min.js";
    static final int WAIT_S_MAX = 120;

    /** What is wrong for people without a mouse, or who cannot see. */
    private static final String CHECK = """
            axe.run({ resultTypes: ['violations'] }).then((found) => found.violations.map((one) =>
              one.id + ': ' + one.nodes.map((node) => node.html).join(' ')))""";

    /** Numbers, links and buttons that are hidden, or beyond the right edge. */
    private static final String OFF_SCREEN = """
            [...document.querySelectorAll('html, td:not(:empty), main button, .menu a, .tabs a, .figure')]
              .filter((element) => element.getClientRects().length === 0
                || element.getBoundingClientRect().right > innerWidth
                || (element.matches('html') && element.scrollWidth > innerWidth))
              .map((element) => element.outerHTML.slice(0, 200))""";

    private static final String CUT_OFF_PIXELS =
            "((list) => list.scrollWidth - list.clientWidth)(document.querySelector('.list .scroll'))";

    private static final String SIDE_BY_SIDE =
            "[...document.querySelectorAll('.split')].some((split) => getComputedStyle(split).gridTemplateColumns.includes(' '))";

    private Path folder;
    Console console;
    private Shop shop;
    private Browser browser;

    Page page;

    abstract Console.Setup setup();

    @BeforeAll
    void open(@TempDir Path temporary) throws IOException, InterruptedException {
        folder = temporary;
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
        console = Console.start(setup(), folder.resolve("data"));
        shop = new Shop(console);
        shop.stopBilling();
        shop.sell(60);
        shop.failToMail();
        shop.remindLater(3);
    }

    @AfterAll
    void close() {
        if (browser != null) {
            browser.close();
        }
        if (shop != null) {
            shop.close();
        }
        if (console != null) {
            console.close();
        }
    }

    @BeforeEach
    void look() {
        page = browser.open(1280, 900);
    }

    @AfterEach
    void theBrowserLoggedNoError() {
        assertThat(page.complaints()).isEmpty();
        page.close();
    }

    @Test
    void theOverviewSaysWhatNeedsAttentionAndLeadsThere() {
        page.go(console.page(""));
        page.sees("mailer has 7 dead letters.");
        page.sees("Last error: ");
        page.click("View dead letters");
        page.sees("order-88106");
    }

    @Test
    void aTopicIsMadeAndDeletedOnceItsNameIsTyped() {
        page.go(console.page("topics"));
        page.click("Create topic");
        page.fill("Name", "returns");
        page.click("Create");
        page.sees("The topic is empty");
        page.click("Delete");
        page.fill("Type returns to confirm", "returns");
        page.click("Delete 0 messages");
        page.sees("Deleted returns");
        assertThat(shop.mq().admin().topic("returns")).isEmpty();
    }

    @Test
    void aTopicGetsItsOwnRetentionAndIsPurged() {
        shop.mq().send(Message.to("clicks").body("x".repeat(200_000)));
        page.go(console.page(""));
        page.sees("Indexes and checkpoints");
        page.sees("Largest topics");
        page.go(console.page("topics/clicks?tab=settings"));
        page.click("Retention");
        page.choose("Keep messages", "For a time");
        page.fill("Retention time", "90d");
        page.fill("Size limit per partition", "10g");
        page.click("Save");
        page.sees("90d, and 10g per partition");
        page.click("Purge");
        page.fill("Type clicks to confirm", "clicks");
        page.click("Delete 1 message");
        page.sees("Purged 1 message");
        assertThat(shop.mq().admin().topic("clicks").orElseThrow().messages()).isZero();
        shop.mq().admin().deleteTopic("clicks");
    }

    @Test
    void aMessageIsSentFoundAndShownAsText() {
        String trap = "<img src=x onerror=alert(1)> {{ 7*6 }}";
        page.go(console.page("topics/payments"));
        page.click("Send message");
        page.fill("Body", trap);
        page.fill("Key", "trap");
        page.click("Send");
        page.sees("Stored in partition");
        page.fill("Body contains", "onerror");
        page.sees(trap);
        page.go(console.page("topics/payments?by=key&q=trap"));
        page.clickInRow("trap");
        page.sees("Edit and resend");
        assertThat(page.eval("document.querySelector('pre').textContent").asText())
                .isEqualTo(trap);
        assertThat(page.eval("document.querySelectorAll('main img').length").asInt())
                .isZero();
    }

    @Test
    void skippingMessagesShowsTheirCountFirst() {
        long waiting = shop.mq().admin().lag("billing", "orders").messages();
        page.go(console.page("groups/billing"));
        page.sees("no consumers");
        page.settles(); // a card that loads later would move the button
        page.click("Latest");
        page.sees("billing will skip " + waiting + " messages");
        page.click("Skip " + waiting + " messages");
        page.sees("Skipped " + waiting + " messages");
        assertThat(shop.mq().admin().lag("billing", "orders").messages()).isZero();
    }

    @Test
    void aBlockedKeyIsListedAndItsMessageSkipped() {
        shop.mq().send(Message.to("accounts").orderingGroup("account-7").body("poison"));
        shop.mq().send(Message.to("accounts").orderingGroup("account-7").body("next"));
        Duration lease = Duration.ofMinutes(5);
        Duration wait = Duration.ofSeconds(WAIT_S_MAX);
        try (var receiver = shop.mq().receiver("teller", "accounts").ordered().open()) {
            assertThat(receiver.receive(1, lease, wait)).hasSize(1);
            // A database counts a message as waiting once a receive has passed over it.
            assertThat(receiver.receive(1, lease, Duration.ofSeconds(1))).isEmpty();
            page.go(console.page("groups/teller"));
            page.sees("Blocked keys");
            page.sees("account-7");
            page.settles(); // a card that loads later would move the button
            page.click("Skip");
            page.click("Skip 1 message");
            page.sees("Skipped 1 message");
            assertThat(receiver.receive(1, lease, wait).get(0).message().text()).isEqualTo("next");
            page.leave();
        }
        shop.mq().admin().deleteGroup("teller");
        shop.mq().admin().deleteTopic("accounts");
    }

    @Test
    void anOrderedListenersFailingKeyIsAnIssueAndItsDeadLetterNamesItsTopicAndKey() {
        shop.mq().send(Message.to("ledger").orderingGroup("account-9").body("poison"));
        shop.mq().send(Message.to("ledger").orderingGroup("account-9").body("next"));
        var isHopeless = new AtomicBoolean();
        var consumer = shop.mq()
                .consumer("bookkeeper")
                .ordered()
                .startAt(StartAt.EARLIEST)
                .retry(Retry.every(Duration.ofSeconds(1)).attempts(1_000).deadLetterOn(IllegalArgumentException.class))
                .on("ledger", entry -> {
                    if (entry.text().equals("poison")) {
                        throw isHopeless.get()
                                ? new IllegalArgumentException("no such account")
                                : new IllegalStateException("the ledger is closed");
                    }
                })
                .start();
        try (consumer) {
            page.go(console.page(""));
            page.sees("bookkeeper is blocked at the key account-9 of ledger.");
            page.sees("Last error: the ledger is closed");
            page.go(console.page("groups/bookkeeper"));
            page.sees("Blocked keys");
            page.sees("if the consumer asks for it");
            page.sees("16, unless the consumer sets its own");

            isHopeless.set(true);
            page.go(console.page("dead-letters?group=bookkeeper"));
            page.sees("no such account");
            assertThat(page.eval("document.querySelector('tbody tr').innerText").asText())
                    .contains("ledger", "account-9");
            page.leave();
        }
        shop.mq().admin().deadLetters("bookkeeper").purge();
        shop.mq().admin().deleteGroup("bookkeeper");
        shop.mq().admin().deleteTopic("ledger");
    }

    @Test
    void aMessageIsFoundByTheOrderingKeyThatItsRowShows() {
        shop.mq().send(Message.to("tabs").orderingGroup("O'Neill").body("two teas"));
        shop.mq().send(Message.to("tabs").orderingGroup("O").body("one coffee"));
        page.go(console.page("topics/tabs?by=key&q=O%27Neill"));
        page.click("Search by ordering key");
        page.sees("two teas");
        page.seesNoMore("one coffee");
        page.leave();
        shop.mq().admin().deleteTopic("tabs");
    }

    @Test
    void aSearchByKeyLeadsToTheMatchesBeyondItsPage() {
        shop.mq().send(Message.to("visits").key("regular").body("first visit"));
        shop.mq()
                .send(Collections.nCopies(
                        60, Message.to("visits").key("regular").body("later visit")));
        page.go(console.page("topics/visits?by=key&q=regular"));
        page.click("List all, oldest first");
        page.sees("first visit");
        page.leave();
        shop.mq().admin().deleteTopic("visits");
    }

    @Test
    void aMessageIsFoundByAJsonFieldAndOpenedByItsBody() {
        for (String customer : List.of("4", "42", "420")) {
            shop.mq()
                    .send(Message.to("carts")
                            .body("{\"customer\": {\"id\": " + customer + "}, \"total\": 42, \"note\": \""
                                    + "long ".repeat(200) + "end\"}"));
        }
        page.go(console.page("topics/carts"));
        page.sees("420");
        assertThat(page.eval(
                                "document.querySelector('td.text').offsetWidth / document.querySelector('main').offsetWidth")
                        .asDouble())
                .isGreaterThan(0.5);

        page.choose("Search by", "JSON field");
        page.fill("JSON field", "customer.id=42");
        page.press("Enter");
        page.seesNoMore("420");
        page.click("{\"customer\": {\"id\": 42}");
        page.sees("long end");
        assertThat(page.eval("document.querySelectorAll('.list tbody tr').length")
                        .asInt())
                .isOne();
        page.leave();
        shop.mq().admin().deleteTopic("carts");
    }

    @Test
    void aDeadLetterIsMendedAndSentAgain() throws InterruptedException {
        BlockingQueue<String> mails = new LinkedBlockingQueue<>();
        shop.mq().consumer("watcher").on("mail", mail -> mails.add(mail.text())).start();
        await().atMost(Duration.ofSeconds(WAIT_S_MAX)).until(() -> !mails.isEmpty());
        page.go(console.page("dead-letters?group=mailer"));
        page.tick("Select order-88105");
        page.sees("1 selected");
        page.clickInRow("order-88105");
        page.click("Edit and redrive");
        page.sees("Other groups: watcher.");
        page.fill("Body", "{\"to\":\"right@example.com\"}");
        page.click("Redrive");
        page.sees("Sent to mail");
        await().atMost(Duration.ofSeconds(WAIT_S_MAX))
                .until(() -> "{\"to\":\"right@example.com\"}".equals(mails.poll(1, TimeUnit.SECONDS)));
    }

    @Test
    void retriedDeadLettersLeaveTheBadge(@TempDir Path other) throws Exception {
        try (Console own = Console.start(setup(), other)) {
            try (Shop programs = new Shop(own)) {
                programs.failToMail();
            }
            page.go(own.page("dead-letters"));
            String badge = "document.querySelector('.menu a[href=\"#/dead-letters\"] .count')?.innerText ?? 'none'";
            await().atMost(Duration.ofSeconds(WAIT_S_MAX))
                    .until(() -> page.eval(badge).asText().equals("7"));
            page.sees("Unresolved, by error");
            page.fill("Key", "order-88105");
            page.sees("Retry all (1)");
            page.click("Discard all");
            page.click("Discard 1 message");
            page.sees("1 of 1 resolved");
            page.go(own.page("dead-letters"));
            page.click("Retry all (6)");
            page.sees("Only mailer will receive the messages.");
            page.click("Retry 6 messages");
            page.sees("6 of 6 resolved");
            await().atMost(Duration.ofSeconds(WAIT_S_MAX))
                    .until(() -> page.eval(badge).asText().equals("none"));
            page.go(own.page("topics/mail?by=key&q=order-88103"));
            page.clickInRow("order-88103");
            page.click("Trace");
            page.sees("Attempt 3 failed");
            assertThat(page.text()).doesNotContain("Moved to the dead-letter queue", "Attempt 1 failed");
            page.leave();
        }
    }

    @Test
    void deadLettersWithLongNamesFitIn1280Pixels(@TempDir Path other) throws Exception {
        try (Console own = Console.start(setup(), other)) {
            try (Shop programs = new Shop(own)) {
                programs.failToMail();
                programs.mq().send(Message.to("invoices").body("without a key"));
                try (Receiver receiver = programs.mq()
                        .receiver("invoice-reconciliation-service", "invoices")
                        .open()) {
                    receiver.receive(1, Duration.ofMinutes(1)).get(0).deadLetter();
                }
            }
            page.go(own.page("dead-letters"));
            page.sees("order-88103");
            page.sees("not reported");
            assertThat(page.eval(CUT_OFF_PIXELS).asInt()).isZero();

            page.clickInRow("order-88103");
            page.sees("Last consumer");
            assertThat(page.eval(CUT_OFF_PIXELS).asInt()).isZero();
            page.leave();
        }
    }

    @Test
    void namesAreShownUnescapedAndAreNotCreatedTwice() {
        shop.mq().send(Message.to("order.created").key("order 42").body("dotted"));
        page.go(console.page("topics/order.created?by=key&q=order+42"));
        page.clickInRow("order 42");
        page.sees("dotted");
        for (String outcome : List.of("Created shop.billing", "this name is already in use")) {
            page.go(console.page("groups"));
            page.click("Create group");
            page.fill("Name", "shop.billing");
            page.click("Create");
            page.sees(outcome);
        }
        assertThat(page.complaints()).singleElement().asString().contains("412");
        page.complaints().clear();
        page.press("Escape");

        shop.mq().receiver("TERN_INTERNAL", "order.created").open().close();
        page.tick("Show system groups");
        page.sees("TERN_INTERNAL");
        page.tick("Show system groups");
        page.seesNoMore("TERN_INTERNAL");
        page.sees("shop.billing");
        assertThat(page.text()).doesNotContain("%2E");
    }

    @Test
    void anExportOpensInASpreadsheetAsText() throws IOException {
        shop.mq().admin().putTopic("formulas", 1);
        shop.mq().send(Message.to("formulas").key("=1+1").body("=HYPERLINK(\"http://x\")\n\"quoted\""));
        page.downloadTo(folder);
        page.go(console.page("topics/formulas"));
        page.sees("HYPERLINK");
        page.click("Export");
        page.choose("Format", "CSV, for spreadsheets");
        page.click("Export");
        Path file = folder.resolve("formulas.csv");
        await().atMost(Duration.ofSeconds(WAIT_S_MAX)).until(() -> Files.exists(file) && Files.size(file) > 0);
        assertThat(Files.readString(file))
                .contains(",'=1+1,")
                .contains("\"'=HYPERLINK(\"\"http://x\"\")\n\"\"quoted\"\"\"")
                .doesNotContainPattern("(^|,)\"?=");
    }

    @Test
    void aListFilteredByKeyIsExportedWithItsNumbersUnchanged() throws IOException {
        shop.mq().admin().putTopic("prices", 1);
        shop.mq().send(Message.to("prices").key("wanted").body("{\"total\": 12345678.90}"));
        shop.mq().send(Message.to("prices").key("other").body("wanted"));
        page.downloadTo(folder);
        page.go(console.page("topics/prices?by=key&q=wanted"));
        page.clickInRow("wanted");
        page.sees("Edit and resend");
        assertThat(page.eval("document.querySelector('pre').textContent").asText())
                .contains("12345678.90");
        page.click("Export");
        page.choose("Format", "JSON Lines, for programs");
        page.click("Export");
        Path file = folder.resolve("prices.jsonl");
        await().atMost(Duration.ofSeconds(WAIT_S_MAX)).until(() -> Files.exists(file) && Files.size(file) > 0);
        assertThat(Files.readAllLines(file)).singleElement().asString().contains("{\\\"total\\\": 12345678.90}");
    }

    @Test
    void importedDefinitionsKeepTheirNumbers() {
        page.go(console.page("settings"));
        page.click("Import");
        page.fill(
                "Exported definitions",
                "{\"schedules\":[{\"name\":\"fee\",\"topic\":\"mail\",\"every\":\"24h\",\"paused\":true,\"body\":[10.10]}]}");
        page.click("Show the changes");
        page.click("Import 1 change");
        page.sees("Imported");
        page.go(console.page("schedules?at=fee"));
        page.sees("[10.10]");
        page.click("Create schedule");
        page.sees("Cron expression");
        page.settles();
        assertThat(page.text()).doesNotContain("false");
    }

    @Test
    void aMessageIsFollowedToTheGroupThatFailedOnIt() {
        page.go(console.page("topics/mail?by=key&q=order-88103"));
        page.clickInRow("order-88103");
        page.click("Trace");
        page.sees("Attempt 3 failed");
        page.sees("connection refused by smtp.internal:587");
        page.sees("Moved to the dead-letter queue");
    }

    @Test
    void othersShowTheTokenOnceAndAreNotedByName(@TempDir Path other) throws IOException {
        // A cluster that other machines can reach would also need a secret for its nodes.
        Console.Setup setup = setup() == Console.Setup.CLUSTER ? Console.Setup.SERVER : setup();
        try (Console open = Console.start(setup, other, "server.host=0.0.0.0", "server.advertise=127.0.0.1")) {
            page.go(open.page("topics"));
            page.sees("Sign in to TernMQ");
            if (setup == Console.Setup.SERVER) { // it has created an administrator, so it asks for a password first
                page.click("Sign in with the server token");
            }
            page.fill("Token", "not this one");
            page.click("Sign in");
            page.sees("Invalid token");
            page.fill("Token", Files.readString(other.resolve("http-token")).strip());
            page.fill("Your name", "Ada");
            page.click("Sign in");
            page.click("Create topic");
            page.fill("Name", "returns");
            page.click("Create");
            page.click("Audit log");
            page.sees("topic");
            page.sees("Ada");
            page.leave();
        }
    }

    @Test
    void aBackupIsStartedAndListed(@TempDir Path other) throws IOException {
        // The other setups have no backups, or take no settings here.
        Console.Setup setup = setup() == Console.Setup.CLUSTER ? setup() : Console.Setup.SERVER;
        try (Console open =
                Console.start(setup, other.resolve("data"), "backup.destination=" + other.resolve("kept"))) {
            page.go(open.page("backups"));
            page.sees("The server has written no backup");
            page.click("Back up now");
            page.sees("The server writes a backup to");
            page.click("Back up");
            page.seesNoMore("The server has written no backup");
            page.sees("Restores until");
            page.leave();
        }
    }

    @Test
    void theFirstUserClosesTheServerAndSignsIn(@TempDir Path other) throws IOException {
        try (Console open = Console.start(setup(), other)) {
            page.go(open.page("users"));
            page.sees("No users: every client has full access");
            page.click("Create administrator");
            page.fill("Name", "ada");
            page.fill("Password", "lovelace");
            page.fill("Repeat the password", "lovelace");
            page.click("Create");
            page.sees("Sign in to TernMQ");
            page.fill("User", "ada");
            page.fill("Password", "byron");
            page.click("Sign in");
            page.sees("user or password is wrong");
            page.fill("Password", "lovelace");
            page.click("Sign in");
            page.click("Create user");
            page.fill("Name", "shop");
            page.click("Add grant");
            page.fill("Resource name", "orders*");
            page.tick("Receive");
            page.click("Create");
            page.click("Create without credentials");
            page.sees("Select at least one permission for orders*.");
            page.tick("Send");
            page.click("Create without credentials");
            page.sees("Topic orders* Send");
            page.click("Create token");
            page.click("Create");
            page.sees("it is shown only once.");
            page.click("Done");
            page.click("Sign out");
            page.sees("Sign in to TernMQ");
            page.leave();
        }
    }

    @Test
    void aUserWithGrantsBrowsesOnlyItsTopicAndDeadLetters(@TempDir Path other) throws Exception {
        try (Console own = Console.start(setup(), other)) {
            try (Shop programs = new Shop(own)) {
                programs.sell(2);
                programs.failToMail();
                try (var receiver = programs.mq()
                        .receiver("archive", "mail")
                        .startAt(StartAt.EARLIEST)
                        .open()) {
                    Duration wait = Duration.ofSeconds(WAIT_S_MAX);
                    for (int i = 0; i < 7; i++) { // so that every shard knows the group
                        receiver.receive(1, wait, wait).getFirst().ack();
                    }
                }
            }
            page.go(own.page("users"));
            page.click("Create administrator");
            page.fill("Name", "ada");
            page.fill("Password", "lovelace");
            page.fill("Repeat the password", "lovelace");
            page.click("Create");
            page.signIn("ada", "lovelace");
            page.click("Create user");
            page.fill("Name", "postman");
            page.fill("Password", "rings twice");
            page.click("Add grant");
            page.choose("Resource type", "Group");
            page.fill("Resource name", "mailer");
            page.click("Add grant");
            page.type("mail");
            page.click("Create");
            page.sees("Topic mail Receive");
            page.click("Sign out");
            page.sees("Sign in to TernMQ");
            page.complaints().clear(); // the requests that found the session ended

            page.signIn("postman", "rings twice");
            page.sees("mailer has 7 dead letters");
            assertThat(page.text()).doesNotContain("orders", "payments");
            page.click("Topics");
            page.sees("Partitions");
            assertThat(page.eval("document.querySelector('.menu').innerText")
                            .asText()
                            .split("\n+"))
                    .contains("Overview", "Topics", "Groups", "Delayed messages", "Schedules")
                    .doesNotContain("Alerts", "Users", "Settings");
            assertThat(page.text()).doesNotContain("orders", "payments", "Create topic");
            page.click("mail");
            page.clickInRow("order-88105");
            page.sees("order-paid");
            page.click("Trace");
            page.sees("Groups for which you have no grant are hidden from you");
            page.click("Groups");
            page.click("mailer");
            page.click("7 dead letters");
            page.clickInRow("order-88105");
            page.sees("Last consumer");
            assertThat(page.text())
                    .contains("no address: customer 5512")
                    .doesNotContain("Edit and redrive", "Retry all", "Redrive all", "Purge", "Created postman");
            for (String title : List.of("Delayed messages", "Schedules", "Transactions")) {
                page.click(title);
                page.sees("No "
                        + (title.equals("Transactions") ? "pending transactions" : title.toLowerCase(Locale.ROOT)));
            }
            assertThat(page.complaints()).as("no request was denied").isEmpty();
            page.leave();
        }
    }

    @Test
    void cancelsDelayedMessagesAndOffersToDecideTransactions() {
        page.go(console.page("timed"));
        page.sees("3 messages scheduled");
        page.click("Cancel delivery");
        page.click("Delete 1 message");
        page.sees("2 messages scheduled");
        page.click("Transactions");
        page.sees("order");
        page.click("Roll back");
        page.sees("Roll back on behalf of the producer?");
        page.press("Escape");
        page.seesNoMore("on behalf of the producer?");
    }

    @Test
    void aScheduleIsMadeAndSendsAtOnceToo() {
        page.go(console.page("schedules"));
        page.click("Create schedule");
        page.fill("Name", "nightly");
        page.fill("Cron expression", "30 2 * * *");
        page.sees("Next runs: ");
        page.fill("Topic", "reports");
        page.fill("Body", "sales");
        page.click("Create");
        page.click("Run now");
        page.sees("Sent to reports");
        page.go(console.page("topics/reports"));
        page.sees("sales");
    }

    @Test
    void aChannelForAlertsIsMadeAndTried() throws IOException {
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            told.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        service.start();
        try {
            page.go(console.page("alerts?tab=channels"));
            page.click("Create channel");
            page.fill("Name", "on-call");
            page.choose("Type", "Webhook");
            page.fill("Webhook URL", "http://127.0.0.1:" + service.getAddress().getPort() + "/alerts");
            page.click("Create");
            page.click("Test");
            page.sees("Test notification delivered to on-call");
            assertThat(told).isNotEmpty();
            page.click("Delete");
            page.click("Delete channel");
            page.sees("No notification channels yet");
        } finally {
            service.stop(0);
        }
    }

    @Test
    void clientsAndSettingsAreFound() {
        page.go(console.page(setup().isDatabase() ? "groups" : "clients"));
        page.sees("warehouse");
        page.click("Settings");
        if (setup() != Console.Setup.EMBEDDED) { // which has no server settings
            page.fill("Search settings", "retention");
            page.sees("log.retention-time");
            page.seesNoMore("grpc.port");
        }
        if (setup() != Console.Setup.EMBEDDED && !setup().isDatabase()) {
            page.fill("Search settings", "log.retention-time");
            page.seesNoMore("log.retention-size");
            page.click("Edit");
            page.fill("Value", "99d");
            page.click("Save");
            page.sees("99d");
            page.click("Reset");
            page.click("Reset setting");
            page.sees("7d");
        }
    }

    @Test
    void everyPageIsAccessibleAndFitsAPhone() throws IOException {
        String axe;
        try (InputStream in = Objects.requireNonNull(ConsoleScenarios.class.getResourceAsStream(AXE))) {
            axe = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String> places = List.of(
                "",
                "topics",
                "topics/orders",
                "topics/orders?tab=partitions",
                "topics/orders?tab=groups",
                "groups",
                "groups/warehouse",
                "dead-letters",
                "timed",
                "schedules",
                "transactions",
                "clients",
                "alerts",
                "mqtt",
                "mqtt?tab=retained",
                "alerts?tab=rules",
                "alerts?tab=channels",
                "alerts?tab=silences",
                "backups",
                "changes",
                "users",
                "settings");
        page.go(console.page(""));
        page.sees("Overview");
        page.eval(axe + "; 0");
        List<String> faults = new ArrayList<>();
        boolean isDark = false;
        for (String place : places) {
            isDark = !isDark;
            page.eval("document.documentElement.dataset.theme = " + (isDark ? "'dark'" : "'light'")
                    + "; location.hash = " + Page.quoted("#/" + place));
            page.size(390, 900);
            page.settles();
            page.eval(OFF_SCREEN).forEach(fault -> faults.add(place + ": not visible on a phone: " + fault));
            if (page.eval(SIDE_BY_SIDE).asBoolean()) {
                faults.add(place + ": two columns on a phone");
            }
            page.size(1280, 900);
            page.eval(CHECK).forEach(fault -> faults.add(place + ": " + fault));
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void anOutageIsShownUntilTheServerReturns(@TempDir Path other) throws IOException {
        Console first = Console.start(setup(), other, "http.port=" + FreePorts.take());
        int port = first.port();
        page.go(first.page("topics"));
        page.sees("No topics yet");
        first.close();
        page.sees("The server is unreachable.");
        try (Console second = Console.start(setup(), other, "http.port=" + port)) {
            page.seesNoMore("The server is unreachable.");
            assertThat(second.port()).isEqualTo(port);
            page.leave();
        }
    }

    @Test
    void aChineseReaderReadsChinese() {
        page.as("zh-CN", "dark");
        page.go(console.page("groups"));
        page.sees("创建消费组");
        assertThat(page.eval("document.documentElement.lang + document.documentElement.dataset.theme")
                        .asText())
                .isEqualTo("zh-CNdark");
        page.click("设置");
        page.sees(setup() == Console.Setup.EMBEDDED ? "导出定义" : "每个日志段文件的大小。");
        page.click("告警");
        page.sees("消费组 mailer 在 15 分钟内新增");
        page.click("主题");
        page.click("创建主题");
        page.fill("名称", "refunds");
        page.click("创建");
        page.sees("已创建 refunds");
        page.click("审计日志");
        page.sees("创建主题\trefunds");
        page.click("消费组");
        page.click("English");
        page.sees("Create group");
    }
}
