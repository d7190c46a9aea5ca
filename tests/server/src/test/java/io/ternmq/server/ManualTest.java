package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the manual's links and runs its tutorial. */
class ManualTest {

    private static final Path ROOT = Path.of("..", "..");
    private static final Pattern COMMANDS = Pattern.compile("```bash\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern CODE = Pattern.compile("```.*?```", Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("]\\(([^):#\\s]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);

    @TempDir
    private Path directory;

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        List<Path> pages;
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.list(ROOT.resolve("docs"))) {
            pages = Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
        for (Path page : pages) {
            for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!Files.exists(target)
                        || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
                    broken.add(page.getFileName() + ": " + link.group());
                }
            }
        }

        assertThat(pages).hasSizeGreaterThan(20);
        assertThat(broken).isEmpty();
    }

    private static String prose(Path page) throws IOException {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(prose(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<String> commands(String page) throws IOException {
        return COMMANDS.matcher(Files.readString(ROOT.resolve("docs").resolve(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void theTutorialWorksAsWrittenInBothLanguages() throws IOException, InterruptedException {
        List<String> commands = commands("tutorial.md");
        assertThat(commands("tutorial.zh-CN.md")).isEqualTo(commands);
        Programs.assumeInstalled("curl");
        try (var fixture = ServerFixture.start(directory.resolve("data"))) {
            String script = """
                    set -eu -o pipefail
                    program=("$@")
                    tern() { timeout 60 "${program[@]}" "$@"; }
                    """
                    + String.join("", commands)
                            .replace("./tern ", "tern ")
                            .replace(
                                    "localhost:8080",
                                    "127.0.0.1:" + fixture.server().httpPorts().get(0));
            Path output = directory.resolve("output");
            ProcessBuilder builder = new ProcessBuilder("bash", "-c", script, "tutorial")
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.command().addAll(ChildJvm.tern());
            builder.environment()
                    .put("TERN_CONNECT", "127.0.0.1:" + fixture.server().nameServerPort());
            Process shell = builder.start();

            assertThat(shell.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(shell.exitValue()).as(Files.readString(output)).isZero();
            assertThat(output)
                    .content()
                    .containsSubsequence("two books", "pay order 43", "welcome", "welcome", "welcome");
        }
    }
}
