package io.ternmq.cluster.recovery;

import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.segment.Segment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The segments in the staging directory of a copy: those of an interrupted copy, or of the node's outdated log. */
final class PartialCopy {
    private final NavigableMap<Long, Path> segments = new TreeMap<>();

    /**
     * Deletes everything but the segments and any {@link KeptIndexes}, because the copy resumes with a new checkpoint.
     */
    PartialCopy(Path directory) throws IOException {
        Path ofIndexes = directory.resolve(KeptIndexes.CHECKPOINT);
        List<Path> kept =
                Files.exists(ofIndexes) ? List.of(ofIndexes, directory.resolve(KeptIndexes.DIRECTORY)) : List.of();
        Path log = directory.resolve(Segment.DIRECTORY);
        for (Path file : list(directory)) {
            if (!file.equals(log) && !kept.contains(file)) {
                ShardFiles.delete(file);
            }
        }
        for (Path file : list(log)) {
            String name = String.valueOf(file.getFileName());
            if (Segment.isName(name)) {
                segments.put(Segment.begin(name), file);
            } else {
                ShardFiles.delete(file);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** The end of a segment's file. */
    record Tail(Path file, long end) {
        ByteBuffer read(int bytesMax) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                in.skipNBytes(Math.max(0, Files.size(file) - bytesMax));
                return ByteBuffer.wrap(in.readAllBytes());
            }
        }
    }

    interface TailTest {
        boolean test(Tail tail) throws IOException;
    }

    /** Deletes the segments that are empty or fail the test. */
    void retain(TailTest isWanted) throws IOException {
        for (long begin : List.copyOf(segments.keySet())) {
            long end = endOf(begin);
            if (end == begin || !isWanted.test(new Tail(Objects.requireNonNull(segments.get(begin)), end))) {
                Files.delete(segments.remove(begin));
            }
        }
    }

    /** Returns the end of the segment that contains a position, or else the position. */
    long endOf(long position) throws IOException {
        Map.Entry<Long, Path> segment = segments.floorEntry(position);
        return segment == null ? position : Math.max(position, segment.getKey() + Files.size(segment.getValue()));
    }

    /** Returns the start of the first segment after a position, or {@link Long#MAX_VALUE}. */
    long nextBegin(long position) {
        return Objects.requireNonNullElse(segments.higherKey(position), Long.MAX_VALUE);
    }
}
