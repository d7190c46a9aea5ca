package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the flags of the JVM that the launcher starts. With {@code -version}, it exits before it runs TernMQ. */
class LauncherOptionsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # cores | memory | variable                     | collector | heap | young | direct
             2 |   24g |                                     | Serial   | 1024 |  32 |   96
            64 |    1g |                                     | Serial   |  256 |  32 |   96
            64 |   24g | TERN_HEAP=256m                      | Serial   |  256 |  85 |   96
            64 |   24g | TERN_JAVA_OPTS=-Xmx256M             | Serial   |  256 |  32 |   96
            64 | 1408m | TERN_HEAP=1g                        | Serial   | 1024 | 341 |   96
            64 | 1664m | TERN_HEAP=1g                        | G1       | 1024 | 256 |  224
             4 |    3g |                                     | G1       |  768 | 128 |  256
             8 |   16g |                                     | G1       | 1024 | 256 |  512
            32 |   24g | TERN_HEAP=2g                        | G1       | 2048 | 512 | 1024
             8 |   16g | TERN_DIRECT=100m                    | G1       | 1024 | 256 |  100
             8 |   16g | TERN_JAVA_OPTS=-Xms128m -Xmn64m     | G1       | 1024 |  64 |  512
             8 |   16g | JDK_JAVA_OPTIONS=-XX:+UseSerialGC   | Serial   | 1024 |  32 |  512
             8 |   16g | JAVA_TOOL_OPTIONS=-XX:+UseParallelGC| Parallel | 1024 | 256 |  512
             2 |   24g | TERN_JAVA_OPTS=-XX:+UseG1GC         | G1       | 1024 |  32 |   96
             2 |    4g | TERN_JAVA_OPTS=-XX:MaxRAMPercentage=75      | Serial | 3072 |  32 |  96
             8 |    8g | JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=62.5 | G1     | 5120 | 256 | 512
            """)
    void aServersOptionsFollowTheMachine(
            int cores, String memory, String variable, String collector, long heapMib, long youngMib, long directMib)
            throws IOException {
        String flags = launch("server", variable, "-XX:ActiveProcessorCount=" + cores + " -XX:MaxRAM=" + memory)
                .succeeds();

        assertThat(flag(flags, "Use" + collector + "GC")).isEqualTo("true");
        assertThat(List.of("MaxHeapSize", "MaxNewSize", "MaxDirectMemorySize"))
                .map(name -> Long.parseLong(flag(flags, name)) >> 20)
                .containsExactly(heapMib, youngMib, directMib);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TERN_JAVA_OPTS=-XX:ActiveProcessorCount=8 -XX:MaxRAM=16g | Serial
            TERN_JAVA_OPTS=-XX:+UseG1GC -XX:-UseG1GC                 | Serial
            TERN_JAVA_OPTS=-XX:+UseG1GC                              | G1
            JAVA_TOOL_OPTIONS=-XX:+UseG1GC                           | G1
            _JAVA_OPTIONS=-XX:+UseG1GC                               | G1
            JDK_JAVA_OPTIONS="@my options"                           | Parallel
            JAVA_TOOL_OPTIONS=-XX:VMOptionsFile="my options"         | Parallel
            TERN_JAVA_OPTS=-Xms1g                                    | Serial
            TERN_JAVA_OPTS=@comment                                  | Serial
            """)
    void aCommandUsesTheSerialCollectorUnlessAnotherIsNamed(String variable, String collector) throws IOException {
        Files.writeString(directory.resolve("my options"), "-XX:+UseParallelGC\n");
        Files.writeString(directory.resolve("comment"), "# -XX:+UseParallelGC\n");

        assertThat(flag(launch("version", variable, "").succeeds(), "Use" + collector + "GC"))
                .isEqualTo("true");
    }

    @ParameterizedTest
    @CsvSource({"2, 24g, G1", "1, 24g, Serial", "2, 1g, Serial"})
    void aNodeUsesG1FromTwoCoresOn(int cores, String memory, String collector) throws IOException {
        String machine = "-XX:ActiveProcessorCount=" + cores + " -XX:MaxRAM=" + memory;
        String flags = launch("server --cluster 127.0.0.1:10911", null, machine).succeeds();

        assertThat(flag(flags, "Use" + collector + "GC")).isEqualTo("true");
        assertThat(Long.parseLong(flag(flags, "MaxNewSize")) >> 20).isEqualTo(32);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # command | variable                                    | later options | initial | heap
            version | JAVA_TOOL_OPTIONS=-Xms1g -Xmx1g               |          |  64 |   64
            version | JDK_JAVA_OPTIONS=-XX:MinHeapSize=256m         |          |  64 |   64
            version | JDK_JAVA_OPTIONS=@large                       |          |  64 |   64
            version | JAVA_TOOL_OPTIONS=-Xmn512m -Xms1g             |          |  64 |   64
            version | _JAVA_OPTIONS=-Xms256m                        |          | 256 |  256
            version | TERN_JAVA_OPTS=-XX:InitialHeapSize=256m       |          | 256 |  256
            version | _JAVA_OPTIONS=-XX:SoftMaxHeapSize=256m -Xms8m |          |   8 |  256
            sub     | _JAVA_OPTIONS=-Xms8m -Xmx64m                  |          |   8 |   64
            restore | JAVA_TOOL_OPTIONS=-Xms1g -Xmx1g               | -Xmx256m | 256 |  256
            server  | TERN_HEAP=256m                                | -Xms512m | 512 |  512
            server  | JAVA_TOOL_OPTIONS=-Xms1g                      | -Xmx256m |  48 |  256
            server  | _JAVA_OPTIONS=-XX:MinHeapSize=64m             | -Xmx256m |  64 |  256
            """)
    void theLaterOfTwoContradictingHeapSizesWins(
            String command, String variable, String laterOptions, long initialMib, long heapMib) throws IOException {
        Files.writeString(directory.resolve("large"), "-Xms1g\n");

        String flags = launch(command, variable, Objects.requireNonNullElse(laterOptions, ""))
                .succeeds();

        assertThat(List.of("InitialHeapSize", "MaxHeapSize"))
                .map(name -> Long.parseLong(flag(flags, name)) >> 20)
                .containsExactly(initialMib, heapMib);
    }

    @Test
    void theJvmsWarningsStayOutOfACommandsResult() throws IOException {
        String tern = Packages.ROOT.resolve("server/target/dist/bin/tern").toString();
        Map<String, String> variables = Map.of("TERN_CACHE", "/dev/null", "_JAVA_OPTIONS", "-Xms8m -Xmn32m");

        assertThat(Program.start(directory, variables, List.of("sh", "-c", "\"$0\" version 2>/dev/null", tern))
                        .succeeds())
                .startsWith("TernMQ");
    }

    @Test
    void theUsersOptionsReachOnlyOneJvm() throws IOException {
        assertThat(launch("server", "JAVA_TOOL_OPTIONS=-XX:+UseG1GC", "").succeeds())
                .containsOnlyOnce("Picked up JAVA_TOOL_OPTIONS");
    }

    @Test
    void theJvmNamesAnInvalidOption() throws IOException {
        assertThat(launch("server", null, "-XX:+UseG1GC -Xmxlarge").fails())
                .contains("-Xmxlarge")
                .doesNotContain("io.ternmq");
    }

    private Program launch(String command, String variable, String options) throws IOException {
        Map<String, String> variables = new HashMap<>(Map.of("TERN_CACHE", "/dev/null"));
        for (String inherited : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            variables.put(inherited, "");
        }
        if (variable != null) {
            String[] parts = variable.split("=", 2);
            variables.put(parts[0], parts[1]);
        }
        variables.merge("TERN_JAVA_OPTS", " " + options + " -XX:+PrintFlagsFinal -version", String::concat);
        String bash = System.getenv().getOrDefault("TERN_BASH", "bash");
        Path tern = Packages.ROOT.resolve("server/target/dist/bin/tern");
        List<String> words = new ArrayList<>(List.of(bash, tern.toString()));
        words.addAll(List.of(command.split(" ")));
        return Program.start(directory, variables, words);
    }

    private static String flag(String flags, String name) {
        return Pattern.compile(" " + name + " += (\\S+)")
                .matcher(flags)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is missing in " + flags))
                .group(1);
    }
}
