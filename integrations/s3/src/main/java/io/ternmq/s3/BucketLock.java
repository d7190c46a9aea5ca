package io.ternmq.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.backup.BackupStore.Claim;
import io.ternmq.s3.S3Client.Listed;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.agrona.concurrent.EpochClock;

/**
 * A bucket's lock. Not every server has conditional writes, so it is a lease. A writer puts its own lock object, which
 * holds its name, and lists the others. It deletes those that have expired or that it outranks, and backs off if it
 * finds any other. A writer changes the bucket only just after it has seen its object. Not thread-safe.
 */
final class BucketLock implements Closeable {
    private static final String PREFIX = "backup.lock-";
    private static final Pattern NAME = Pattern.compile("backup\\.lock-[0-9a-f]{1,16}");
    private static final int HOLDER_BYTES_MAX = 100;
    private static final int LISTINGS_MAX = 4;
    private static final Duration RENEWAL = Duration.ofMinutes(1);
    private static final Duration STALE = Duration.ofMinutes(15);

    /** A writer relies for this long on having seen its object. */
    private static final long SEEN_MS = 500;

    /** After deleting another writer's object, a writer waits this long for the other's last request to arrive. */
    private static final long TAKEOVER_MS = 2_000;

    private final S3Client client;
    private final EpochClock clock;
    private final Claim claim;
    /** The first is the lock. Others are left by renewals that failed. */
    private final List<String> own = new ArrayList<>();

    private long renewedMs;
    private long seenMs;

    private BucketLock(S3Client client, EpochClock clock, Claim claim) {
        this.client = client;
        this.clock = clock;
        this.claim = claim;
    }

    static BucketLock acquire(S3Client client, EpochClock clock, Claim claim) throws IOException {
        client.list(PREFIX); // checks that the bucket exists; on some servers a write would create it
        var lock = new BucketLock(client, clock, claim);
        try {
            lock.renewedMs = clock.time();
            lock.removeOthers(lock.putObject());
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private String putObject() throws IOException {
        String name = PREFIX + Long.toHexString(ThreadLocalRandom.current().nextLong());
        byte[] holder = claim.holder().getBytes(US_ASCII);
        own.add(name);
        client.put(name, holder, holder.length);
        return name;
    }

    /** Lists again after each deletion, because the other writer may have renewed its lock under a new name. */
    private void removeOthers(String name) throws IOException {
        for (int listings = 0; listings < LISTINGS_MAX; listings++) {
            List<Listed> locks = client.list(PREFIX);
            Instant now = written(locks, name).modified();
            List<Listed> others = locks.stream()
                    .filter(other -> !other.name().equals(name)
                            && NAME.matcher(other.name()).matches())
                    .toList();
            if (others.isEmpty()) {
                if (listings > 0) {
                    awaitTakeover();
                }
                return;
            }
            for (Listed other : others) {
                if (other.modified().plus(STALE).isAfter(now) && !claim.outranks(holderOf(other))) {
                    throw new IOException("another backup is running: " + client.location() + other.name()
                            + " is its lock, which expires at "
                            + other.modified().plus(STALE) + " if it has died");
                }
            }
            for (Listed other : others) {
                client.delete(other.name());
            }
        }
        throw new IOException("another backup is running: new locks keep appearing in " + client.location());
    }

    private Listed written(List<Listed> locks, String name) throws IOException {
        Listed written = locks.stream()
                .filter(listed -> listed.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException(client.location() + ": a new lock is not listed; either another"
                        + " backup has taken it, or the server is not strongly consistent"));
        if (written.isInArchiveClass()) {
            throw new IOException(client.location() + " archives new objects (storage class " + written.storageClass()
                    + "), so backups could not be read; use a bucket with another storage class");
        }
        return written;
    }

    private String holderOf(Listed lock) throws IOException {
        try {
            return lock.bytes() == 0 ? "" : new String(client.get(lock.name(), HOLDER_BYTES_MAX), US_ASCII);
        } catch (NoSuchFileException renewedOrReleased) {
            return "";
        }
    }

    private static void awaitTakeover() throws InterruptedIOException {
        try {
            Thread.sleep(TAKEOVER_MS); // a request that is on its way cannot be observed
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Renews the lease if that is due. It writes a new object, because rewriting the old one could undo a takeover. */
    void renew() throws IOException {
        long nowMs = clock.time();
        if (Math.abs(nowMs - renewedMs) < RENEWAL.toMillis()) {
            return;
        }
        String next = putObject();
        requireObject();
        renewedMs = nowMs;
        own.remove(next);
        own.add(0, next);
        while (own.size() > 1) {
            client.delete(own.get(1));
            own.remove(1);
        }
    }

    /** Must directly precede each change of the bucket. */
    void confirm() throws IOException {
        renew();
        if (Math.abs(clock.time() - seenMs) > SEEN_MS) {
            requireObject();
        }
    }

    private void requireObject() throws IOException {
        long nowMs = clock.time();
        if (!client.exists(own.get(0))) {
            throw new IOException(client.location() + ": the lock is lost, because another backup has taken it");
        }
        seenMs = nowMs;
    }

    @Override
    public void close() {
        try {
            for (String name : own) {
                client.delete(name);
            }
        } catch (IOException unreachable) {
            // ignored: the lock expires by itself, and the backup's result is unaffected
        }
    }
}
