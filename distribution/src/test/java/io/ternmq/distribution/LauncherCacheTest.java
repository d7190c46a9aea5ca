package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher and Java's AOT cache with a tiny program in place of the server, whose training takes long. */
@Tag("slow")
class LauncherCacheTest {
    private static final String PROGRAM = """
            package io.ternmq.server.cli;

            class Main {
                public static void main(String[] arguments) throws InterruptedException {
                    System.out.println("version NUMBER is ready");
                    if (System.getenv("TERN_STAYS") != null) {
                        Thread.currentThread().join();
                    }
                }
            }

            class Rehearsal extends Main {}

            class JvmErgonomics {
                public static void main(String[] arguments) {}
            }
            """;

    private static final String FLAGS = "-XX:+PrintFlagsFinal";

    private final Map<String, String> variables = new HashMap<>(Map.of("TERN_CACHE", ""));

    @TempDir
    private Path home;

    private Path cache;

    @BeforeEach
    void installTheFirstVersion() throws IOException {
        cache = home.resolve("cds");
        String bin = Packages.ROOT.resolve("server/target/dist/bin").toString();
        Program.start(home, List.of("cp", "-R", bin, "bin")).succeeds();
        Files.createDirectory(home.resolve("lib"));
        install(1);
    }

    @Test
    void aCacheIsUsedOnlyWithItsJarsAndItsJdkAndIsThenReplaced() throws IOException {
        Files.createDirectory(cache);
        for (String name : List.of("made-in", "server-25.0.1.aot", "notes.txt")) {
            Files.writeString(cache.resolve(name), home + "\n");
        }
        prepareServer();
        assertThat(tern("server", FLAGS).succeeds())
                .contains("version 1", cache.toString())
                .containsPattern("AOTAdapterCaching += false");
        List<String> first = cached();
        assertThat(first).hasSize(3).contains("notes.txt").doesNotContain("server-25.0.1.aot");
        assertThat(tern("server", "").succeeds()).doesNotContain("preparing");
        assertThat(usesCache("")).isTrue();

        Files.writeString(home.resolve("options"), "-Xshare:off\n");
        for (String option : List.of("-Xshare:off", "-XX:SharedArchiveFile=own.jsa", "@options")) {
            assertThat(usesCache(option)).as(option).isFalse();
        }

        variables.put("JAVA_HOME", otherBuildOfTheJdk().toString());
        assertThat(usesCache("")).isFalse();
        variables.remove("JAVA_HOME");

        install(2);
        assertThat(tern("version", "").succeeds()).contains("version 2");
        prepareServer();
        assertThat(cached()).hasSize(3).filteredOn(first::contains).containsExactly("notes.txt");

        Path emptied = cache.resolve(cached().getFirst());
        Files.write(emptied, new byte[0]);
        prepareServer();
        assertThat(emptied).isNotEmptyFile();
    }

    @Test
    void aFailedTrainingFailsPrepareAndIsNotRepeatedByTheNextStart() throws IOException {
        String invalid = "-XX:+NoSuchOption";
        assertThat(tern("prepare", invalid).fails()).contains("cannot prepare", cache.toString());
        Path failure = cache.resolve(cached().getFirst());
        assertThat(failure).content().contains("NoSuchOption");
        assertThat(tern("server", "").succeeds())
                .contains("starting without an AOT cache", failure.toString())
                .doesNotContain("preparing");

        variables.put("TERN_CACHE", failure.resolve("below a file").toString());
        assertThat(tern("prepare", "").fails()).contains("not writable");
    }

    /** In the soak, because a busy machine starves a training of low priority. */
    @Test
    @Tag("soak")
    void aStartRepeatsAnOldFailedTrainingInTheBackground() throws IOException {
        var _ = tern("prepare", "-XX:+NoSuchOption").fails();
        Path failure = cache.resolve(cached().getFirst());
        Files.setLastModifiedTime(failure, FileTime.fromMillis(0));

        assertThat(serveUntilPrepared()).contains("in the background").doesNotContain(cache.toString());
        assertThat(failure).doesNotExist();
        assertThat(tern("server", FLAGS).succeeds()).contains(cache.toString()).doesNotContain("preparing");
    }

    /** Runs the training that a start begins, but at the normal priority. */
    private void prepareServer() throws IOException {
        variables.put("TERN_PREPARE_FOR", "server " + ProcessHandle.current().pid());
        assertThat(tern("prepare", "").succeeds()).contains("preparing");
        variables.remove("TERN_PREPARE_FOR");
    }

    /** The training ends only because it does not get the server's variables. Returns the server's output. */
    private String serveUntilPrepared() throws IOException {
        variables.put("TERN_STAYS", "true");
        try (Program server = tern("server", FLAGS)) {
            var _ = server.awaitOutput("(is ready)");
            var _ = server.awaitOutput("(preparing)");
            await().atMost(Duration.ofMinutes(10)).until(() -> !cached().contains("maker"));
            return server.output();
        } finally {
            variables.remove("TERN_STAYS");
        }
    }

    /** Every version's jar has the same name, size and time. */
    private void install(int version) throws IOException {
        Path source = Files.writeString(home.resolve("Main.java"), PROGRAM.replace("NUMBER", "" + version));
        Path jar = home.resolve("lib/ternmq-server-1.jar");
        String classes = home.resolve("classes").toString();
        runTool("javac", "-proc:none", "-d", classes, source.toString());
        runTool("jar", "--create", "--no-compress", "--file", jar.toString(), "-C", classes, ".");
        Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
    }

    private static void runTool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    /** It has the same version, and other files. */
    private Path otherBuildOfTheJdk() throws IOException {
        Path real = Path.of(System.getProperty("java.home"));
        Path other = home.resolve("jdk");
        Files.createDirectories(other.resolve("lib/server"));
        Files.createSymbolicLink(other.resolve("bin"), real.resolve("bin"));
        Files.copy(real.resolve("release"), other.resolve("release"));
        Files.writeString(other.resolve("lib/modules"), "other");
        Files.writeString(other.resolve("lib/server/libjvm.so"), "other");
        return other;
    }

    private boolean usesCache(String option) throws IOException {
        return tern("version", FLAGS + " " + option).succeeds().contains(cache.toString());
    }

    private List<String> cached() throws IOException {
        try (Stream<Path> files = Files.list(cache)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private Program tern(String command, String options) throws IOException {
        variables.put("TERN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 " + options);
        return Program.start(
                home, variables, List.of(System.getenv().getOrDefault("TERN_BASH", "bash"), "bin/tern", command));
    }
}
