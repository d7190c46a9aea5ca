package io.ternmq.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code format} of a data directory, which keeps an older version from changing a newer version's data. The
 * file holds a format number. A newer version must raise that number before writing data that older versions would
 * misread.
 */
public final class DataFormat {
    public static final String FILE = "format";

    /** The file that exists while a restore writes the directory. */
    public static final String RESTORING = "restore.incomplete";

    /** The file that exists while a forced recovery detaches the shards from their cluster. */
    public static final String RESCUING = "rescue.incomplete";

    /** The highest format that this version opens. A directory without the file has format 1. */
    public static final int CURRENT = 1;

    private static final int BYTES_MAX = 16;

    private DataFormat() {}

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
        Path file = directory.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            return;
        }
        String text = Files.size(file) > BYTES_MAX
                ? ""
                : new String(Files.readAllBytes(file), StandardCharsets.US_ASCII).strip();
        if (!text.matches("[0-9]{1,9}")) {
            throw new LogOpenException(file + " is corrupt; delete it if no newer TernMQ has used this directory");
        }
        if (Integer.parseInt(text) > CURRENT) {
            throw new LogOpenException(directory + " has format " + text + " (expected: at most " + CURRENT
                    + "; it was written by a newer TernMQ). Nothing was changed; start the newer version, or restore a"
                    + " backup that this version took");
        }
    }
}
