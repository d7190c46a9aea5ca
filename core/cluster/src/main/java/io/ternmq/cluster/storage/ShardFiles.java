package io.ternmq.cluster.storage;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.log.storage.DiskDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on a shard's local files. */
public final class ShardFiles {
    public static final String REPLACED_SUFFIX = ".replaced";

    /** The free disk space that a replica needs: enough for a few batches of the maximum size. */
    public static final long FREE_BYTES_MIN = 32L * 1024 * 1024;

    private ShardFiles() {}

    /** Returns the directory in which a copy of the log is assembled. An interrupted copy resumes from it. */
    public static Path staging(Path shardDirectory) {
        return shardDirectory.resolveSibling(shardDirectory.getFileName() + ".tmp");
    }

    /** Renames a directory atomically, and returns after fsync. */
    public static void move(Path directory, Path target) throws IOException {
        Files.move(directory, target, StandardCopyOption.ATOMIC_MOVE);
        DiskDirectory.open(target.toAbsolutePath().resolveSibling("")).fsync();
    }

    /** Appends the suffix to a directory's name, and a number if that name is taken. Returns the new path. */
    public static Path moveAside(Path directory, String suffix) throws IOException {
        Path aside = aside(directory, suffix, asideCount(directory, suffix) + 1);
        move(directory, aside);
        return aside;
    }

    /** Returns the result of the last {@link #moveAside}, or null. */
    public static @Nullable Path lastAside(Path directory, String suffix) {
        int count = asideCount(directory, suffix);
        return count == 0 ? null : aside(directory, suffix, count);
    }

    private static int asideCount(Path directory, String suffix) {
        int count = 0;
        while (Files.exists(aside(directory, suffix, count + 1))) {
            count++;
        }
        return count;
    }

    private static Path aside(Path directory, String suffix, int number) {
        return directory.resolveSibling(directory.getFileName() + suffix + (number == 1 ? "" : "-" + number));
    }

    /** Deletes a log, if it exists. An interruption leaves either all of it or nothing. */
    public static void deleteLog(Path shardDirectory) throws IOException {
        Path deleted = deleted(shardDirectory);
        delete(deleted);
        if (Files.exists(shardDirectory)) {
            move(shardDirectory, deleted);
            delete(deleted);
        }
    }

    /** Returns where a log is while {@link #deleteLog} runs. */
    public static Path deleted(Path shardDirectory) {
        return shardDirectory.resolveSibling(shardDirectory.getFileName() + ".deleted");
    }

    /** Deletes a replica that has moved to other nodes. The membership file is kept. */
    public static void delete(ClusterSettings settings) throws IOException {
        deleteLog(settings.shardDirectory());
        delete(staging(settings.shardDirectory()));
        delete(settings.directory().resolve(RaftStorageFiles.DIRECTORY));
        Files.deleteIfExists(settings.directory().resolve("applied"));
        Files.deleteIfExists(settings.directory().resolve(StartReserve.NAME));
    }

    /** Deletes a directory tree, if it exists. */
    public static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Returns the current size of the log, including a copy in progress. */
    public static long bytes(ClusterSettings settings) {
        return segmentBytes(settings.shardDirectory()) + segmentBytes(staging(settings.shardDirectory()));
    }

    /** Returns the size of the largest log that could replace the local one and its unfinished copy. */
    public static long roomBytes(Path shardDirectory, long freeBytes) {
        return freeBytes - 2 * FREE_BYTES_MIN + segmentBytes(shardDirectory) + segmentBytes(staging(shardDirectory));
    }

    private static long segmentBytes(Path shardDirectory) {
        File[] files = shardDirectory.resolve("log").toFile().listFiles();
        return files == null
                ? 0
                : List.of(files).stream().mapToLong(File::length).sum();
    }
}
