package io.ternmq.node.admin.history;

import io.ternmq.protocol.file.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * A file with minutes or hours of metric history. One row is appended per timestamp. A column is added when a series
 * first has a non-zero value. In rows that lack the column, the series counts as 0. Big-endian, sizes in bytes:
 * <pre>
 *   file:    "TERNHIS1", records
 *   record:  content length 4 | CRC-32C of the content 4 | content
 *   content: 'N' | name in UTF-8                       names the next column
 *            'R' | epoch ms 8 | 2 per column, as {@link ShortFloat}
 * </pre>
 * Everything from the first torn or corrupt record on is ignored. Not thread-safe.
 */
final class HistoryFile {
    private static final byte[] MAGIC = "TERNHIS1".getBytes(StandardCharsets.US_ASCII);
    private static final byte NAME = 'N';
    private static final byte ROW = 'R';
    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int ROW_HEAD_BYTES = 1 + Long.BYTES;

    private final Path path;
    private final Map<String, Integer> columns = new HashMap<>();
    private long validBytes;
    private int rowCount;

    private HistoryFile(Path path) {
        this.path = path;
    }

    /** Creates an empty file, replacing any existing one. */
    static HistoryFile create(Path path) throws IOException {
        AtomicFile.replace(path, MAGIC);
        HistoryFile file = new HistoryFile(path);
        file.validBytes = MAGIC.length;
        return file;
    }

    /** Opens a file for appending after its last complete record. */
    static HistoryFile open(Path path) throws IOException {
        HistoryFile file = new HistoryFile(path);
        file.validBytes = read(path, new Sink() {
            @Override
            public void column(String name) {
                file.columns.put(name, file.columns.size());
            }

            @Override
            public void row(long timeMs, ByteBuffer values) {
                file.rowCount++;
            }
        });
        if (file.validBytes == 0) {
            return create(path);
        }
        if (file.validBytes < Files.size(path)) {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                var _ = channel.truncate(file.validBytes);
            }
        }
        return file;
    }

    int rowCount() {
        return rowCount;
    }

    /**
     * Appends a row.
     *
     * @param values by series name; all other series are 0
     * @param columnsMax new series beyond this limit are dropped
     */
    void append(long timeMs, Map<String, Double> values, int columnsMax) throws IOException {
        List<byte[]> names = new ArrayList<>();
        values.forEach((name, value) -> {
            if (value > 0 && columns.size() < columnsMax && !columns.containsKey(name)) {
                columns.put(name, columns.size());
                names.add(name.getBytes(StandardCharsets.UTF_8));
            }
        });
        short[] row = new short[columns.size()];
        int used = 0;
        for (Map.Entry<String, Double> value : values.entrySet()) {
            Integer column = columns.get(value.getKey());
            if (column != null) {
                row[column] = ShortFloat.of(value.getValue());
                used = row[column] == 0 ? used : Math.max(used, column + 1);
            }
        }
        int namesBytes =
                names.stream().mapToInt(name -> HEAD_BYTES + 1 + name.length).sum();
        ByteBuffer out = ByteBuffer.allocate(namesBytes + HEAD_BYTES + ROW_HEAD_BYTES + used * Short.BYTES);
        for (byte[] name : names) {
            int begin = begin(out, NAME);
            out.put(name);
            end(out, begin);
        }
        int begin = begin(out, ROW);
        out.putLong(timeMs);
        for (int i = 0; i < used; i++) {
            out.putShort(row[i]);
        }
        end(out, begin);
        write(out.flip());
        rowCount++;
    }

    private static int begin(ByteBuffer out, byte kind) {
        int begin = out.position();
        out.position(begin + HEAD_BYTES).put(kind);
        return begin;
    }

    private static void end(ByteBuffer out, int begin) {
        int content = begin + HEAD_BYTES;
        int length = out.position() - content;
        out.putInt(begin, length).putInt(begin + Integer.BYTES, crc(out.slice(content, length)));
    }

    private static int crc(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }

    /** Writes the records after the last complete record, overwriting anything that a failed write left behind. */
    private void write(ByteBuffer records) throws IOException {
        int length = records.remaining();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            long position = validBytes;
            while (records.hasRemaining()) {
                position += channel.write(records, position);
            }
        }
        validBytes += length;
    }

    interface Sink {
        /** Receives the name of the next column. */
        void column(String name);

        /** @param values two bytes per column; valid only during the call */
        void row(long timeMs, ByteBuffer values);
    }

    /**
     * Reads a file from the start.
     *
     * @return the end of the last complete record; 0 if this is not a history file
     */
    static long read(Path path, Sink sink) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(path));
        if (in.remaining() < MAGIC.length || !in.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
            return 0;
        }
        in.position(MAGIC.length);
        while (in.remaining() > HEAD_BYTES) {
            int position = in.position();
            int length = in.getInt(position);
            if (length < 1 || length > in.remaining() - HEAD_BYTES) {
                break;
            }
            ByteBuffer content = in.slice(position + HEAD_BYTES, length);
            if (crc(content.duplicate()) != in.getInt(position + Integer.BYTES)) {
                break;
            }
            byte kind = content.get();
            if (kind == NAME) {
                sink.column(StandardCharsets.UTF_8.decode(content).toString());
            } else if (kind == ROW) {
                sink.row(content.getLong(), content.slice());
            }
            in.position(position + HEAD_BYTES + length);
        }
        return in.position();
    }
}
