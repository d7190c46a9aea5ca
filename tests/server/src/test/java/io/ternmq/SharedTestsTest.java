package io.ternmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A mistake in the list of modules whose tests run in {@code tests/unit} would skip tests without a word. */
class SharedTestsTest {
    private static final Path ROOT = Path.of("..", "..");

    @Test
    void theModulesThatSkipTheirTestsAreThoseWhoseTestsAreGathered() throws IOException {
        List<String> gathered = matches("<include name=\"(.*)/target/test-classes/", "tests/unit");
        for (String module : matches("<module>(.*)</module>", ".")) {
            if (Files.isDirectory(ROOT.resolve(module).resolve("src/test/java"))) {
                assertThat(gathered.stream().anyMatch(glob -> module.matches(glob.replace("*", "[^/]+"))))
                        .as("whether tests/unit gathers the tests of %s", module)
                        .isEqualTo(skipsItsTests(module));
            }
        }
    }

    @Test
    void noGatheredClassOverwritesAnother() throws IOException {
        List<Path> classes = new ArrayList<>();
        for (String module : matches("<module>(.*)</module>", ".")) {
            if (skipsItsTests(module)) {
                Path sources = ROOT.resolve(module).resolve("src/test/java");
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(Files::isRegularFile).map(sources::relativize).forEach(classes::add);
                }
            }
        }
        assertThat(classes).isNotEmpty().doesNotHaveDuplicates();
    }

    private static boolean skipsItsTests(String module) throws IOException {
        return !matches("<skipTests>(\\$\\{tests.shared})", module).isEmpty();
    }

    private static List<String> matches(String regex, String module) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(ROOT.resolve(module).resolve("pom.xml")))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
