package io.ternmq.cluster.storage;

import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the highest commit index that each member is known to have had on disk, as lines of {@code ID INDEX}. The
 * values are lower bounds, so an outdated or cut file is still true, and writes need no fsync.
 *
 * @param directory the directory of the Raft log, with which the file is set aside
 */
public record ConfirmedIndexFile(Path directory) {
    private static final String NAME = "confirmed";
    private static final Logger LOG = LoggerFactory.getLogger(ConfirmedIndexFile.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18})\n");

    public Map<RaftPeerId, Long> read() {
        Path file = directory.resolve(NAME);
        try {
            return LINE.matcher(Files.readString(file))
                    .results()
                    .collect(Collectors.toMap(
                            line -> RaftPeerId.valueOf(line.group(1)),
                            line -> Long.parseLong(line.group(2)),
                            Math::min));
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (IOException e) {
            LOG.warn("Cannot read {}; the next leader provides its content", file, e);
            return Map.of();
        }
    }

    public void write(Map<RaftPeerId, Long> indexes) throws IOException {
        var text = new StringBuilder();
        indexes.forEach(
                (member, index) -> text.append(member).append(' ').append(index).append('\n'));
        LogDirectory files = DiskDirectory.open(directory);
        try (StorageFile file = files.open(NAME + ".tmp", OpenMode.CREATE)) {
            file.write(ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)), 0);
        }
        files.rename(NAME + ".tmp", NAME);
    }
}
