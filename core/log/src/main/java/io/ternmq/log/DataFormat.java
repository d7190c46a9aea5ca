package io.ternmq.log;

import io.ternmq.log.fault.LogOpenException;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.file.OwnerOnly;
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

    /** The file that is renamed to {@link #FILE} once it is complete. */
    public static final String TEMPORARY = FILE + AtomicFile.TEMPORARY_SUFFIX;

    /** The file that exists while a restore writes the directory. */
    public static final String RESTORING = "restore.incomplete";

    /** The file that exists until a standby's promotion is complete. */
    public static final String FOLLOWING = "standby.properties";

    /** The file that exists while a forced recovery detaches the shards from their cluster. */
    public static final String RESCUING = "rescue.incomplete";

    /** The file that exists while the stored addresses of a cluster's nodes are replaced. */
    public static final String CHANGING_ADDRESSES = "set-address.incomplete";

    /** The file in a node's {@code cluster} directory that exists while the node copies the log in order to join. */
    public static final String COPYING = "copying";

    /** The highest format that this version opens. A directory without the file has format 1. */
    public static final int CURRENT = of(FeatureLevel.NEWEST);

    private static final String CLUSTER = "cluster";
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
        AtomicFile.replace(OwnerOnly.createDirectories(directory).resolve(FILE), of(level) + "\n");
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

    /** Returns whether the directory is that of a cluster's member, or of a node that has asked to become one. */
    public static boolean belongsToCluster(Path directory) {
        Path cluster = directory.resolve(CLUSTER);
        return Files.exists(cluster.resolve("node")) || Files.exists(cluster.resolve("joining"));
    }

    /**
     * Like {@link #check}, for a program that writes to the log without a cluster. The cluster would never see those
     * writes.
     *
     * @throws LogOpenException also if the directory is that of a cluster node
     */
    public static void checkStandalone(Path directory) throws IOException {
        check(directory);
        if (belongsToCluster(directory)) {
            throw new LogOpenException(directory + " belongs to a node of a cluster, which would never see what is"
                    + " written without it. Start the node with 'tern server', and connect to it. To take the data out"
                    + " of the cluster for good, run 'tern cluster rescue --yes'");
        }
        if (Files.exists(directory.resolve(CLUSTER).resolve(COPYING))) {
            throw new LogOpenException(directory + ": its node has not finished joining a cluster. Start it with --join"
                    + " again, or use an empty directory");
        }
    }

    /** Like {@link #check}, but accepts an unfinished rescue. */
    public static void checkForRescue(Path directory) throws IOException {
        if (Files.exists(directory.resolve(RESTORING))) {
            throw new LogOpenException(directory + ": its restore has not finished; repeat the 'tern restore' command");
        }
        if (Files.exists(directory.resolve(FOLLOWING))) {
            throw new LogOpenException(directory + " belongs to a standby. Start it with --standby; to serve its data,"
                    + " then run 'tern standby promote'");
        }
        if (Files.exists(directory.resolve(CHANGING_ADDRESSES))) {
            throw new LogOpenException(
                    directory + ": its change of addresses has not finished. Repeat 'tern cluster set-address'");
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
