package io.ternmq.protocol.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicFileTest {
    @TempDir
    private Path directory;

    @Test
    void aFileIsCreatedOnlyOnce() throws IOException {
        Path file = directory.resolve("key");
        AtomicFile.create(file, "first");

        assertThatThrownBy(() -> AtomicFile.create(file, "second")).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(file).hasContent("first");
        assertThat(directory.toFile().list()).containsExactly("key");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPowerCutLeavesACreatedFileWholeOrAbsent(boolean hasLinks) throws IOException {
        var disk = new PowerCutDisk(directory, hasLinks);
        Path file = disk.path("key");
        disk.afterEachStep(() -> assertThat(disk.afterPowerCut(file)).isSubsetOf(PowerCutDisk.ABSENT, "secret"));

        AtomicFile.create(file, "secret");

        assertThat(disk.afterPowerCut(file)).containsExactly("secret");
    }

    @Test
    void aPowerCutLeavesAReplacedFileOldOrNew() throws IOException {
        var disk = new PowerCutDisk(directory, true);
        Path file = disk.path("node");
        AtomicFile.replace(file, "old");
        disk.afterEachStep(() -> assertThat(disk.afterPowerCut(file)).isSubsetOf("old", "new"));

        AtomicFile.replace(file, "new");

        assertThat(disk.afterPowerCut(file)).containsExactly("new");
    }

    @Test
    void aFileInNewDirectoriesSurvivesAPowerCut() throws IOException {
        var disk = new PowerCutDisk(directory, true);
        Path file = OwnerOnly.createDirectories(disk.path("data/cluster")).resolve("node");

        AtomicFile.replace(file, "new");

        assertThat(disk.afterPowerCut(file)).containsExactly("new");
    }

    @Test
    void theTemporaryFileOfACrashIsReplaced() throws IOException {
        Path file = Files.writeString(directory.resolve("node"), "old");
        Files.writeString(directory.resolve("node.tmp"), "longer than the new content");

        AtomicFile.replace(file, "new");

        assertThat(file).hasContent("new");
        assertThat(directory.toFile().list()).containsExactly("node");
    }

    @Test
    void aFailedRenameLeavesNoTemporaryFile() throws IOException {
        Path taken = Files.createDirectory(directory.resolve("taken"));

        assertThatIOException().isThrownBy(() -> AtomicFile.replace(taken, "new"));

        assertThat(directory.toFile().list()).containsExactly("taken");
    }
}
