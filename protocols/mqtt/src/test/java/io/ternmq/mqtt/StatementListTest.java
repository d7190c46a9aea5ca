package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lists in {@code src/test/resources/statements} are complete, and every test that they name exists. */
class StatementListTest {
    private static final List<Path> TEST_DIRECTORIES = List.of(
            Path.of("../../protocols/mqtt/src/test/java/io/ternmq/mqtt"),
            Path.of("../../tests/server/src/test/java/io/ternmq/server"),
            Path.of("../../tests/server/src/test/java/io/ternmq/server/authorization"));
    private static final Pattern STATEMENT = Pattern.compile("(?m)^MQTT-([\\d.]+)-(\\d+) .+\\n((?: {4}.+\\n)*)");
    private static final Pattern TEST = Pattern.compile("(\\w+Test)#(\\w+)(?: \\[(.+)])?");

    /** The counts are those of each specification's appendix B. MQTT 5 has no statement 2.2.1-1. */
    @ParameterizedTest
    @CsvSource({"mqtt-3.1.1.txt, 141, ''", "mqtt-5.txt, 251, 2.2.1"})
    void everyStatementHasATestOrAReason(String file, int count, String sectionWithoutFirst) throws IOException {
        Matcher statement = STATEMENT.matcher(
                Files.readString(Path.of("../../protocols/mqtt/src/test/resources/statements", file)));
        Map<String, Integer> lastNumbers = new HashMap<>(Map.of(sectionWithoutFirst, 1));
        int found = 0;
        for (; statement.find(); found++) {
            assertThat(Integer.parseInt(statement.group(2)))
                    .as(statement.group())
                    .isEqualTo(lastNumbers.merge(statement.group(1), 1, Integer::sum));
            List<String> proofs = statement.group(3).lines().map(String::strip).toList();
            assertThat(proofs).as(statement.group()).isNotEmpty();
            for (String proof : proofs) {
                if (!proof.equals("client only") && !proof.matches("n/a: .{10,}")) {
                    assertExists(proof);
                }
            }
        }
        assertThat(found).isEqualTo(count);
    }

    private static void assertExists(String proof) throws IOException {
        Matcher test = TEST.matcher(proof);
        assertThat(test.matches()).as(proof).isTrue();
        Path file = TEST_DIRECTORIES.stream()
                .map(directory -> directory.resolve(test.group(1) + ".java"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no class for " + proof));
        String source = Files.readString(file);
        Matcher method = Pattern.compile("@(?:Parameterized)?Test\\s+(@.+\\s+)?void " + test.group(2) + "\\(")
                .matcher(source);
        assertThat(method.find()).as("a test method for %s", proof).isTrue();
        if (test.group(3) != null) {
            String table =
                    source.substring(source.indexOf(" " + method.group(1).split("\"", -1)[1] + "()"), method.start());
            for (String row : test.group(3).split("; ", -1)) {
                assertThat(table.contains('"' + row + '"'))
                        .as("the row '%s' of %s", row, proof)
                        .isTrue();
            }
        }
    }
}
