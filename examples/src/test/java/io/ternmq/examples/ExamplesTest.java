package io.ternmq.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples run, and the README and the manual show them as they are. */
@Timeout(60) // they wait for what they show
class ExamplesTest {

    private static final Path ROOT = Path.of("..");

    @TempDir
    Path folder;

    @Test
    void ordersAreCharged() throws Exception {
        assertThat(printed(() -> Orders.main(new String[] {"file:" + folder.resolve("data")})))
                .contains("charged 42: two books");
    }

    @Test
    void paymentsAreQuotedAndPrinted() throws Exception {
        assertThat(printed(() -> Payments.main(new String[] {"mem:"})))
                .contains("two books: 19.80", "printed 42", "booked 19.80 for 42");
    }

    @Test
    void theSmallTenantIsServed() throws Exception {
        assertThat(printed(() -> Tenants.main(new String[0]))).contains("bob's invoice overtook");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "README.zh-CN.md",
                "docs/learn/tutorial.md",
                "docs/learn/transactions.md",
                "docs/operate/tracing.md"
            })
    void everyBlockOfJavaWithTheQueueIsPartOfAnExample(String page) throws IOException {
        List<String> shown = javaBlocks(ROOT.resolve(page));
        assertThat(shown).as("blocks shown").isNotEmpty();
        List<String> examples = examples();
        assertThat(shown).allSatisfy(block -> assertThat(examples).anyMatch(example -> example.contains(block)));
    }

    /** The blocks that show this API, except those that {@code ManualProgramsTest} or {@code GuidesTest} covers. */
    private static List<String> javaBlocks(Path page) throws IOException {
        List<String> blocks = new ArrayList<>();
        for (String block : Files.readString(page).split("```java\n", -1)) {
            String code = block.substring(0, Math.max(0, block.indexOf("```")));
            if (Stream.of("import ", "package ", "// ").noneMatch(code::startsWith)
                    && Stream.of("mq.", "TernMQ.", "messages.", "@Tern").anyMatch(code::contains)) {
                blocks.add(withoutIndent(code));
            }
        }
        return blocks;
    }

    private static List<String> examples() throws IOException {
        List<String> examples = new ArrayList<>();
        for (String folder : List.of("src", "spring")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    examples.add(withoutIndent(Files.readString(file)));
                }
            }
        }
        return examples;
    }

    /** Code as it is wherever it stands. */
    private static String withoutIndent(String code) {
        return code.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n", "\n", "\n"));
    }

    @FunctionalInterface
    private interface Example {
        void run() throws Exception;
    }

    private static String printed(Example example) throws Exception {
        PrintStream terminal = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
            System.setOut(out);
            example.run();
        } finally {
            System.setOut(terminal);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
