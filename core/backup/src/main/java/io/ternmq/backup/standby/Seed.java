package io.ternmq.backup.standby;

import io.ternmq.backup.Restore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;

/**
 * Writes a new copy from a backup. The current copy can still be promoted meanwhile. Only {@link #cancel} is
 * thread-safe.
 */
final class Seed {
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
        boolean isWritten = false;
        try {
            Restore restore = feed.backup(source, scratch);
            restore.seed(copy, opener, bytes -> {
                if (isCancelled) {
                    throw new CancellationException("the standby has stopped");
                }
            });
            isWritten = !isCancelled;
            return restore.keyFingerprint();
        } finally {
            Restore.deleteTree(scratch);
            if (!isWritten) {
                Restore.deleteTree(copy);
            }
        }
    }

    void cancel() {
        isCancelled = true;
    }
}
