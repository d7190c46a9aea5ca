package io.ternmq.server.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each kind of problem needs a paragraph in the manual, and a test that causes it. */
class ProblemKindsTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Pattern PARAGRAPH = Pattern.compile("(?m)^### (.*)\\R+(\\S+(?: healthy\\S+)?)");

    /** The folders whose tests run servers and queues. A test of the rules alone causes nothing. */
    private static final List<String> TEST_FOLDERS = List.of("tests/server", "tests/contract", "engine/jdbc");

    @Test
    void theManualDescribesEachKindOnceWithItsSeverity() throws IOException {
        assertThat(PARAGRAPH
                        .matcher(Files.readString(ROOT.resolve("docs/reference/problems.md")))
                        .results()
                        .map(paragraph -> paragraph.group(1) + " " + paragraph.group(2)))
                .containsExactlyInAnyOrderElementsOf(Stream.of(ProblemKind.values())
                        .map(kind -> kind.code() + " " + severity(kind))
                        .toList());
    }

    @Test
    void aTestOfARunningQueueNamesEachKind() throws IOException {
        List<String> tests = new ArrayList<>();
        for (String folder : TEST_FOLDERS) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder).resolve("src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    tests.add(Files.readString(file));
                }
            }
        }

        assertThat(ProblemKind.values())
                .allMatch(
                        kind -> tests.stream().anyMatch(test -> names(test, kind)),
                        "are named by a test, as ProblemKind.SOME_KIND or by their code");
    }

    private static boolean names(String test, ProblemKind kind) {
        boolean isCodeAWord = !kind.code().contains("-");
        return test.contains("ProblemKind." + kind.name()) || (!isCodeAWord && test.contains(kind.code()));
    }

    private static String severity(ProblemKind kind) {
        return switch (kind.severity()) {
            case CRITICAL -> "*Critical.*";
            case WARNING -> kind.degrades() ? "*Warning.*" : "*Warning, healthy.*";
            case NOTICE -> "*Notice.*";
        };
    }
}
