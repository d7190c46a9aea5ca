package io.ternmq.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.http.page.Pages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What browsers get: all of it, little of it, nothing from elsewhere, and in both languages. */
class ConsolePagesTest {
    private static final Path FOLDER = Path.of("src/main/resources/io/ternmq/console");
    private static final int BYTES_MAX = 500_000;
    private static final Pattern LINK = Pattern.compile("(?:src|href)=\"([^\"]+)\"");
    private static final Pattern TEXT = Pattern.compile("\\b(?:t|rich)\\(\\s*'((?:[^'\\\\]|\\\\.)*)'");

    private final ConsolePages pages = new ConsolePages();

    @Test
    void namesEachFileOfItsFolder() throws IOException {
        try (Stream<Path> files = Files.walk(FOLDER)) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> FOLDER.relativize(file).toString().replace('\\', '/'))
                            .filter(name -> !name.equals("index.html")))
                    .containsExactlyInAnyOrderElementsOf(ConsolePages.FILES);
        }
    }

    @Test
    void isSmallWithAllLibraries() {
        List<String> paths = links();
        long bytes = firstPage().bytes().length
                + paths.stream()
                        .mapToLong(path -> file("/" + path).bytes().length)
                        .sum()
                + file(besides(paths.get(0), "lib/uplot.js")).bytes().length;
        assertThat(bytes).isBetween(200_000L, (long) BYTES_MAX);
    }

    @Test
    void loadsNothingFromElsewhereAndHasNoScriptInItsPage() {
        assertThat(links()).isNotEmpty().allMatch(link -> link.matches("console/\\w+/[\\w./-]+"));
        assertThat(text(firstPage())).doesNotContainPattern("<script>|<style|style=|onclick|https?:");
        for (String link : links()) {
            assertThat(text(file("/" + link))).as(link).doesNotContainPattern("(?:import|src|url)\\W+https?://");
        }
    }

    @Test
    void keepsBrowsersFromAskingAgainForWhatDoesNotChange() {
        assertThat(firstPage().permanent()).isFalse();
        assertThat(links()).allMatch(link -> file("/" + link).permanent());
        assertThat(pages.find("/console/")).isNull();
        assertThat(pages.find("/api/v1/topics")).isNull();
    }

    @Test
    void saysEverythingInChineseToo() throws IOException {
        String words = Files.readString(FOLDER.resolve("words/zh.js"));
        List<String> missing = new ArrayList<>();
        for (String name : ConsolePages.FILES) {
            Matcher texts = TEXT.matcher(Files.readString(FOLDER.resolve(name)));
            while (name.endsWith(".js") && texts.find()) {
                if (!words.contains("  '" + texts.group(1) + "': '")) {
                    missing.add(name + ": " + texts.group(1));
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    private List<String> links() {
        return LINK.matcher(text(firstPage()))
                .results()
                .map(link -> link.group(1))
                .distinct()
                .toList();
    }

    private static String besides(String link, String name) {
        return "/" + link.substring(0, link.indexOf('/', "console/".length()) + 1) + name;
    }

    private Pages.File firstPage() {
        return file("/");
    }

    private Pages.File file(String path) {
        return Objects.requireNonNull(pages.find(path), path);
    }

    private static String text(Pages.File file) {
        return new String(file.bytes(), StandardCharsets.UTF_8);
    }
}
