package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A tour of the console's main pages. The soak tests run the {@link ConsoleScenarios} on every kind of queue. */
class ConsoleOnEveryQueueTest {

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "POSTGRESQL", "EMBEDDED"})
    void everyPageOfTheMenuWorks(Console.Setup setup, @TempDir Path folder) throws Exception {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        try (Browser browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
                Console console = Console.start(setup, folder.resolve("data"));
                Shop shop = new Shop(console)) {
            shop.failToMail();
            Page page = browser.open(1280, 900);
            page.go(console.page(""));
            page.sees("mailer has 7 dead letters.");
            page.click("View dead letters");
            page.sees("order-88106");
            List<String> menu = new ArrayList<>();
            page.eval("[...document.querySelectorAll('.menu a')].map((link) => link.hash)")
                    .forEach(hash -> menu.add(hash.asText()));
            assertThat(menu.contains("#/clients")).isNotEqualTo(setup.isDatabase());
            menu.addAll(List.of("#/topics/mail", "#/topics/mail?tab=groups", "#/groups/mailer"));
            for (String place : menu) {
                page.eval("location.hash = " + Page.quoted(place));
                page.settles();
                assertThat(page.eval("[...document.querySelectorAll('main [role=alert]')].map((box) => box.innerText)"))
                        .as(place)
                        .isEmpty();
            }
            assertThat(page.complaints()).isEmpty();
            page.close();
        }
    }

    @Nested
    @Tag("soak")
    class OnCluster extends ConsoleScenarios {
        @Override
        Console.Setup setup() {
            return Console.Setup.CLUSTER;
        }
    }

    @Nested
    @Tag("soak")
    class OnPostgreSql extends ConsoleScenarios {
        @Override
        Console.Setup setup() {
            return Console.Setup.POSTGRESQL;
        }
    }

    @Nested
    @Tag("soak")
    class OnMySql extends ConsoleScenarios {
        @Override
        Console.Setup setup() {
            return Console.Setup.MYSQL;
        }
    }

    @Nested
    @Tag("soak")
    class OnEmbedded extends ConsoleScenarios {
        @Override
        Console.Setup setup() {
            return Console.Setup.EMBEDDED;
        }
    }

    @Nested
    @Tag("soak")
    class FlowOnCluster extends FlowScenarios {
        @Override
        Console.Setup setup() {
            return Console.Setup.CLUSTER;
        }
    }

    @Nested
    @Tag("soak")
    class FlowOnPostgreSql extends FlowScenarios {
        @Override
        Console.Setup setup() {
            return Console.Setup.POSTGRESQL;
        }
    }
}
