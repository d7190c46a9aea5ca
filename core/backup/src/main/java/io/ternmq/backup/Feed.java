package io.ternmq.backup;

import io.ternmq.admin.ServerAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Where a standby gets its rounds: a store, or the first site itself. Only the methods that say so are thread-safe. */
public abstract sealed class Feed permits StoreFeed, SiteFeed {
    /** Connects to a site. Thread-safe. */
    public interface SiteAddress {
        Connection open();

        /** Returns whether a failure can mean that the site is lost, unlike a rejected login. */
        boolean isUnreachable(Throwable failure);
    }

    public record Connection(ServerAdmin admin, Runnable closer) implements AutoCloseable {
        @Override
        public void close() {
            closer.run();
        }
    }

    /** The backup from which a new copy begins. */
    record Seed(BackupStore store, String id) {}

    /** @param history the one to follow; empty if the store's histories all lead to one */
    public static Feed ofStore(String destination, String history, EpochClock clock) {
        return new StoreFeed(() -> BackupStore.of(destination, clock), history, clock);
    }

    public static Feed ofSite(String name, SiteAddress address, long bytesPerSecond, EpochClock clock) {
        return new SiteFeed(name, address, bytesPerSecond, clock);
    }

    /** Returns the source for display, without secrets. Thread-safe. */
    public abstract String location();

    abstract long pollMs();

    /**
     * Returns the name of the history to follow now, and tells the first site about this standby.
     *
     * @param current that of the standby's copy; empty for none
     */
    abstract String history(String standby, String current) throws IOException;

    /**
     * Returns the round that continues the logs, or null if there is none yet.
     *
     * @param isThorough whether to make sure that no round is missing
     */
    abstract @Nullable Round next(String history, List<Round.Cursor> ends, boolean isThorough) throws IOException;

    /**
     * @param afterMs the backup must be later than this log time of the metadata shard
     * @param scratch a directory that the caller deletes afterwards
     */
    abstract Seed seed(String history, long afterMs, Path scratch) throws IOException;

    /** Returns {@code access.key}; empty if the source does not have or give it. */
    abstract byte[] accessKey(String fingerprint) throws IOException;

    /** Forgets connections and positions, after a failure. */
    abstract void reset();

    /** Ends a long {@link #seed}. Thread-safe. */
    abstract void stop();

    /** Delivers the fence, and returns the successor that has won. Thread-safe. */
    abstract String fence(Fence fence) throws IOException;

    /** Returns whether a failure of {@link #fence} is what a lost site looks like. Thread-safe. */
    abstract boolean meansLostSite(Throwable failure);

    /** Returns whether {@link #fence} reaches the site itself, which then is known to run. Thread-safe. */
    abstract boolean isDirect();

    /** Returns whether a standby has replaced the site. Thread-safe. */
    abstract boolean hasReplaced(String site) throws IOException;
}
