package io.ternmq.checker;

import io.ternmq.checker.testbed.Testbed;
import io.ternmq.checker.testbed.Version;
import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts a {@link Run} in namespaces of its own. There it sees only loopback, and all its processes and disks end with
 * it, so runs can share a machine.
 */
final class Sandbox {
    private static final List<String> PROGRAMS =
            List.of("unshare", "setpriv", "ip", "nft", "gcc", "mkfs.ext4", "xfs_io", "openssl", "faketime", "kcat");
    private static final Duration ROUND_TIMEOUT = Duration.ofMinutes(4);

    private static boolean isPrepared;

    /** @param directory holds the logs and the history of a failed run */
    record Result(boolean passed, String report, Path directory) {
        String summary() {
            return report.lines()
                    .filter(line -> line.contains(" faults, "))
                    .findFirst()
                    .orElse("");
        }
    }

    private Sandbox() {}

    static Version current() {
        return new Version(Path.of(System.getProperty("ternmq.dist")), !Boolean.getBoolean("ternmq.dist.foreign"));
    }

    /** Returns the version that upgrades start from, which {@code tests/checker/build-released} builds. */
    static Optional<Version> released() {
        return Optional.ofNullable(System.getenv("TERN_RELEASED")).map(path -> new Version(Path.of(path), false));
    }

    /** Returns what the scenario needs and this machine lacks. */
    static List<String> missing(Scenario scenario) {
        List<String> missing = new ArrayList<>();
        if (!System.getProperty("user.name").equals("root") || !Files.exists(Path.of("/dev/loop-control"))) {
            missing.add("root on Linux, with loop devices");
        }
        PROGRAMS.stream()
                .filter(program ->
                        SearchPath.directories().noneMatch(path -> Files.isExecutable(path.resolve(program))))
                .forEach(missing::add);
        scenario.target().database().filter(kind -> !kind.isInstalled()).ifPresent(kind -> missing.add(kind.name()));
        if (scenario.upgrades() && released().isEmpty()) {
            missing.add("the released version in TERN_RELEASED (see tests/checker/build-released)");
        }
        return missing;
    }

    /** Creates the servers' class archives, which several runs would otherwise do at once. */
    static synchronized void prepare() throws IOException, InterruptedException {
        if (isPrepared) {
            return;
        }
        for (Version version :
                Stream.concat(Stream.of(current()), released().stream()).toList()) {
            var prepare = new ProcessBuilder(
                    "unshare",
                    "--net",
                    "sh",
                    "-c",
                    "ip link set lo up && \"$0\" prepare",
                    version.launcher().toString());
            prepare.environment().put("JAVA_HOME", System.getProperty("java.home"));
            prepare.environment().put("TERN_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
            prepare.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        }
        isPrepared = true;
    }

    static Result run(Scenario scenario, Path parent) throws IOException, InterruptedException {
        Path output = Files.createTempDirectory(Files.createDirectories(parent), scenario.name() + "-")
                .toAbsolutePath();
        Path scratch = Files.createTempDirectory("tern-check");
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig=KILL"));
        command.addAll(List.of("unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child"));
        // The shell is the first process of the namespace, and reaps orphans.
        command.addAll(List.of("bash", "-c", "\"$@\"; exit", "bash"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Testbed.JVM_OPTIONS);
        command.addAll(List.of("-XX:+UseSerialGC", "-Xmx1g", "-Djvm.pages=" + System.getProperty("jvm.pages", "")));
        command.add("-Dternmq.log-level=WARN"); // the output is the report
        command.add("-Dternmq.dist=" + current().distribution().toAbsolutePath());
        command.add("-Dternmq.dist.foreign=" + !current().isOnClassPath());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Run.class.getName()));
        command.addAll(List.of(scratch.toString(), output.toString()));
        command.addAll(List.of(scenario.toString().split(" ", -1)));
        Path report = output.resolve("report.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(report.toFile())
                .start();
        boolean hasEnded = process.waitFor(
                ROUND_TIMEOUT.toSeconds() * (scenario.schedule().rounds().size() + 2), TimeUnit.SECONDS);
        boolean passed = process.destroyForcibly().waitFor() == 0;
        Files.delete(scratch);
        var result = new Result(passed, Files.readString(report) + (hasEnded ? "" : "The run timed out.\n"), output);
        if (passed) {
            deleteAllBut(output, report);
        }
        return result;
    }

    private static void deleteAllBut(Path directory, Path kept) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!kept.startsWith(file)) {
                    Files.delete(file);
                }
            }
        }
    }
}
