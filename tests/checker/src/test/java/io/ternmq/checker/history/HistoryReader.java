package io.ternmq.checker.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Follows the files of all {@link Recorder}s in a directory. Not thread-safe. */
public final class HistoryReader {
    private final Path directory;
    private final Map<Path, Long> positions = new HashMap<>();
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    public HistoryReader(Path directory) {
        this.directory = directory;
    }

    /** Returns everything recorded so far. */
    public History read() {
        // A file that was read early in a pass may lack the send of a delivery in a later file. Repeating the pass
        // and ignoring what began after the first one gives a consistent cut.
        long cutMicros = Time.nowMicros();
        readFiles();
        readFiles();
        List<Operation> cut = operations.values().stream()
                .filter(operation -> operation.startMicros() < cutMicros)
                .filter(operation -> operation.type() != Type.DELIVER || operation.endMicros() < cutMicros)
                .map(operation -> isLateRead(operation, cutMicros) ? operation.withUnknownOutcome("") : operation)
                .toList();
        return new History(cut);
    }

    /** The cut may lack some results of such a read. */
    private static boolean isLateRead(Operation operation, long cutMicros) {
        return operation.type() == Type.READ && operation.endMicros() >= cutMicros;
    }

    private void readFiles() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + Recorder.SUFFIX)) {
            for (Path file : files) {
                readNewLines(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void readNewLines(Path file) throws IOException {
        long position = positions.getOrDefault(file, 0L);
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            bytes = in.readAllBytes();
        }
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] != '\n') {
            length--;
        }
        positions.put(file, position + length);
        String prefix = file.getFileName().toString();
        new String(bytes, 0, length, UTF_8).lines().forEach(line -> {
            String[] fields = line.split("\t", -1);
            operations.put(prefix + fields[0], parse(fields));
        });
    }

    private static Operation parse(String[] fields) {
        return Operation.of(fields[1], Type.valueOf(fields[2]))
                .topic(fields[3])
                .group(fields[4])
                .id(fields[5])
                .key(fields[6])
                .value(Long.parseLong(fields[7]))
                .at(fields[8], Long.parseLong(fields[9]))
                .detail(fields[13])
                .fields(Field.decode(fields[14]))
                .build(Outcome.valueOf(fields[10]), Long.parseLong(fields[11]), Long.parseLong(fields[12]));
    }
}
