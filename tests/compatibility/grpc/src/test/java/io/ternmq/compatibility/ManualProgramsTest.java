package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.ManualSection;
import io.ternmq.fixtures.ManualSection.Block;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the example at the top of a page as it is written, with this test's ports. Every program in the example's section
 * must print the lines of the section's {@code text} block.
 */
@Execution(ExecutionMode.SAME_THREAD)
class ManualProgramsTest {
    private static final Path ROOT = Path.of("..", "..", "..");
    private static final Pattern CLASS = Pattern.compile("public class (\\w+)");

    private static ServerProcess server;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startServer() {
        server = ServerProcess.start(Map.of("mqtt.port", ServerProcess.OWN_PORT, "http.port", ServerProcess.OWN_PORT));
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, A first program",
        "docs/learn/concepts.md, Example",
        "docs/learn/messages.md, Example",
        "docs/learn/keyed-jobs.md, Example",
        "docs/learn/fair-keys.md, Example",
        "docs/learn/lanes.md, Example",
        "docs/clients/api.md, 'Global order, hooks and selectors'",
        "docs/learn/schedules.md, Example",
        "docs/clients/api.md, Example",
        "docs/clients/client.md, Example",
        "docs/reference/command-line.md, Example",
        "docs/operate/backup.md, Example",
        "docs/clients/rocketmq.md, Example",
        "docs/clients/grpc.md, Example",
        "docs/clients/kafka.md, Example",
        "docs/clients/kafka-groups.md, Example",
        "docs/clients/kafka-share-groups.md, Example",
        "docs/clients/mqtt.md, Example",
        "docs/clients/http.md, Example"
    })
    void exampleRunsAndPrintsTheDocumentedOutput(String page, String heading) throws Exception {
        ManualSection section = ManualSection.read(page, heading);
        List<String> expected = section.output();
        List<Block> programs = section.blocks().stream()
                .filter(block -> !block.language().equals("text"))
                .toList();
        assertThat(expected).isNotEmpty();
        assertThat(programs).isNotEmpty();

        for (Block program : programs) {
            ProgramRun run = ProgramRun.of(process(program).directory(directory.toFile()));

            assertThat(run.status()).as(run.output()).isZero();
            boolean isSetup = program.language().equals("bash") && programs.size() > 1;
            if (!isSetup) {
                assertThat(run.output()).containsSubsequence(expected);
            }
        }
    }

    @Test
    void chinesePagesHaveTheSameExamples() throws IOException {
        assertThat(ManualSection.read("README.zh-CN.md", "第一个程序"))
                .isEqualTo(ManualSection.read("README.md", "A first program"));
        assertThat(ManualSection.read("docs/learn/concepts.zh-CN.md", "示例"))
                .isEqualTo(ManualSection.read("docs/learn/concepts.md", "Example"));
        assertThat(codeBlocks("docs/learn/migrating.zh-CN.md"))
                .isNotEmpty()
                .isEqualTo(codeBlocks("docs/learn/migrating.md"));
        assertThat(codeBlocks("docs/reference/other-queues.zh-CN.md"))
                .isNotEmpty()
                .isEqualTo(codeBlocks("docs/reference/other-queues.md"));
    }

    private static List<String> codeBlocks(String page) throws IOException {
        return Pattern.compile("(?s)```.*?```")
                .matcher(Files.readString(ROOT.resolve(page)))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /** {@code DevicesTest} runs that file. */
    @Test
    void goExampleMatchesItsSourceFile() throws IOException {
        assertThat(Files.readString(ROOT.resolve("examples/go/orders.go")))
                .endsWith(ManualSection.read("docs/clients/mqtt.md", "In Go").first("go"));
    }

    private ProcessBuilder process(Block block) throws IOException, InterruptedException {
        String code = block.code()
                .replace("localhost:9876", server.address())
                .replace("127.0.0.1:8081", server.grpcAddress())
                .replace("localhost:9092", server.kafkaAddress())
                .replace("localhost:1883", server.host() + ":" + server.mqttPort())
                .replace("localhost:8080", server.host() + ":" + server.httpPort());
        return switch (block.language()) {
            case "java" -> java(code);
            case "js" -> node(code);
            case "python" -> python(code);
            case "bash" -> bash(code);
            default ->
                throw new IllegalArgumentException(
                        "language: " + block.language() + " (expected: java, js, python or bash)");
        };
    }

    private ProcessBuilder java(String code) throws IOException {
        String name = CLASS.matcher(code).results().findFirst().orElseThrow().group(1);
        Path source = Files.writeString(directory.resolve(name + ".java"), code);
        // This module's own class path has the other clients, but not the embedded engine.
        String libraries = code.contains("io.ternmq") ? serverClassPath() : System.getProperty("java.class.path");
        var errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-cp", libraries, source.toString());
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return new ProcessBuilder(Jdk.own()
                .shortLived(
                        "-Dcom.rocketmq.remoting.client.connect.timeout=15000",
                        "-Duser.home=" + directory,
                        "-cp",
                        directory + File.pathSeparator + libraries,
                        name));
    }

    private static String serverClassPath() throws IOException {
        return Files.readString(ROOT.resolve("server/target/runtime-classpath")).strip();
    }

    private ProcessBuilder node(String code) throws InterruptedException {
        NodeJs.assumeInstalled();
        var node = new ProcessBuilder("node", "-e", code);
        node.environment()
                .put("NODE_PATH", NodeJs.PROJECT.resolve("node_modules").toString());
        node.environment().put("HOME", directory.toString()); // for the client's log files
        return node;
    }

    private static ProcessBuilder python(String code) throws IOException, InterruptedException {
        ProgramRun lookup = ProgramRun.of(new ProcessBuilder("sh", "-c", "command -v python3"));
        Assumptions.assumeTrue(lookup.status() == 0, "python3 is not installed");
        var python = new ProcessBuilder("python3", "-c", code);
        python.environment().put("no_proxy", server.host());
        return python;
    }

    private static ProcessBuilder bash(String code) {
        String script = """
                set -eu -o pipefail
                program=("$@")
                tern() { "${program[@]}" "$@"; }
                """ + code.replace("./tern ", "tern ");
        var command = new ArrayList<>(List.of("bash", "-c", script, "example"));
        command.addAll(server.launcher());
        var bash = new ProcessBuilder(command);
        bash.environment().put("TERN_CONNECT", server.address());
        return bash;
    }
}
