package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.server.settings.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a cluster: its problems, its nodes, and when a group will catch up. */
class ConsoleOperationsTest {
    private static final Duration WAIT = Duration.ofMinutes(2);

    private static Browser browser;
    private static Console console;
    private static Shop shop;

    private Page page;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
        // The destination is below a file, so every backup fails.
        console = Console.start(
                Console.Setup.CLUSTER,
                folder.resolve("data"),
                "node.zone=north",
                "backup.destination=" + folder.resolve("file/backups"));
        Files.createFile(folder.resolve("file"));
        shop = new Shop(console);
    }

    @AfterAll
    static void stop() {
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
    void theOverviewListsTheMostSevereProblemFirstWithImpactAndRemedy() throws Exception {
        shop.failToMail();
        page.go(console.page("backups"));
        page.click("Back up now");
        page.sees("The server writes a backup to");
        assertThat(page.text()).doesNotContain("Set backup.destination");
        page.click("Back up");
        page.sees("failed");
        page.go(console.page("changes?text=Backup+Failed"));
        page.sees("(server)");
        page.sees("outcome=failed: ");

        page.go(console.page(""));
        page.sees("mailer has 7 dead letters.");
        page.sees("View backups");
        assertThat(page.text())
                .containsSubsequence("critical", "Impact: a restore would lose", "Remedy: ", "warning", "mailer has 7")
                .doesNotContain("losing one zone");
        page.click("Show ");
        page.sees("losing one zone can stop a shard");

        page.click("中文");
        page.sees("备份失败");
        page.sees("影响：这些消息尚未被处理。");
    }

    @Test
    void theClusterPageShowsEachNodeAndEachShardsLeader() {
        page.go(console.page(""));
        page.click("Cluster");
        page.sees("leads 2 shards");

        assertThat(page.text())
                .contains("1 of 1 node reachable", "north", Version.current(), "broker-a-shard-1")
                .containsPattern("\\d% [\\d.]+ [MGT]B free");
    }

    @Test
    void aGroupsPageSaysWhenItWillCatchUp() {
        shop.mq().send(Collections.nCopies(2_000, Message.to("parcels").body("x")));
        try (var receiver = shop.mq()
                .receiver("courier", "parcels")
                .startAt(StartAt.EARLIEST)
                .open()) {
            receiver.receive(1, WAIT, WAIT).forEach(one -> one.ack());
            await().atMost(WAIT)
                    .until(() -> shop.mq().admin().lag("courier", "parcels").messages() == 1_999);
            page.go(console.page("groups/courier"));
            page.sees("Not at this rate: the lag does not shrink.");

            await().atMost(WAIT).pollInterval(Duration.ofMillis(500)).until(() -> {
                receiver.receive(1, WAIT, WAIT).forEach(one -> one.ack());
                return page.text().contains("the lag shrinks by");
            });
            assertThat(page.text()).containsPattern("(?s)Messages in\\s+[\\d.,]+ /s\\s+Messages out.*In about \\d+ ");
        }
    }
}
