package io.ternmq.log;

import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code format} of a data directory, which keeps an older version from changing a newer version's data. The
 * file holds a format number, which is the data's feature level minus one. Operators are told only the level.
 */
public final class DataFormat {
    public static final String FILE = "format";

    /** The file that exists while a restore writes the directory. */
    public static final String RESTORING = "restore.incomplete";

    /** The file that exists while a forced recovery detaches the shards from their cluster. */
    public static final String RESCUING = "rescue.incomplete";

    /** The highest format that this version opens. A directory without the file has format 1. */
    public static final int CURRENT = of(FeatureLevel.NEWEST);

    private static final int BYTES_MAX = 16;

    private DataFormat() {}

    /** Returns the format of data at this level. */
    public static int of(FeatureLevel level) {
        return Math.max(1, level.number() - 1);
    }

    /** Returns the number of the feature level that has this format, which may be of a newer version. */
    public static int levelOf(int format) {
        return format + 1;
    }

    /** Stores the level's format in a directory that has passed {@link #check}, atomically. Thread-safe. */
    public static synchronized void raise(Path directory, FeatureLevel level) throws IOException {
        if (read(directory) >= of(level)) {
            return;
        }
        LogDirectory root = DiskDirectory.open(directory);
        String temporary = FILE + ".tmp";
        root.delete(temporary);
        try (StorageFile file = root.open(temporary, OpenMode.CREATE)) {
            file.write(StandardCharsets.US_ASCII.encode(of(level) + "\n"), 0);
            file.fsync();
        }
        root.rename(temporary, FILE);
        root.fsync();
    }

    /**
     * Checks that this version can open the directory, which need not exist. Writes nothing.
     *
     * @throws LogOpenException if the format is newer or unreadable, or a restore or rescue has not finished
     */
    public static void check(Path directory) throws IOException {
        if (Files.exists(directory.resolve(RESCUING))) {
            throw new LogOpenException(directory + ": its rescue has not finished. Repeat 'tern cluster rescue --yes'");
        }
        checkForRescue(directory);
    }

    /** Like {@link #check}, but accepts an unfinished rescue. */
    public static void checkForRescue(Path directory) throws IOException {
        if (Files.exists(directory.resolve(RESTORING))) {
            throw new LogOpenException(directory + ": its restore has not finished; repeat the 'tern restore' command");
        }
        int format = read(directory);
        if (format > CURRENT) {
            throw new LogOpenException(
                    directory + " has feature level " + levelOf(format) + " (expected: at most " + levelOf(CURRENT)
                            + "; it was written by a newer TernMQ). Nothing was changed; start the newer version, or restore a"
                            + " backup that this version took");
        }
    }

    private static int read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            return 1;
        }
        String text = Files.size(file) > BYTES_MAX
                ? ""
                : new String(Files.readAllBytes(file), StandardCharsets.US_ASCII).strip();
        if (!text.matches("[0-9]{1,9}")) {
            throw new LogOpenException(file + " is corrupt; delete it if no newer TernMQ has used this directory");
        }
        return Integer.parseInt(text);
    }
}
