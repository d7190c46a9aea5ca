package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Runs clients in processes of their own. */
final class ClientProcesses {
    static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Debian's packages install their modules for this interpreter only. */
    private static final String PYTHON = "/usr/bin/python3";

    private static final String GO_PATH = "/usr/share/gocode";

    private ClientProcesses() {}

    static ProcessBuilder python(String module, String program) throws IOException, InterruptedException {
        assume("the Python module " + module, PYTHON + " -c 'import " + module + "'");
        return new ProcessBuilder(PYTHON, "programs/" + program);
    }

    static ProcessBuilder node(String program) throws InterruptedException {
        NodeJs.assumeInstalled();
        var node = new ProcessBuilder("node", "programs/" + program);
        node.environment()
                .put("NODE_PATH", NodeJs.PROJECT.resolve("node_modules").toString());
        return node;
    }

    static ProcessBuilder sarama(String program) throws IOException, InterruptedException {
        assume("Go with Sarama", "command -v go && test -d " + GO_PATH + "/src/github.com/Shopify/sarama");
        return go(program, GO_PATH);
    }

    /** Debian 12's kafka-go is too old for Kafka 4, so the environment's {@code GOPATH} comes first. */
    static ProcessBuilder kafkaGo(String program) throws IOException, InterruptedException {
        String path = System.getenv().getOrDefault("GOPATH", GO_PATH) + File.pathSeparator + GO_PATH;
        assume(
                "Go with kafka-go 0.4 in GOPATH",
                "GO111MODULE=off GOPATH='" + path + "' go list github.com/segmentio/kafka-go/protocol");
        return go(program, path);
    }

    private static ProcessBuilder go(String program, String path) {
        var go = new ProcessBuilder("go", "run", "programs/" + program);
        go.environment()
                .putAll(Map.of(
                        "GOPATH",
                        path,
                        "GO111MODULE",
                        "off",
                        "GOTMPDIR",
                        Path.of("target").toAbsolutePath().toString()));
        return go;
    }

    static String classPathWithClient(String version) {
        Path jar = Path.of("target", "clients", "kafka-clients-" + version + ".jar");
        return Stream.of(CLASS_PATH.split(File.pathSeparator, -1))
                .map(entry ->
                        entry.contains("kafka-clients-") && !entry.endsWith(version + ".jar") ? jar.toString() : entry)
                .collect(Collectors.joining(File.pathSeparator));
    }

    static ProcessBuilder java(String classPath, String mainClass, List<String> arguments) throws IOException {
        var command = Jdk.own().shortLived("-Xmx512m", "-cp", classPath, mainClass);
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Starts a program of Kafka Connect, whose own jars replace those of this module's version of Kafka. */
    static Process startConnect(String mainClass, Path log, String... arguments) throws IOException {
        String classPath = Stream.concat(
                        Stream.of(Path.of("target", "connect") + File.separator + "*"),
                        Stream.of(CLASS_PATH.split(File.pathSeparator, -1))
                                .filter(entry -> !entry.matches(".*org.apache.kafka.*")))
                .collect(Collectors.joining(File.pathSeparator));
        return java(classPath, "org.apache.kafka.connect." + mainClass, List.of(arguments))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Returns the output of a program that must succeed. */
    static String output(ProcessBuilder program) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(program);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }

    /** Skips the test unless the shell command succeeds. */
    static void assume(String needed, String check) throws IOException, InterruptedException {
        Assumptions.assumeTrue(
                ProgramRun.of(new ProcessBuilder("sh", "-c", check)).status() == 0, "needs " + needed);
    }
}
