package io.ternmq.embedded;

import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.admin.text.DurationText;
import io.ternmq.backup.BackupSettings;
import io.ternmq.engine.Quantities;
import io.ternmq.log.LogSettings;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.ShardSettings.Flush;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The settings of an embedded queue, as given to {@link io.ternmq.TernMQBuilder#set}.
 *
 * @param flush {@code flush}: {@code sync} (the default for {@code file:}) fsyncs before a send completes,
 *     {@code async} (the default for {@code mem:}) periodically
 * @param partitions {@code partitions}: for auto-created topics, 1 to 1,024; 4 by default
 * @param segmentBytes {@code segment.size}: the size of a log segment
 * @param retention {@code retention.time}: the minimum time for which messages are retained, such as {@code 7d}
 * @param isRetentionSet whether that time was given. Otherwise the one that is stored with the data applies
 * @param retentionBytes {@code retention.size}: the maximum retained size; 0 for no limit; by default half the memory
 *     for {@code mem:}
 * @param isSizeSet whether that size was given. Otherwise it deletes only what nobody is owed
 * @param reserveBytes space reserved for the queue's internal records
 * @param checkpointBytes the bytes written between checkpoints; data before the last two checkpoints may be deleted
 * @param memoryBytes {@code memory}: the capacity of a {@code mem:} queue, 16 MiB to 1 TiB
 * @param transactionTimeout {@code transaction.timeout}: the delay before the first transaction check of a prepared
 *     message, such as {@code 6s}. A transaction that is still open is not checked
 * @param acceptCorruption {@code accept-damage}: whether a log with corruption may be written again
 * @param finalizing {@code upgrade.finalize}: when existing data takes the newest feature level
 * @param backups {@code backup.destination}, {@code backup.interval}, {@code backup.keep} and {@code backup.rate}, as
 * for a server
 * @param grace {@code backup.grace}, as for a server; 0 by default for {@code mem:}
 */
record EmbeddedSettings(
        Flush flush,
        int partitions,
        int segmentBytes,
        Duration retention,
        boolean isRetentionSet,
        long retentionBytes,
        boolean isSizeSet,
        long reserveBytes,
        long checkpointBytes,
        long memoryBytes,
        Duration transactionTimeout,
        boolean acceptCorruption,
        Finalizing finalizing,
        BackupSettings backups,
        Duration grace,
        TemporaryGroups temporaryGroups) {
    enum Finalizing {
        AT_ONCE,
        AFTER_A_WEEK,
        NEVER
    }

    private static final Set<String> NAMES = Set.of(
            "flush",
            "partitions",
            "segment.size",
            "retention.time",
            "retention.size",
            "memory",
            "transaction.timeout",
            "accept-damage",
            "upgrade.finalize",
            "backup.destination",
            "backup.interval",
            "backup.keep",
            "backup.rate",
            "backup.grace",
            TemporaryGroups.NAMES,
            TemporaryGroups.TIMEOUT);
    private static final int PARTITIONS = 4;
    private static final Duration RETENTION = Duration.ofDays(7);
    private static final Duration GRACE = Duration.ofHours(1);
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(6);
    private static final int MEMORY_SEGMENT_BYTES = 4 << 20;
    private static final long MEMORY_BYTES = 256L << 20;
    private static final long MEMORY_BYTES_MAX = 1L << 40;
    private static final Duration DURATION_MIN = Duration.ofMillis(1);
    private static final Duration DURATION_MAX = Duration.ofMillis(Long.MAX_VALUE);

    /** Neither a segment nor the reserved space may exceed the memory size divided by this value. */
    private static final int MEMORY_PARTS = 8;

    private static final int CHECKPOINTS_PER_PART = 4;

    private static final int FSYNC_INTERVAL_MS = 500;

    /**
     * @throws IllegalArgumentException if a setting is unknown or invalid; the message names the setting, its value
     *     and the expected value
     */
    static EmbeddedSettings of(Map<String, String> settings, boolean inMemory) {
        for (String name : settings.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        "setting: '" + name + "' (expected: one of " + new TreeSet<>(NAMES) + ")");
            }
        }
        LogSettings log = LogSettings.defaults();
        long memoryBytes = number(settings, "memory", MEMORY_BYTES, 16 << 20, MEMORY_BYTES_MAX);
        long memoryPart = memoryBytes / MEMORY_PARTS;
        Duration retention = duration(settings, "retention.time", RETENTION);
        Duration grace = inMemory ? Duration.ZERO : retention.compareTo(GRACE) < 0 ? retention : GRACE;
        return new EmbeddedSettings(
                flush(settings.getOrDefault("flush", inMemory ? "async" : "sync")),
                (int) number(settings, "partitions", PARTITIONS, 1, 1_024),
                (int) number(
                        settings,
                        "segment.size",
                        inMemory ? Math.min(MEMORY_SEGMENT_BYTES, memoryPart) : log.segmentBytes(),
                        1 << 20,
                        1 << 30),
                retention,
                settings.containsKey("retention.time"),
                number(settings, "retention.size", inMemory ? memoryBytes / 2 : 0, 0, Long.MAX_VALUE),
                settings.containsKey("retention.size"),
                inMemory ? Math.min(log.reserveBytes(), memoryPart) : log.reserveBytes(),
                inMemory ? memoryPart / CHECKPOINTS_PER_PART : log.checkpoint().bytes(),
                memoryBytes,
                duration(settings, "transaction.timeout", TRANSACTION_TIMEOUT),
                flag(settings, "accept-damage"),
                finalizing(settings),
                new BackupSettings(
                        settings.getOrDefault("backup.destination", ""),
                        duration(settings, "backup.interval", Duration.ZERO).toMillis(),
                        (int) number(settings, "backup.keep", BackupSettings.KEEP_DEFAULT, 0, BackupSettings.KEEP_MAX),
                        number(settings, "backup.rate", BackupSettings.RATE_DEFAULT, 0, Long.MAX_VALUE)),
                "0".equals(settings.get("backup.grace")) ? Duration.ZERO : duration(settings, "backup.grace", grace),
                TemporaryGroups.of(settings));
    }

    ShardSettings shard() {
        return shard(retention.toMillis());
    }

    ShardSettings shard(long retentionMs) {
        LogSettings log = LogSettings.defaults();
        boolean isSync = flush == Flush.SYNC;
        LogSettings.RetentionPolicy retentionPolicy = new LogSettings.RetentionPolicy(
                retentionMs,
                retentionBytes == 0 ? Long.MAX_VALUE : retentionBytes,
                grace.toMillis(),
                backups.intervalMs() > 0);
        LogSettings sized = log.withSizes(
                        segmentBytes, isSync ? Math.min(log.zeroFillAheadBytes(), segmentBytes) : 0, log.entryBytes())
                .withSpace(
                        isSizeSet || retentionBytes == 0 ? retentionPolicy : retentionPolicy.sparingBacklogs(),
                        reserveBytes)
                .withCheckpoint(new LogSettings.CheckpointInterval(
                        checkpointBytes, log.checkpoint().ms()));
        ShardSettings shard = ShardSettings.of(sized, flush);
        return new ShardSettings(
                shard.log(),
                flush,
                FSYNC_INTERVAL_MS,
                shard.mailboxCountMax(),
                shard.mailboxBytesMax(),
                shard.transactions().withTimeout(transactionTimeout.toMillis()),
                shard.queueLockMs());
    }

    private static Flush flush(String value) {
        return switch (value) {
            case "sync" -> Flush.SYNC;
            case "async" -> Flush.ASYNC;
            default -> throw new IllegalArgumentException("flush: '" + value + "' (expected: sync or async)");
        };
    }

    private static Finalizing finalizing(Map<String, String> settings) {
        if (!settings.containsKey("upgrade.finalize")) {
            return Finalizing.AFTER_A_WEEK;
        }
        return flag(settings, "upgrade.finalize") ? Finalizing.AT_ONCE : Finalizing.NEVER;
    }

    private static boolean flag(Map<String, String> settings, String name) {
        String value = settings.getOrDefault(name, "false");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(name + ": '" + value + "' (expected: true or false)");
        };
    }

    private static Duration duration(Map<String, String> settings, String name, Duration defaultValue) {
        String value = settings.get(name);
        if (value == null) {
            return defaultValue;
        }
        return Quantities.time(value)
                .filter(time -> time.compareTo(DURATION_MIN) >= 0 && time.compareTo(DURATION_MAX) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(
                        name + ": '" + value + "' (expected: a duration above 0, such as 6s, 7d or PT72H"
                                + DurationText.cause(value, DURATION_MAX) + ")"));
    }

    private static long number(Map<String, String> settings, String name, long defaultValue, long min, long max) {
        String value = settings.get(name);
        return value == null
                ? defaultValue
                : Quantities.bytes(value)
                        .filter(number -> number >= min && number <= max)
                        .orElseThrow(() -> new IllegalArgumentException(
                                name + ": '" + value + "' (expected: " + min + " to " + max + ")"));
    }
}
