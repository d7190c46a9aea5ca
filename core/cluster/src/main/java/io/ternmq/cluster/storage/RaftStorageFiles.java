package io.ternmq.cluster.storage;

import io.ternmq.log.storage.DiskDirectory;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * Access to the Raft log and metadata that Apache Ratis stores on disk. Ratis must not be running, except for
 * {@link #lastIndexClosedBefore}.
 */
public final class RaftStorageFiles {
    public static final String DIRECTORY = "raft";
    private static final SizeInBytes ENTRY_MAX = SizeInBytes.valueOf("64MB");

    private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_[0-9]+-([0-9]+)");

    private final Path directory;

    /** @param clusterDirectory the cluster directory, next to the shard's log */
    public RaftStorageFiles(Path clusterDirectory) {
        this.directory = clusterDirectory.resolve(DIRECTORY);
    }

    public List<LogEntryProto> entriesAfter(long index) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        forEach(entry -> {
            if (entry.hasStateMachineLogEntry() && entry.getIndex() > index) {
                entries.add(entry);
            }
        });
        return entries;
    }

    /** Reads all entries in the order of their indexes. */
    public void forEach(Consumer<LogEntryProto> reader) throws IOException {
        for (LogSegmentPath segment : segments()) {
            read(segment, reader);
        }
    }

    /**
     * Deletes all Raft segments if the shard's log is ahead of them, as after a snapshot install. Ratis would
     * otherwise continue the last segment and then reject all entries because of the gap. Segments that end in an
     * earlier term are outdated even if they are longer: their tail, and any configuration in it, was never committed.
     *
     * @param stored the last Raft entry in the shard's log
     */
    public void deleteOutdated(AppliedIndex stored) throws IOException {
        List<LogSegmentPath> segments = segments();
        TermIndex last = lastEntry(segments);
        if (last.getIndex() >= stored.index() && (stored.index() < 0 || last.getTerm() >= stored.term())) {
            return;
        }
        for (LogSegmentPath segment : segments) {
            Files.delete(segment.getPath());
            // One by one, so that a power cut leaves no gap and brings no segment back.
            DiskDirectory.open(segment.getPath().resolveSibling("")).fsync();
        }
    }

    /** @return a description of the first corrupt file; null when at most the tail is torn */
    @Nullable
    public String findCorruption() throws IOException {
        for (Path file : voteFiles()) {
            if (Files.size(file) == 0 && !VoteFile.hasCopy(file)) { // Ratis empties the file on a full disk
                return file + " is empty";
            }
        }
        for (LogSegmentPath segment : segments()) {
            if (RaftSegmentCheck.isCorrupt(segment.getPath())) {
                return segment.getPath() + " is corrupt";
            }
        }
        return null;
    }

    /** Returns the last index of the newest closed segment that was last written before a time, or -1. */
    public long lastIndexClosedBefore(long timeMs) throws IOException {
        long index = -1;
        for (Path file : files()) {
            Matcher closed = CLOSED_SEGMENT.matcher(String.valueOf(file.getFileName()));
            if (closed.matches() && Files.getLastModifiedTime(file).toMillis() < timeMs) {
                index = Math.max(index, Long.parseLong(closed.group(1)));
            }
        }
        return index;
    }

    /** @return whether the term and vote are stored */
    public boolean hasMetadata() throws IOException {
        return !voteFiles().isEmpty();
    }

    private List<Path> voteFiles() throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> groups = Files.list(directory)) {
            return groups.map(group -> group.resolve("current").resolve(VoteFile.NAME))
                    .filter(Files::exists)
                    .toList();
        }
    }

    /** Receives the new content of a file. */
    @FunctionalInterface
    public interface Rewriter {
        void rewrite(Path file, byte[] content) throws IOException;
    }

    /**
     * Passes on each file that has a configuration with a changed address. Changes nothing itself.
     *
     * @param moved maps an inter-node address to its replacement, or to itself
     */
    public void replaceAddresses(UnaryOperator<String> moved, Rewriter files) throws IOException {
        for (Path vote : voteFiles()) {
            Path file = vote.resolveSibling(ConfigurationFile.NAME);
            if (Files.exists(file)) {
                files.rewrite(
                        file,
                        withAddresses(LogEntryProto.parseFrom(Files.readAllBytes(file)), moved)
                                .toByteArray());
            }
        }
        for (LogSegmentPath segment : segments()) {
            // Rewriting a corrupt segment would cut it short, and hide the corruption from the next start.
            if (!RaftSegmentCheck.isCorrupt(segment.getPath())) {
                List<LogEntryProto> entries = new ArrayList<>();
                read(segment, entries::add);
                List<LogEntryProto> changed = entries.stream()
                        .map(entry -> withAddresses(entry, moved))
                        .toList();
                if (!changed.equals(entries)) {
                    files.rewrite(segment.getPath(), encode(changed));
                }
            }
        }
    }

    private static LogEntryProto withAddresses(LogEntryProto entry, UnaryOperator<String> moved) {
        if (!entry.hasConfigurationEntry()) {
            return entry;
        }
        RaftConfigurationProto.Builder members = entry.getConfigurationEntry().toBuilder();
        Stream.concat(members.getPeersBuilderList().stream(), members.getOldPeersBuilderList().stream())
                .forEach(peer -> peer.setAddress(moved.apply(peer.getAddress())));
        return entry.toBuilder().setConfigurationEntry(members).build();
    }

    /** Returns a segment in the format that {@link RaftSegmentCheck} describes. */
    private static byte[] encode(List<LogEntryProto> entries) throws IOException {
        var segment = new ByteArrayOutputStream();
        var out = new DataOutputStream(segment);
        ByteBuffer header = SegmentedRaftLogFormat.getHeaderBytebuffer();
        while (header.hasRemaining()) {
            out.write(header.get());
        }
        for (LogEntryProto entry : entries) {
            var checksum = new CRC32C();
            entry.writeDelimitedTo(new CheckedOutputStream(out, checksum));
            out.writeInt((int) checksum.getValue());
        }
        return segment.toByteArray();
    }

    /** Renames the Raft state to {@code raft.replaced}, so that Ratis starts with empty storage. */
    public void setAside() throws IOException {
        if (!hasMetadata() && segments().isEmpty()) {
            ShardFiles.delete(directory);
            return;
        }
        var _ = ShardFiles.moveAside(directory, ShardFiles.REPLACED_SUFFIX);
    }

    private static TermIndex lastEntry(List<LogSegmentPath> segments) throws IOException {
        TermIndex[] last = {TermIndex.INITIAL_VALUE};
        for (int i = segments.size() - 1; i >= 0 && last[0].getIndex() < 0; i--) { // the newest segment may be empty
            read(segments.get(i), entry -> last[0] = TermIndex.valueOf(entry));
        }
        return last[0];
    }

    private List<Path> files() throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /** Never call it while Ratis runs, because matching deletes an open segment that is still empty. */
    private List<LogSegmentPath> segments() throws IOException {
        List<LogSegmentPath> segments = new ArrayList<>();
        for (Path file : files()) {
            LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
            if (segment != null) {
                segments.add(segment);
            }
        }
        segments.sort(Comparator.comparing(LogSegmentPath::getStartEnd));
        return segments;
    }

    private static void read(LogSegmentPath segment, Consumer<LogEntryProto> reader) throws IOException {
        var _ = LogSegment.readSegmentFile(
                segment.getPath().toFile(),
                segment.getStartEnd(),
                ENTRY_MAX,
                CorruptionPolicy.WARN_AND_RETURN, // a torn tail was never acknowledged by this node
                null,
                reader);
    }
}
