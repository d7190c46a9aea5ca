package io.ternmq.backup.standby;

import io.ternmq.backup.BackupPacer;
import io.ternmq.backup.Bounded;
import io.ternmq.backup.Fence;
import io.ternmq.backup.SiteTiming;
import io.ternmq.log.DataFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the fence that a promotion could not, for as long as the promoted server runs. Thread-safe. */
public final class PendingFence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PendingFence.class);

    private final BackupPacer pacer;

    private PendingFence(EpochClock clock) {
        this.pacer = new BackupPacer(0, clock);
    }

    /** Returns whether the first site of this promoted server may still accept sends. */
    public static boolean exists(Path data) {
        return Files.exists(file(data)) && !Files.exists(data.resolve(DataFormat.FOLLOWING));
    }

    public static Path file(Path data) {
        return data.resolve(StandbyDirectory.PENDING_FENCE);
    }

    /** Does nothing unless a fence {@link #exists}. */
    public static PendingFence start(Path data, Feed feed, EpochClock clock) throws IOException {
        var pending = new PendingFence(clock);
        if (exists(data)) {
            Fence fence = Fence.parse(Files.readString(file(data), StandardCharsets.ISO_8859_1));
            LOG.warn("The first site is not fenced yet. Trying {} until it responds", feed.location());
            Thread _ = Bounded.start("tern-fence", () -> pending.run(fence, feed, file(data)));
        }
        return pending;
    }

    private void run(Fence fence, Feed feed, Path file) {
        try {
            while (!deliver(fence, feed, file)) {
                pacer.pause(SiteTiming.FENCE_POLL_MS);
            }
        } catch (IOException stopped) {
            // The next start continues.
        }
    }

    private static boolean deliver(Fence fence, Feed feed, Path file) {
        try {
            String winner = feed.fence(fence).successor();
            if (winner.equals(fence.successor())) {
                LOG.info("The fence has reached {}", feed.location());
            } else {
                LOG.error("Another standby was promoted before this one. Stop one of the two sites");
                if (!feed.isDirect()) { // this site's own continuous backup then fences it
                    var _ = feed.fence(
                            new Fence(fence.successor(), fence.successorHistory(), winner, fence.successorHistory()));
                }
            }
            Files.deleteIfExists(file);
            return true;
        } catch (IOException | RuntimeException unreachable) {
            LOG.debug("Failed to deliver the fence, retrying: {}", unreachable.toString());
            return false;
        }
    }

    @Override
    public void close() {
        pacer.stop();
    }
}
