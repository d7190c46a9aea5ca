package io.ternmq.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.http.page.Pages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What browsers get: all of it, nothing from elsewhere, and in both languages. */
class ConsolePagesTest {
    private static final Path FOLDER = Path.of("../../console/ui/src/main/resources/io/ternmq/console");
    private static final Pattern LINK = Pattern.compile("(?:src|href)=\"([^\"]+)\"");
    private static final Pattern TEXT = Pattern.compile("\\b(?:t|rich|phrase)\\(\\s*'((?:[^'\\\\]|\\\\.)*)'");
    private static final Pattern TRANSLATION = Pattern.compile("(?m)^  '(.+)': '(.+)',$");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\w+}");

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
    void servesTheChartLibraryThatNoPageLinks() {
        assertThat(text(file(besides(links().get(0), "lib/uplot.js")))).contains("uPlot");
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
    void linkedAssetsAreCacheableButTheFirstPageIsNot() {
        assertThat(firstPage().permanent()).isFalse();
        assertThat(links()).allMatch(link -> file("/" + link).permanent());
        assertThat(pages.find("/console/")).isNull();
        assertThat(pages.find("/api/v1/topics")).isNull();
    }

    @Test
    void everyTextHasOneTranslationAndEveryTranslationIsUsed() throws IOException {
        Set<String> used = new TreeSet<>();
        for (String name : ConsolePages.FILES) {
            TEXT.matcher(Files.readString(FOLDER.resolve(name))).results().forEach(text -> used.add(text.group(1)));
        }
        assertThat(used).hasSizeGreaterThan(400);
        assertThat(translations("words/zh.js").stream().map(entry -> entry.group(1)))
                .containsExactlyInAnyOrderElementsOf(used);
    }

    @Test
    void translationsKeepTheirPlaceholders() throws IOException {
        for (String name : List.of("words/zh.js", "words/zh-server.js")) {
            assertThat(translations(name))
                    .isNotEmpty()
                    .allSatisfy(entry -> assertThat(placeholders(entry.group(2)))
                            .as(entry.group(1))
                            .isEqualTo(placeholders(entry.group(1))));
        }
    }

    private static List<MatchResult> translations(String name) throws IOException {
        return TRANSLATION
                .matcher(Files.readString(FOLDER.resolve(name)))
                .results()
                .toList();
    }

    private static Set<String> placeholders(String text) {
        return PLACEHOLDER.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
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
