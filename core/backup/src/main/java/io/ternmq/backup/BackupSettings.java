package io.ternmq.backup;

/**
 * Where and how backups are written.
 *
 * @param destination a directory or a bucket's URL; empty for none
 * @param intervalMs between scheduled backups; 0 for no schedule
 * @param keep the number of backups to keep; 0 for all
 * @param bytesPerSecond the rate limit; 0 for none
 * @param isContinuous whether the server also writes {@linkplain Round rounds} between the backups
 */
public record BackupSettings(String destination, long intervalMs, int keep, long bytesPerSecond, boolean isContinuous) {
    public static final int KEEP_DEFAULT = 7;
    public static final int KEEP_MAX = 10_000;
    public static final long RATE_DEFAULT = 32L * 1024 * 1024;

    /**
     * The lowest rate limit, in bytes per second. In a slower backup, the log pin or the store's lock would expire
     * between two writes.
     */
    public static final long RATE_MIN = 1024 * 1024;

    public static final BackupSettings NONE = new BackupSettings("", 0, KEEP_DEFAULT, RATE_DEFAULT);

    public BackupSettings(String destination, long intervalMs, int keep, long bytesPerSecond) {
        this(destination, intervalMs, keep, bytesPerSecond, false);
    }

    /** @throws IllegalArgumentException naming the setting that is invalid */
    public BackupSettings {
        if (intervalMs > 0 && destination.isEmpty()) {
            throw new IllegalArgumentException("backup.destination: not set (expected: a directory or a bucket, since "
                    + (isContinuous ? "backup.continuous" : "backup.interval") + " is set)");
        }
        if (isContinuous && intervalMs == 0) {
            throw new IllegalArgumentException("backup.interval: 0 (expected: a time, since backup.continuous is set)");
        }
        if (bytesPerSecond != 0 && bytesPerSecond < RATE_MIN) {
            throw new IllegalArgumentException(
                    "backup.rate: " + bytesPerSecond + " (expected: at least 1MiB, or 0 for no limit)");
        }
        try {
            if (!destination.isEmpty()) {
                BackupStore _ = BackupStore.of(destination, () -> 0);
            }
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("backup." + invalid.getMessage(), invalid);
        }
    }
}
