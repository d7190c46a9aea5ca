package io.ternmq.node.admin.history;

import io.ternmq.protocol.file.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metric history at one resolution. Each row holds the values of all series at one time, and each file is named
 * after the time of its first row. The oldest files are deleted. Not thread-safe.
 */
final class HistoryDirectory {
    private static final String SUFFIX = ".history";

    private final Path directory;
    private final Span span;
    private final NavigableMap<Long, Path> files = new TreeMap<>();
    private @Nullable HistoryFile last;

    /**
     * Resolution and retention.
     *
     * @param stepMs the interval between rows
     */
    record Span(long stepMs, int rowsPerFile, long retentionMs, int seriesMax) {
        /** Returns the maximum number of files, regardless of restarts. */
        int filesMax() {
            return (int) (retentionMs / stepMs / rowsPerFile) + 2;
        }
    }

    private HistoryDirectory(Path directory, Span span) {
        this.directory = directory;
        this.span = span;
    }

    /** Opens the directory, creating it if necessary. */
    static HistoryDirectory open(Path directory, Span span) throws IOException {
        HistoryDirectory opened = new HistoryDirectory(OwnerOnly.createDirectories(directory), span);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.matches("\\d{1,15}\\" + SUFFIX)) {
                    opened.files.put(Long.parseLong(name.substring(0, name.length() - SUFFIX.length())), file);
                }
            }
        }
        if (!opened.files.isEmpty()) {
            opened.last = HistoryFile.open(opened.files.lastEntry().getValue());
        }
        return opened;
    }

    long stepMs() {
        return span.stepMs;
    }

    /**
     * Appends a row. Drops the row if its time is before the start of the newest file, which happens after the clock
     * was set back.
     */
    void append(long timeMs, Map<String, Double> values) throws IOException {
        if (!files.isEmpty() && timeMs < files.lastKey()) {
            return;
        }
        HistoryFile file = last;
        if (file == null || file.rowCount() >= span.rowsPerFile) {
            Path path = directory.resolve(timeMs + SUFFIX);
            file = HistoryFile.create(path);
            files.put(timeMs, path);
            last = file;
            deleteOld(timeMs);
        }
        file.append(timeMs, values, span.seriesMax);
    }

    private void deleteOld(long nowMs) throws IOException {
        while (files.size() > 1 && (files.size() > span.filesMax() || isOldestExpired(nowMs))) {
            Files.deleteIfExists(files.pollFirstEntry().getValue());
        }
    }

    /**
     * Returns whether the oldest file has expired. A file ends where the next one starts, so this checks whether the
     * second file starts before the retention period.
     */
    private boolean isOldestExpired(long nowMs) {
        Long second = files.higherKey(files.firstKey());
        return second != null && second < nowMs - span.retentionMs;
    }

    interface RowSink {
        /** @param values the stored values of the selected series */
        void row(long timeMs, List<Float> values);
    }

    /** Reads the rows from a given time on, in order. */
    void read(long fromMs, Predicate<String> series, RowSink sink) throws IOException {
        Long first = files.floorKey(fromMs);
        for (Path file :
                List.copyOf(files.tailMap(first == null ? fromMs : first, true).values())) {
            var _ = HistoryFile.read(file, new HistoryFile.Sink() {
                private final List<Integer> columns = new ArrayList<>();
                private int count;

                @Override
                public void column(String name) {
                    if (series.test(name)) {
                        columns.add(count);
                    }
                    count++;
                }

                @Override
                public void row(long timeMs, ByteBuffer values) {
                    if (timeMs >= fromMs) {
                        sink.row(
                                timeMs,
                                columns.stream()
                                        .filter(column -> column * Short.BYTES < values.limit())
                                        .map(column -> ShortFloat.value(values.getShort(column * Short.BYTES)))
                                        .toList());
                    }
                }
            });
        }
    }
}
