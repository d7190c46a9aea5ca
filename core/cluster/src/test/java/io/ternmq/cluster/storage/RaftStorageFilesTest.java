package io.ternmq.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftStorageFilesTest {
    @Test
    void lookingForOldSegmentsKeepsTheOneThatRatisHasJustCreated(@TempDir Path cluster) throws IOException {
        Path current = Files.createDirectories(cluster.resolve("raft/group/current"));
        Files.setLastModifiedTime(Files.createFile(current.resolve("log_0-9")), FileTime.fromMillis(1_000));
        Files.setLastModifiedTime(Files.createFile(current.resolve("log_10-19")), FileTime.fromMillis(2_000));
        Files.setLastModifiedTime(Files.createFile(current.resolve("log_20-29")), FileTime.fromMillis(4_000));
        Path open = Files.createFile(current.resolve("log_inprogress_30"));

        assertThat(new RaftStorageFiles(cluster).lastIndexClosedBefore(3_000)).isEqualTo(19);
        assertThat(open).exists();
    }
}
