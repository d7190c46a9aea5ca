package io.ternmq.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup that is running or has failed.
 *
 * @param failure of the last backup that ended; it stays while the next one runs
 */
public record BackupAttempt(
        String destination,
        boolean isRunning,
        long reportedMs,
        @Nullable String failure) {
    /** The stored attempts, oldest first. */
    public record All(List<BackupAttempt> attempts) {}

    @Nullable
    String failureAt(long nowMs) {
        return isRunning && nowMs - reportedMs > BackupAttempts.SILENCE_MS_MAX
                ? "it never finished; its process was killed or lost the connection"
                : failure;
    }
}
