package io.ternmq.checker;

import io.ternmq.checker.testbed.Names;
import io.ternmq.checker.testbed.Testbed;
import io.ternmq.checker.testbed.Version;
import io.ternmq.fixtures.LastRelease;
import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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

    private static final Set<Version> PREPARED = new HashSet<>();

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

    /** Returns the version from which this process's run upgrades. */
    static Version released() {
        return new Version(Path.of(System.getProperty("ternmq.released")), false);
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

        return missing;
    }

    /** Creates the servers' class archives, which several runs would otherwise do at once. */
    private static synchronized Path prepare(Version version) throws IOException, InterruptedException {
        if (PREPARED.add(version)) {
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
        return version.distribution().toAbsolutePath();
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
        command.add("-Dternmq.dist=" + prepare(current()));
        if (scenario.target() == Deployment.NAMES) {
            command.add(Names.jvmOption(scratch));
        }
        if (scenario.upgrades()) {
            command.add("-Dternmq.released=" + prepare(new Version(LastRelease.directory(), false)));
        }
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
        if (passed && !Boolean.getBoolean("ternmq.keep")) {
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
