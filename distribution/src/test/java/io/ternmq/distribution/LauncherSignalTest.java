package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LauncherSignalTest {
    @Test
    void aLauncherThatIsStoppedWhileItPreparesLeavesNothingBehind(@TempDir Path directory) throws IOException {
        Path cache = directory.resolve("my cache");
        String bash = System.getenv().getOrDefault("TERN_BASH", "bash");
        String tern = Packages.ROOT.resolve("server/target/dist/bin/tern").toString();
        try (Program launcher =
                Program.start(directory, Map.of("TERN_CACHE", cache.toString()), List.of(bash, tern, "prepare"))) {
            List<ProcessHandle> rehearsal = await().atMost(Duration.ofMinutes(2))
                    .until(() -> rehearsingJvms(launcher), jvms -> jvms.size() == 2);
            try {
                launcher.process().destroy();

                assertThat(launcher.exitStatus()).isEqualTo(143);
                assertThat(rehearsal).noneMatch(ProcessHandle::isAlive);
                assertThat(cache).isEmptyDirectory();
            } finally {
                rehearsal.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    @Test
    @Tag("soak")
    void aServerDoesNotWaitForItsTrainingAndTakesItAlongWhenItStops(@TempDir Path directory) throws IOException {
        Path cache = directory.resolve("cache");
        String tern = Packages.ROOT.resolve("server/target/dist/bin/tern").toString();
        try (Program server = Program.start(
                directory, Map.of("TERN_CACHE", cache.toString()), List.of(tern, "server", "--port", "0"))) {
            var _ = server.awaitServer();
            var _ = server.awaitOutput("(in the background)");
            assertThat(cache).isDirectoryNotContaining("glob:**.aot");
            ProcessHandle maker = ProcessHandle.of(Long.parseLong(
                            Files.readSymbolicLink(cache.resolve("maker")).toString()))
                    .orElseThrow();
            List<ProcessHandle> rehearsal = maker.descendants().toList();
            server.process().destroy();

            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                assertThat(cache).isEmptyDirectory();
                assertThat(rehearsal).noneMatch(LauncherSignalTest::isRehearsing);
            });
        }
    }

    private static List<ProcessHandle> rehearsingJvms(Program launcher) {
        return launcher.process()
                .descendants()
                .filter(LauncherSignalTest::isRehearsing)
                .toList();
    }

    private static boolean isRehearsing(ProcessHandle process) {
        String command = process.info().commandLine().orElse("");
        return command.contains("AOTMode=record");
    }
}
