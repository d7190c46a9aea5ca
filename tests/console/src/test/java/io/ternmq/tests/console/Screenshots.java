package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the pictures of the documentation, once a shop has sold for a while. No test of the build: {@code tests/console/screenshots} runs it. */
class Screenshots {
    private static final Path FOLDER = Path.of(System.getProperty("ternmq.screenshots", "target"));
    private static final int MINUTES = Integer.getInteger("ternmq.minutes", 1);
    private static final int EACH_MS = 100;
    /** Of the wave that sales come in, in sales. */
    private static final double WAVE = 900;

    private int round;

    @Test
    void areTakenWhileClientsWork(@TempDir Path folder) throws IOException, InterruptedException {
        Files.createDirectories(FOLDER);
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        try (Console console = Console.start(Console.Setup.SERVER, folder.resolve("data"));
                Shop shop = new Shop(console);
                Browser browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"))) {
            shop.failToMail();
            shop.remindLater(12);
            sellFor(clock, shop, MINUTES * 60_000 / EACH_MS / 3);
            shop.stopBilling();
            sellFor(clock, shop, MINUTES * 60_000 / EACH_MS * 2 / 3);
            Page page = browser.open(1280, 800);
            page.go(console.page(""));
            page.sees("mailer has 7 dead letters");
            page.settles();
            page.screenshot(FOLDER.resolve("console-overview.png"));
            page.go(console.page("groups/billing"));
            page.click("Latest");
            page.sees("billing will skip");
            page.screenshot(FOLDER.resolve("console-group.png"));
            page.go(console.page("dead-letters"));
            page.clickInRow("order-88105");
            page.sees("Edit and redrive");
            page.screenshot(FOLDER.resolve("console-dead-letters.png"));
            assertThat(page.complaints()).isEmpty();
        } finally {
            clock.shutdownNow();
        }
    }

    private void sellFor(ScheduledExecutorService clock, Shop shop, int rounds) throws InterruptedException {
        CountDownLatch left = new CountDownLatch(rounds);
        var selling = clock.scheduleAtFixedRate(
                () -> {
                    shop.sell(4 + (int) (3 * Math.sin(round++ / WAVE)));
                    left.countDown();
                },
                0,
                EACH_MS,
                TimeUnit.MILLISECONDS);
        left.await();
        selling.cancel(false);
    }
}
