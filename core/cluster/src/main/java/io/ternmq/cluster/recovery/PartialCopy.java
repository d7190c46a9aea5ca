package io.ternmq.cluster.recovery;

import io.ternmq.cluster.storage.ShardFiles;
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

/** The segments that an interrupted copy of a log has left in its staging directory. */
final class PartialCopy {
    private final NavigableMap<Long, Path> segments = new TreeMap<>();

    /** Deletes everything but the segments, because the copy resumes with a new checkpoint. */
    PartialCopy(Path directory) throws IOException {
        Path log = directory.resolve(Segment.DIRECTORY);
        for (Path file : list(directory)) {
            if (!file.equals(log)) {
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

    /**
     * Returns how far complete segments reach from {@code start} without a gap, staying below {@code end}. A segment is
     * complete and fsynced once the next one exists.
     */
    long completeUntil(long start, long end) throws IOException {
        long position = start;
        for (Path file = segments.get(position); file != null; file = segments.get(position)) {
            Long next = segments.higherKey(position);
            if (next == null || next >= end || next != position + Files.size(file)) {
                break;
            }
            position = next;
        }
        return position;
    }

    /** Returns the last bytes of the segment that ends at the position. */
    ByteBuffer bytesBefore(long position, int bytesMax) throws IOException {
        Path segment = Objects.requireNonNull(segments.lowerEntry(position)).getValue();
        try (InputStream in = Files.newInputStream(segment)) {
            in.skipNBytes(Math.max(0, Files.size(segment) - bytesMax));
            return ByteBuffer.wrap(in.readAllBytes());
        }
    }

    void deleteOutside(long start, long end) throws IOException {
        for (Map.Entry<Long, Path> segment : segments.descendingMap().entrySet()) {
            if (segment.getKey() < start || segment.getKey() >= end) {
                Files.delete(segment.getValue());
            }
        }
    }
}
