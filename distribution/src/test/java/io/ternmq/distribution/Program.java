package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process whose output, with its errors, goes to a file in its working directory. */
public record Program(Process process, Path log) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    public static Program start(Path directory, List<String> command) throws IOException {
        return start(directory, Map.of(), command);
    }

    public static Program start(Path directory, Map<String, String> variables, List<String> command)
            throws IOException {
        Path log = Files.createTempFile(directory, "output-", ".log");
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("TERN_"));
        builder.environment().put("TERN_TIMEOUT", "120s"); // a cold JVM on a busy machine exceeds the default
        builder.environment().putAll(variables);
        Process process = builder.start();
        process.getOutputStream().close();
        return new Program(process, log);
    }

    /** Returns whether the command exists and succeeds. */
    public static boolean works(Path directory, String... command) {
        try {
            return start(directory, List.of(command)).exitStatus() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    public String output() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int exitStatus() {
        try {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(process.isAlive()).as(this::output).isFalse());
            return process.exitValue();
        } finally {
            close();
        }
    }

    /** Waits for exit status 0 and returns the output. */
    public String succeeds() {
        assertThat(exitStatus()).as(this::output).isZero();
        return output();
    }

    /** Waits for another exit status than 0 and returns the output. */
    public String fails() {
        assertThat(exitStatus()).as(this::output).isNotZero();
        return output();
    }

    /** Waits until the output contains the pattern, and returns its first group. */
    public String awaitOutput(String pattern) {
        Pattern wanted = Pattern.compile(pattern);
        await().atMost(TIMEOUT).until(() -> wanted.matcher(output()).find() || !process.isAlive());
        Matcher found = wanted.matcher(output());
        assertThat(found.find()).as(this::output).isTrue();
        return found.group(1);
    }

    /** Waits for the banner of {@code tern server} and returns the address for clients. */
    public String awaitServer() {
        return awaitOutput("(?m)^  clients +(\\S+)\\s");
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
