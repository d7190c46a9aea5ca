package io.ternmq.bench.engine;

import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A temporary directory that is deleted on close.
 *
 * @param path exists and is initially empty
 */
record WorkDirectory(Path path) implements AutoCloseable {

    /** Creates the directory under {@code --work}, which selects the disk to measure. */
    static WorkDirectory of(Options options) throws IOException {
        Path parent = Files.createDirectories(Path.of(options.text("work", "bench-work")));
        return new WorkDirectory(Files.createTempDirectory(parent, "engine-"));
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> contents = Files.walk(path)) {
            for (Path file : contents.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
