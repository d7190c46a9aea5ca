package io.ternmq.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The files at a backup's destination. There are no subdirectories, and names consist of letters, digits, dots and
 * hyphens. Not thread-safe.
 */
public interface BackupStore {
    /** Opens destinations that are not directories. Implementations are found by {@link ServiceLoader}. */
    interface Provider {
        /**
         * Returns the store, or null if this provider does not handle the destination's URL scheme. Does not connect.
         *
         * @throws IllegalArgumentException if the destination is invalid
         */
        @Nullable
        BackupStore open(String destination, EpochClock clock);
    }

    /** Says who wants the lock, and whose lock it may take away. */
    interface Claim {
        /** The claim of a writer that takes no lock away, and whose lock no claim takes. */
        Claim ANONYMOUS = new Claim() {
            @Override
            public String holder() {
                return "";
            }

            @Override
            public boolean outranks(String holder) {
                return false;
            }
        };

        /** Returns at most 100 letters, digits, dots and hyphens. They are stored without encryption. */
        String holder();

        /** @param holder that of the claim which has the lock; empty if it is unknown */
        boolean outranks(String holder) throws IOException;
    }

    /**
     * Returns the store of a directory or a URL, without accessing it. Either may have the parameter
     * {@code encryption-key=FILE}.
     *
     * @throws IllegalArgumentException if the destination is invalid
     */
    static BackupStore of(String destination, EpochClock clock) {
        return EncryptedStore.of(destination, plain -> ofPlain(plain, clock));
    }

    private static BackupStore ofPlain(String destination, EpochClock clock) {
        int schemeEnd = destination.indexOf("://");
        if (destination.isBlank()) {
            throw new IllegalArgumentException("destination: empty (expected: a directory or a bucket's URL)");
        }
        if (schemeEnd < 0) {
            return new DirectoryStore(Path.of(destination).toAbsolutePath().normalize());
        }
        for (Provider provider : ServiceLoader.load(Provider.class, BackupStore.class.getClassLoader())) {
            BackupStore store = provider.open(destination, clock);
            if (store != null) {
                return store;
            }
        }
        throw new IllegalArgumentException("destination: " + destination.substring(0, schemeEnd) + "://... (expected: a"
                + " directory, or s3+https://HOST/BUCKET/PREFIX with the module ternmq-s3 on the class path)");
    }

    /** Returns the destination for display, with any secrets removed. */
    String location();

    default boolean isEncrypted() {
        return false;
    }

    /**
     * Excludes other writers until the result is closed or this process ends. Creates a missing directory.
     *
     * @throws IOException if another writer holds the lock
     */
    Closeable lock() throws IOException;

    /**
     * Like {@link #lock()}, but takes the lock away from a writer that the claim outranks. If that writer still runs,
     * its next {@link #put} or {@link #delete} fails.
     */
    default Closeable lock(Claim claim) throws IOException {
        return lock();
    }

    /** Returns the sizes of the files whose names begin with the prefix; negative for one that is unusable. */
    Map<String, Long> list(String prefix) throws IOException;

    /**
     * Returns the first names that begin with the prefix and sort after {@code after}, in ascending order. A bucket's
     * work does not grow with the earlier names.
     *
     * @param after a name, which need not exist; empty to begin with the first
     * @param countMax at least 1
     * @throws NoSuchFileException if the directory is missing
     */
    List<String> namesAfter(String prefix, String after, int countMax) throws IOException;

    /** Asks for a file without downloading it. Returns false also if the directory is missing. */
    boolean exists(String name) throws IOException;

    /** @throws NoSuchFileException if there is no such file */
    byte[] get(String name, int bytesMax) throws IOException;

    /** Creates or replaces a file, atomically and durably. Needs the lock. */
    void put(String name, byte[] bytes, int length) throws IOException;

    /**
     * Creates a file, atomically and durably, unless it exists. Needs no lock, because only one of several writers
     * succeeds.
     *
     * @return false if the file exists, which an earlier attempt of this call may have caused
     */
    boolean create(String name, byte[] bytes) throws IOException;

    /** Deletes files durably. Needs the lock, unless {@link #create} made them. */
    void delete(Collection<String> names) throws IOException;
}
