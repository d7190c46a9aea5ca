package io.ternmq.s3;

import io.ternmq.backup.BackupStore;
import io.ternmq.s3.S3Client.Listed;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Backups in a bucket. Not every server has conditional writes, so the lock is a lease. A writer puts its own lock
 * object, then lists the others, and backs off if it finds a recent one. It renews its object while it works. Not
 * thread-safe.
 */
final class S3Store implements BackupStore {
    private static final String LOCK = "backup.lock-";
    private static final Pattern LOCK_NAME = Pattern.compile("backup\\.lock-[0-9a-f]{1,16}");
    private static final Duration RENEWAL = Duration.ofMinutes(1);

    /** A writer that could not renew its lock for this long aborts, well before others consider the lock expired. */
    private static final Duration LOST = Duration.ofMinutes(6);

    private static final Duration STALE = Duration.ofMinutes(15);

    /** Intelligent-Tiering archives no object that is younger. */
    private static final Duration TIERING_AGE_MIN = Duration.ofDays(90);

    private final Set<String> checkedReadable = new HashSet<>();
    private final S3Client client;
    private final EpochClock clock;
    private @Nullable String lock;
    private long renewedMs;

    S3Store(S3Client client, EpochClock clock) {
        this.client = client;
        this.clock = clock;
    }

    @Override
    public String location() {
        return client.location();
    }

    @Override
    public Closeable lock() throws IOException {
        String own = LOCK + Long.toHexString(ThreadLocalRandom.current().nextLong());
        client.list(LOCK); // checks that the bucket exists; on some servers a write would create it
        renewedMs = clock.time();
        try {
            client.put(own, new byte[0], 0);
            requireOnlyWriter(own);
        } catch (IOException e) {
            unlock(own);
            throw e;
        }
        lock = own;
        return () -> unlock(own);
    }

    private void requireOnlyWriter(String own) throws IOException {
        List<Listed> locks = client.list(LOCK);
        Listed written = locks.stream()
                .filter(listed -> listed.name().equals(own))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(location() + ": a new object is not listed; use a strongly consistent server"));
        if (written.isInArchiveClass()) {
            throw new IOException(location() + " archives new objects (storage class " + written.storageClass()
                    + "), so backups could not be read; use a bucket with another storage class");
        }
        Instant now = written.modified();
        for (Listed other : locks) {
            if (!other.name().equals(own) && LOCK_NAME.matcher(other.name()).matches()) {
                if (other.modified().plus(STALE).isAfter(now)) {
                    throw new IOException("another backup is running: " + location() + other.name()
                            + " is its lock, which expires at "
                            + other.modified().plus(STALE) + " if it has died");
                }
                client.delete(other.name());
            }
        }
    }

    private void unlock(String own) {
        lock = null;
        checkedReadable.clear();
        try {
            client.delete(own);
        } catch (IOException unreachable) {
            // ignored: the lock expires by itself, and the backup's result is unaffected
        }
    }

    private void renew() throws IOException {
        long nowMs = clock.time();
        if (lock == null || nowMs - renewedMs < RENEWAL.toMillis()) {
            return;
        }
        if (nowMs - renewedMs > LOST.toMillis()) {
            throw new IOException(location() + ": the lock was not renewed in time, so another backup may be running");
        }
        client.put(lock, new byte[0], 0);
        renewedMs = nowMs;
    }

    /**
     * Hides the size of an archived object from a writer, so that the new backup does not rely on it. Readers see the
     * size, because the object may have been restored for a few days.
     */
    @Override
    public Map<String, Long> list(String prefix) throws IOException {
        renew();
        Map<String, Long> sizes = new HashMap<>();
        for (Listed listed : client.list(prefix)) {
            sizes.put(listed.name(), lock != null && isArchived(listed) ? -1 : listed.bytes());
        }
        return sizes;
    }

    private boolean isArchived(Listed listed) throws IOException {
        boolean mayBeTiered = listed.storageClass().equals("INTELLIGENT_TIERING")
                && listed.modified().plus(TIERING_AGE_MIN).toEpochMilli() <= clock.time();
        if (!mayBeTiered || checkedReadable.contains(listed.name())) {
            return listed.isInArchiveClass();
        }
        renew();
        if (client.isInArchiveTier(listed.name())) {
            return true;
        }
        checkedReadable.add(listed.name());
        return false;
    }

    @Override
    public List<String> namesAfter(String prefix, String after, int countMax) throws IOException {
        renew();
        return client.list(prefix, after, countMax).stream().map(Listed::name).toList();
    }

    @Override
    public boolean exists(String name) throws IOException {
        renew();
        return client.exists(name);
    }

    @Override
    public byte[] get(String name, int bytesMax) throws IOException {
        renew();
        return client.get(name, bytesMax);
    }

    @Override
    public void put(String name, byte[] bytes, int length) throws IOException {
        renew();
        client.put(name, bytes, length);
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        return client.create(name, bytes);
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            renew();
            client.delete(name);
        }
    }
}
