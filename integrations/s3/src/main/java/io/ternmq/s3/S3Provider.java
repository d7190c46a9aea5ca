package io.ternmq.s3;

import io.ternmq.node.backup.BackupStore;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Opens {@code s3+https://HOST[:PORT]/BUCKET[/PREFIX]}, or {@code s3+http}. The host is always given; no default is
 * assumed and no other service is asked for credentials.
 */
public final class S3Provider implements BackupStore.Provider {
    public S3Provider() {}

    @Override
    public @Nullable BackupStore open(String destination, EpochClock clock) {
        return destination.startsWith("s3")
                ? new S3Store(new S3Client(S3Address.parse(destination), clock), clock)
                : null;
    }
}
