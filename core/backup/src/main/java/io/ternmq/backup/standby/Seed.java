package io.ternmq.backup.standby;

import io.ternmq.backup.Restore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a new copy from a backup. The current copy can still be promoted meanwhile. Only {@link #cancel} is
 * thread-safe.
 */
final class Seed {
    private static final Logger LOG = LoggerFactory.getLogger(Seed.class);

    private final Path copy;
    private final Path scratch;
    private volatile boolean isCancelled;

    Seed(StandbyDirectory directory) {
        this.copy = directory.newCopy();
        this.scratch = directory.newCopy();
    }

    Path copy() {
        return copy;
    }

    /** Returns the fingerprint of the key that the backup's secrets need. Leaves no file behind if it fails. */
    String write(Feed feed, Feed.Source source, Restore.LogOpener opener) throws IOException {
        try {
            Restore restore = feed.backup(source, scratch);
            restore.seed(copy, opener, bytes -> {
                if (isCancelled) {
                    throw new CancellationException("the standby has stopped");
                }
            });
            Restore.deleteTree(scratch);
            return restore.keyFingerprint();
        } catch (IOException | RuntimeException e) {
            delete();
            throw e;
        }
    }

    /** Call only while no {@link #write} runs. */
    void delete() {
        try {
            Restore.deleteTree(scratch);
            Restore.deleteTree(copy);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Failed to delete the unfinished copy {}: {}", copy, e.toString());
        }
    }

    void cancel() {
        isCancelled = true;
    }
}
