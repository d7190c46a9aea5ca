package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.LastRelease;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.SettingsReader;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of 0.6's manual, compiled against its jars, print the documented output on today's jars. */
@Tag("slow")
class ReleasedProgramsTest {
    private static final String COMMIT = "fc9f965f0";

    private static final List<String> PAGES = List.of(
            "README.md",
            "docs/clients/api.md",
            "docs/clients/client.md",
            "docs/learn/concepts.md",
            "docs/learn/fair-keys.md",
            "docs/learn/keyed-jobs.md",
            "docs/learn/lanes.md",
            "docs/learn/messages.md",
            "docs/learn/schedules.md",
            "docs/operate/databases.md");

    /** Matches a program, its class's name, and the next block of text. */
    private static final Pattern EXAMPLE = Pattern.compile(
            "(?s)```java\n(import [^`]*?public class (\\w+)[^`]*void main[^`]*)```.*?```text\n([^`]*)```");

    @Test
    void runUnchanged(@TempDir Path directory) throws Exception {
        String jars = LastRelease.directory() + "/lib/*";
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("released_programs");
        try (TernServer server = TernServer.start(new SettingsReader()
                .text("data.dir", directory + "/server", "test")
                .text("nameserver.port", "0", "test")
                .text("broker.port", "0", "test")
                .text("grpc.enabled", "false", "test")
                .text("kafka.enabled", "false", "test")
                .text("mqtt.enabled", "false", "test")
                .text("http.enabled", "false", "test")
                .settings())) {
            List<String> expected = new ArrayList<>();
            List<String> javac = new ArrayList<>(List.of(tool("javac"), "-proc:none", "-cp", jars));
            var calls = new StringBuilder();
            for (String page : PAGES) {
                List<MatchResult> examples = EXAMPLE.matcher(run("git", "show", COMMIT + ":" + page))
                        .results()
                        .toList();
                assertThat(examples).as(page).isNotEmpty();
                for (MatchResult example : examples) {
                    String source = example.group(1)
                            .replace("localhost:9876", "127.0.0.1:" + server.nameServerPort())
                            .replace("jdbc:postgresql://localhost/shop?user=shop", database)
                            .replace("\"file:", "\"file:" + directory + "/");
                    javac.add(write(directory, example.group(2), source));
                    calls.append(example.group(2)).append(".main(arguments);");
                    expected.addAll(example.group(3).lines().toList());
                }
            }
            String all = "class All { public static void main(String[] arguments) throws Exception {" + calls + "} }";
            javac.add(write(directory, "All", all));
            run(javac.toArray(String[]::new));

            String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
            assertThat(run(tool("java"), "-XX:TieredStopAtLevel=1", "-cp", classPath, "All")
                            .lines())
                    .containsSubsequence(expected);
        }
    }

    private static String write(Path directory, String name, String source) throws Exception {
        return Files.writeString(directory.resolve(name + ".java"), source).toString();
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private static String run(String... command) throws Exception {
        return ReleasedFeaturesTest.run(command);
    }
}
