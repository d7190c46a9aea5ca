package io.ternmq.s3;

import io.ternmq.backup.BackupStore;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Opens {@code s3+https://HOST[:PORT]/BUCKET[/PREFIX]}, or {@code s3+http}. */
public final class S3Provider implements BackupStore.Provider {
    public S3Provider() {}

    @Override
    public @Nullable BackupStore open(String destination, EpochClock clock) {
        if (!destination.startsWith("s3")) {
            return null;
        }
        S3Address address = S3Address.parse(destination);
        return new S3Store(new S3Client(address, S3Credentials.source(address, System.getenv(), clock), clock), clock);
    }
}
