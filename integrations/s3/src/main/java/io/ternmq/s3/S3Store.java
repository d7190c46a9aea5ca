package io.ternmq.s3;

import io.ternmq.backup.BackupStore;
import io.ternmq.s3.S3Client.Listed;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Backups in a bucket. Not thread-safe. */
final class S3Store implements BackupStore {
    /** Intelligent-Tiering archives no object that is younger. */
    private static final Duration TIERING_AGE_MIN = Duration.ofDays(90);

    private final Set<String> checkedReadable = new HashSet<>();
    private final S3Client client;
    private final EpochClock clock;
    private final ConditionalWrites conditionalWrites;
    private @Nullable BucketLock lock;

    S3Store(S3Client client, EpochClock clock) {
        this.client = client;
        this.clock = clock;
        this.conditionalWrites = new ConditionalWrites(client, clock);
    }

    @Override
    public String location() {
        return client.location();
    }

    @Override
    public Closeable lock() throws IOException {
        return lock(Claim.ANONYMOUS);
    }

    @Override
    public Closeable lock(Claim claim) throws IOException {
        BucketLock acquired = BucketLock.acquire(client, clock, claim);
        lock = acquired;
        return () -> {
            lock = null;
            checkedReadable.clear();
            acquired.close();
        };
    }

    private void renew() throws IOException {
        if (lock != null) {
            lock.renew();
        }
    }

    private void confirmLock() throws IOException {
        if (lock != null) {
            lock.confirm();
        }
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
        client.put(name, bytes, length, this::confirmLock);
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        return conditionalWrites.create(name, bytes);
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            client.delete(name, this::confirmLock);
        }
    }
}
