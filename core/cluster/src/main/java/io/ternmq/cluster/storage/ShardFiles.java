package io.ternmq.cluster.storage;

import io.ternmq.cluster.config.ClusterSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Operations on a shard's local files. */
public final class ShardFiles {
    private ShardFiles() {}

    /** Deletes a replica that has moved to other nodes. The membership file is kept. */
    public static void delete(ClusterSettings settings) throws IOException {
        delete(settings.shardDirectory());
        delete(settings.directory().resolve(RaftStorageFiles.DIRECTORY));
        Files.deleteIfExists(settings.directory().resolve("applied"));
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

    /** Returns the current size of the log. */
    public static long bytes(ClusterSettings settings) {
        File[] files = settings.shardDirectory().resolve("log").toFile().listFiles();
        return files == null
                ? 0
                : List.of(files).stream().mapToLong(File::length).sum();
    }
}
