package io.ternmq.embedded;

import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.Shard;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.upgrade.Upgrade;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finalizes the upgrade of a {@code file:} queue a week after this version first opened it, so that the application can
 * be rolled back until then. The file {@value #FILE} holds the level and the start of the week. If it is missing or
 * corrupt, or another program has opened the queue since it was written, the week starts again.
 */
final class PendingUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(PendingUpgrade.class);
    private static final String FILE = "upgrade-pending";
    private static final String PREFIX = FeatureLevel.NEWEST.number() + " ";
    private static final Duration WAIT = Duration.ofDays(7);
    private static final long NOT_STARTED = -1;

    /** A clock that is further behind the log is wrong, and its correction would end the week early. */
    private static final Duration CLOCK_LAG_MAX = Duration.ofHours(1);

    private final Path file;
    private final EmbeddedTime time;
    private final long storedSinceMs;

    /** Reads the start of the week. Call before the shard is opened, which rewrites its lock file. */
    PendingUpgrade(Path directory, Path shardDirectory, EmbeddedTime time) {
        this.file = directory.resolve(FILE);
        this.time = time;
        this.storedSinceMs = storedSinceMs(file, shardDirectory.resolve("lock"));
    }

    private static long storedSinceMs(Path file, Path lock) {
        try {
            boolean isCurrent = Files.exists(file)
                    && Files.getLastModifiedTime(lock).compareTo(Files.getLastModifiedTime(file)) <= 0;
            String text = isCurrent ? Files.readString(file, StandardCharsets.US_ASCII) : "";
            return text.matches(PREFIX + "[0-9]{1,18}\n")
                    ? Long.parseLong(text.substring(PREFIX.length()).strip())
                    : NOT_STARTED;
        } catch (IOException e) {
            return NOT_STARTED;
        }
    }

    /** Finalizes the upgrade if it is due, and otherwise schedules that. Call before the shard starts. */
    void begin(EmbeddedShardAccess access) {
        Shard shard = access.shard();
        long nowMs = time.clock().time();
        long sinceMs = storedSinceMs == NOT_STARTED ? nowMs : storedSinceMs;
        long leftMs = WAIT.toMillis() - Math.max(0, nowMs - sinceMs);
        if (leftMs <= 0) {
            shard.finalizeUpgrade();
        }
        try {
            if (shard.catalog().featureLevel() == FeatureLevel.NEWEST) {
                Files.deleteIfExists(file);
                return;
            }
            if (storedSinceMs != NOT_STARTED || shard.timeMs() - nowMs <= CLOCK_LAG_MAX.toMillis()) {
                AtomicFile.replace(file, PREFIX + sinceMs + "\n");
            }
        } catch (IOException e) {
            LOG.warn("Failed to update {}, so the upgrade may be finalized later: {}", file, e.toString());
        }
        if (leftMs > 0) {
            LOG.info(
                    "The previous version of TernMQ can open {} until {}; see the setting upgrade.finalize",
                    file.getParent(),
                    Instant.ofEpochMilli(nowMs + leftMs));
            var _ = time.schedule(Duration.ofMillis(leftMs), () -> finalizeUpgrade(access));
        }
    }

    /** A queue that is read-only or full rejects this, and is finalized when it is next opened. */
    private static void finalizeUpgrade(EmbeddedShardAccess access) {
        access.submitEventually(StateCommand.write(new CommandFuture<>(), decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            return Upgrade.raise(decision, FeatureLevel.NEWEST);
        }));
    }
}
