package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Clears and measures directories. */
final class Directories {
    private Directories() {}

    /** Empties a directory, creating it if needed. */
    static Path recreate(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (Path path : contents(directory, Comparator.reverseOrder())) {
                Files.delete(path);
            }
        }
        return Files.createDirectories(directory);
    }

    /** Returns the total size of its files. */
    static long bytes(Path directory) throws IOException {
        long bytes = 0;
        for (Path path : contents(directory, Comparator.naturalOrder())) {
            bytes += Files.isRegularFile(path) ? Files.size(path) : 0;
        }
        return bytes;
    }

    private static List<Path> contents(Path directory, Comparator<Path> order) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted(order).toList();
        }
    }
}
