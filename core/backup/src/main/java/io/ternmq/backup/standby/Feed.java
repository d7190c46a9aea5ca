package io.ternmq.backup.standby;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.Fence;
import io.ternmq.backup.NewestBackups;
import io.ternmq.backup.Restore;
import io.ternmq.backup.Round;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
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

    /**
     * What a source has now.
     *
     * @param history the name of the one to follow
     * @param backup the newest of that history; null for none
     * @param fence that of the copy's site, if the source is a store and has one
     * @param laterHistory one that a restored or copied site has begun; empty for none
     * @param laterMs the time of its newest backup, or 0
     */
    record Source(
            String history,
            NewestBackups.@Nullable Summary backup,
            @Nullable Fence fence,
            String laterHistory,
            long laterMs) {
        static final Source UNKNOWN = new Source("", null, null, "", 0);
    }

    /** @param history the one to follow; empty if the store's histories all lead to one */
    public static Feed ofStore(Supplier<BackupStore> stores, String history, EpochClock clock) {
        return new StoreFeed(stores, history, clock);
    }

    public static Feed ofSite(String name, SiteAddress address, long bytesPerSecond, EpochClock clock) {
        return new SiteFeed(name, address, bytesPerSecond, clock);
    }

    /** Returns the source for display, without secrets. Thread-safe. */
    public abstract String location();

    abstract long pollMs();

    /**
     * Looks at the source, and tells the first site about this standby.
     *
     * @param current the history of the standby's copy; empty for none
     * @param site the id of the copy's site; empty for none
     */
    abstract Source survey(String standby, String current, String site) throws IOException;

    /**
     * Returns the round that continues the logs, or null if there is none yet.
     *
     * @param isThorough whether to make sure that no round is missing
     */
    abstract @Nullable Round next(String history, List<Round.Cursor> ends, boolean isThorough) throws IOException;

    /**
     * Returns the backup from which a new copy begins.
     *
     * @param scratch a directory that the caller deletes afterwards
     */
    abstract Restore backup(Source source, Path scratch) throws IOException;

    /** Returns {@code access.key}; empty if the source does not have or give it. */
    abstract byte[] accessKey(String fingerprint) throws IOException;

    /** Forgets which rounds it has returned, because the copy lacks one of them. */
    abstract void rewind();

    /** Closes a connection, which the next call opens again. */
    void disconnect() {}

    /** Ends a long {@link #backup}. Thread-safe. */
    void stop() {}

    /** Keeps a promoted standby from counting as a standby of its own site. Thread-safe. */
    void withdraw(String standby) throws IOException {}

    /** Delivers the fence, and returns the one that has won. Thread-safe. */
    abstract Fence fence(Fence fence) throws IOException;

    /** Returns whether a failure is what a lost site looks like. Thread-safe. */
    abstract boolean meansLostSite(Throwable failure);

    /** Returns whether {@link #fence} reaches the site itself, which then is known to run. Thread-safe. */
    abstract boolean isDirect();

    /** Returns whether a standby has replaced the site. Thread-safe. */
    abstract boolean hasReplaced(String site) throws IOException;
}
