package io.ternmq.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Creates objects without replacing any. Servers differ in the header for that, and some silently ignore it, so the
 * first call tries each header on an empty object. Not thread-safe.
 */
final class ConditionalWrites {
    private static final String PROBE = "backup.probe-";
    private static final Duration PROBE_PAUSE = Duration.ofMinutes(1);

    /** The standard header, and those of Aliyun OSS, Tencent COS and Google Cloud Storage. */
    private static final List<Map<String, String>> CONDITIONS = List.of(
            Map.of("if-none-match", "*"),
            Map.of("x-oss-forbid-overwrite", "true"),
            Map.of("x-cos-forbid-overwrite", "true"),
            Map.of("x-goog-if-generation-match", "0"));

    private final S3Client client;
    private final EpochClock clock;
    private @Nullable Map<String, String> condition;
    private @Nullable Long probedMs;

    ConditionalWrites(S3Client client, EpochClock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Returns false if the object exists. */
    boolean create(String name, byte[] bytes) throws IOException {
        if (condition == null && (probedMs == null || Math.abs(clock.time() - probedMs) >= PROBE_PAUSE.toMillis())) {
            condition = probe();
            probedMs = clock.time();
        }
        if (condition == null) {
            throw new IOException(client.location() + " ignores or rejects If-None-Match, and the providers' own"
                    + " headers too (expected: a bucket with conditional writes, which a continuous backup and a"
                    + " standby need)");
        }
        return client.create(name, bytes, condition);
    }

    private @Nullable Map<String, String> probe() throws IOException {
        String name = PROBE + Long.toHexString(ThreadLocalRandom.current().nextLong());
        byte[] empty = {};
        client.list(name); // checks that the bucket exists; on some servers a write would create it
        client.put(name, empty, 0);
        try {
            for (Map<String, String> candidate : CONDITIONS) {
                if (client.keeps(name, candidate)) {
                    return candidate;
                }
            }
            return null;
        } finally {
            try {
                client.delete(name);
            } catch (IOException undeletable) {
                // ignored: an empty object does no harm, and a standby may lack the right to delete
            }
        }
    }
}
