package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Clears and measures directories. */
final class Folders {
    private Folders() {}

    /** Empties a directory, creating it if needed. */
    static Path emptied(Path folder) throws IOException {
        if (Files.exists(folder)) {
            for (Path path : contents(folder, Comparator.reverseOrder())) {
                Files.delete(path);
            }
        }
        return Files.createDirectories(folder);
    }

    /** Returns the total size of its files. */
    static long bytes(Path folder) throws IOException {
        long bytes = 0;
        for (Path path : contents(folder, Comparator.naturalOrder())) {
            bytes += Files.isRegularFile(path) ? Files.size(path) : 0;
        }
        return bytes;
    }

    private static List<Path> contents(Path folder, Comparator<Path> order) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.sorted(order).toList();
        }
    }
}
