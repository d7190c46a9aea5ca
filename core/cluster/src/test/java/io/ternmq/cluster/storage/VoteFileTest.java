package io.ternmq.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VoteFileTest {
    private final List<IOException> failures = new ArrayList<>();

    private static RaftStorageMetadata vote(long term, String node) {
        return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(node));
    }

    private static List<String> lines(FaultyDisk disk) throws IOException {
        try (StorageFile file = disk.root().open(VoteFile.COPY, OpenMode.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            return new String(bytes.array(), 0, file.read(bytes, 0), UTF_8)
                    .lines()
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aVoteSurvivesAPowerCut(long seed) throws IOException {
        var disk = new FaultyDisk(seed);
        var file = new VoteFile(disk.root(), failures::add);
        file.store(vote(7, "a"));
        file.store(vote(8, "b"));

        disk.crash();

        assertThat(lines(disk)).contains("term=8", "votedFor=b");
    }

    @Test
    void aFullDiskKeepsTheLastVoteAndIsReported() throws IOException {
        var disk = new FaultyDisk(1);
        var file = new VoteFile(disk.root(), failures::add);
        file.store(vote(7, "a"));
        disk.capacity(disk.usedBytes());

        assertThatIOException().isThrownBy(() -> file.store(vote(8, "b")));

        assertThat(failures).hasSize(1);
        assertThat(lines(disk)).contains("term=7", "votedFor=a");

        disk.capacity(Long.MAX_VALUE);
        file.store(vote(8, "b"));
        assertThat(lines(disk)).contains("term=8", "votedFor=b");
    }

    @Test
    void anEarlierTermOrAMissingVoteDoesNotReplaceAVote() throws IOException {
        var disk = new FaultyDisk(1);
        new VoteFile(disk.root(), failures::add).store(vote(7, "a"));

        var reopened = new VoteFile(disk.root(), failures::add);
        reopened.store(vote(6, "b"));
        reopened.store(vote(7, ""));

        assertThat(lines(disk)).contains("term=7", "votedFor=a");
    }

    @Test
    void theCopyReplacesTheFileOfRatisOnlyIfThatIsEmptyOrEarlier(@TempDir Path directory) throws IOException {
        Path current = directory.resolve("raft/group/current");
        new VoteFile(DiskDirectory.open(current), failures::add).store(vote(7, "a"));
        Path file = current.resolve(VoteFile.NAME);
        for (String earlier : List.of("", "term=6\nvotedFor=b\n", "term=7\nvotedFor=\n")) {
            Files.deleteIfExists(file);
            Files.writeString(file, earlier);
            assertThat(new RaftStorageFiles(directory).findCorruption()).isNull();
            VoteFile.restore(current);
            assertThat(Files.readAllLines(file)).contains("term=7", "votedFor=a");
        }

        Files.delete(file);
        Files.writeString(file, "term=8\nvotedFor=b\n");
        VoteFile.restore(current);

        assertThat(Files.readAllLines(file)).contains("term=8", "votedFor=b");
    }

    @Test
    void aFileThatAnEarlierVersionEmptiedCountsAsCorrupt(@TempDir Path directory) throws IOException {
        Path current = Files.createDirectories(directory.resolve("raft/group/current"));
        Path file = Files.writeString(current.resolve(VoteFile.NAME), "term=7\nvotedFor=a\n");
        assertThat(new RaftStorageFiles(directory).findCorruption()).isNull();

        Files.writeString(file, "");

        assertThat(new RaftStorageFiles(directory).findCorruption()).isEqualTo(file + " is empty");
    }
}
