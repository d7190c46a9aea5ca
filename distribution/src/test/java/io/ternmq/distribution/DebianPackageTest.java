package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs dpkg in a throwaway copy of this machine: an overlay of its root file system, without a network. */
@Tag("soak")
class DebianPackageTest {
    private static final Path SCRIPTS = Path.of("src", "test", "resources").toAbsolutePath();

    @TempDir
    Path directory;

    @Test
    void installsRunsTheReadmeUpgradesAndPurgesWithoutLosingMessages() throws IOException {
        String deb = Packages.file(".deb").toString();
        assumeTrue(
                Program.works(directory, isolated(deb, "--check").toArray(String[]::new)),
                "the .deb is tested only as root, with unshare, ip and overlayfs, on a Debian that has Java"
                        + " and no ternmq");
        Map<String, String> readme =
                Map.of("README_PUB", Packages.readmeCommand("pub"), "README_SUB", Packages.readmeCommand("sub"));

        assertThat(Program.start(directory, readme, isolated(deb, "--run")).succeeds())
                .endsWith("passed\n");
    }

    private List<String> isolated(String deb, String mode) {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--net", "--pid", "--kill-child", "bash"));
        command.addAll(List.of(SCRIPTS.resolve("isolate.sh").toString(), directory.toString(), deb, mode));
        return command;
    }
}
